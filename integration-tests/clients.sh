# What the scripts "run" of redis-clients and dynamodb-clients share. They set "here" to their folder.
cache=${TOOL_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/quorate/tools}/${here##*/}

missing() {
    echo "missing: $1" >&2
    exit 75
}

need() {
    command -v "$1" >/dev/null || missing "$1"
}

# The file suite.sh of a language sets "pins", the files that name its versions, and defines "install" and "check". Both run in $installed.
prepare() {
    suite=$here/$1
    [ -f "$suite/suite.sh" ] || { echo "there are no tests for '$1'" >&2 && exit 2; }
    . "$suite/suite.sh"
    installed=$cache/$1-$(cd "$suite" && cat $pins | cksum | cut -d ' ' -f 1)
    mkdir -p "$cache"
    (
        # Other checkouts share the cache.
        ! command -v flock >/dev/null || flock 9
        [ ! -e "$installed/complete" ] || exit 0
        rm -rf "$installed"
        mkdir "$installed"
        cd "$installed"
        install >&2
        touch complete
    ) 9>"$installed.lock"
    cd "$installed"
}

run_tests() {
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    for test in "$@"; do
        echo "== $test"
        (
            prepare "${test%/*}"
            check "${test#*/}"
        )
    done
}
