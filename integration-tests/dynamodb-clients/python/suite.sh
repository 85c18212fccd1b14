pins=requirements.txt

install() {
    python3 -c 'import ensurepip' || missing "python3 with venv"
    python3 -m venv venv
    venv/bin/pip install -q --disable-pip-version-check --no-compile -r "$suite/requirements.txt"
}

check() {
    unset PYTHONDONTWRITEBYTECODE
    PYTHONPYCACHEPREFIX=$PWD/bytecode venv/bin/python -m pytest -q -rfEs -p no:cacheprovider --tb=short "$suite/test_$1.py"
}
