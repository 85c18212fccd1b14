pins=packages.txt

install() {
    unpack_debian
}

check() {
    # An extension is among the unpacked files, or the machine has it. The last in this list is loaded first.
    set -- "$suite/$1.php"
    for name in ctype mbstring redis igbinary; do
        set -- -d "extension=$(ls "$PWD"/usr/lib/php/*/$name.so /usr/lib/php/*/$name.so 2>/dev/null | tail -n 1)" "$@"
    done
    PATH=$PWD/usr/bin:$PATH LD_LIBRARY_PATH=$(echo "$PWD"/usr/lib/*-linux-gnu) \
        php8.2 -n -d "include_path=$PWD/usr/share/php:/usr/share/php" -d zend.assertions=1 -d display_errors=stderr "$@"
}
