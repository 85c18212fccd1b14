pins="requirements.txt ../../../examples/django/requirements.txt"

install() {
    python3 -c 'import ensurepip' || missing "python3 with venv"
    python3 -m venv venv
    export PIP_DISABLE_PIP_VERSION_CHECK=1
    venv/bin/pip install -q --no-compile -r "$suite/requirements.txt"
    # Only the source distributions have the tests.
    venv/bin/pip download -q --no-deps --no-binary Django,redis -c "$here/../../examples/django/requirements.txt" Django redis
    mkdir django-source redis-source
    tar -xzf django-*.tar.gz -C django-source --strip-components=1
    tar -xzf redis-*.tar.gz -C redis-source --strip-components=1
    rm ./*.tar.gz
}

check() {
    unset PYTHONDONTWRITEBYTECODE
    export PYTHONPYCACHEPREFIX="$PWD/bytecode" PYTHONPATH="$PWD/django-source/tests" REDIS_SOURCE="$PWD/redis-source"
    venv/bin/python -m pytest -q -rfEs -p no:cacheprovider --tb=short "$suite/test_$1.py"
}
