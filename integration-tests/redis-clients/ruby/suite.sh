pins=packages.txt

install() {
    unpack_debian
}

check() {
    export PATH="$PWD/usr/bin:$PATH" LD_LIBRARY_PATH="$(echo "$PWD"/usr/lib/*-linux-gnu)" RUBYLIB= GEM_PATH=
    for folder in "$PWD"/usr/lib/ruby/vendor_ruby "$PWD"/usr/lib/*/ruby/vendor_ruby/3.1.0 "$PWD"/usr/lib/ruby/3.1.0 "$PWD"/usr/lib/*/ruby/3.1.0; do
        RUBYLIB=$RUBYLIB${RUBYLIB:+:}$folder
    done
    for folder in usr/lib/ruby/gems/3.1.0 usr/share/rubygems-integration/* usr/lib/*/rubygems-integration/3.1.0; do
        GEM_PATH=$GEM_PATH${GEM_PATH:+:}$PWD/$folder:/$folder
    done
    ruby3.1 "$suite/$1.rb"
}
