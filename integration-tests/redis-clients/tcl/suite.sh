pins=version.txt

# Only Debian's source package has the tests. Its lists stay in this folder.
install() {
    need apt-get
    apt-get indextargets --format '$(REPO_URI) $(RELEASE) $(COMPONENT)' 'Origin: Debian' 'Codename: bookworm' 'Identifier: Packages' |
        sed 's/^/deb-src /' | sort -u >sources.list
    [ -s sources.list ] || missing "the lists of Debian 12"
    mkdir -p lists/partial
    set -- -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=/nonexistent \
        -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD/lists"
    apt-get "$@" update
    apt-get "$@" source --download-only redis
    tar -xzf "redis_$(cut -d : -f 2 "$suite/version.txt").orig.tar.gz" --strip-components=1
    rm -r lists redis_*
}

check() {
    need tclsh
    cp -r tests "$scratch"
    cd "$scratch"
    # Two loops prepare tests of HRANDFIELD with CONFIG, outside any test that could be skipped.
    sed -e '/^    foreach {type contents} "/,/^    }/d' "$installed/tests/unit/type/hash.tcl" >tests/unit/type/hash.tcl
    # The harness sends DEBUG LOG before each test and ignores the refusal, but RedisLibrariesIT allows no refusals.
    sed '/debug log "### Starting test/d' "$installed/tests/support/test.tcl" >tests/support/test.tcl
    sed -E '/^(#|$)/d' "$suite/skipped.txt" >skipped
    TERM=dumb tclsh tests/test_helper.tcl --host 127.0.0.1 --port "$REDIS_PORT" --singledb --ignore-encoding --ignore-digest --durable \
        --tags '-needs:debug -needs:repl' --skipfile skipped \
        --single unit/type/string --single unit/type/incr --single unit/expire --single unit/type/hash
}
