# Read by kvctl and kvnode of an installed package, where $home is its folder bin: launcher.sh with other folders, and nothing to build.

package="${home%/*}"
. "$package/lib/launcher.sh"
launcher_file="$package/lib/installed.sh"
cli_jars="$package/lib"
tools_jars="$package/lib"
server_jars="$package/lib"
options_folder="$package/conf"
# The jars of all builds have the same time. This folder has that of the installation.
unpacked=$home

build_is_old() {
    return 1
}

# A package makes its class archives once, and the command waits for them: an installation or the build of an image ends with its command. AOT caches
# take too long for that, so a command waits for them only with KVCTL_BUILD=wait.
provide_archives() {
    if has_aot_cache; then
        start_archive_job
    else
        make_archives
        class_path "$program"
    fi
}

# No command is to wait twice for an attempt that fails.
may_try_again() {
    has_aot_cache && is_an_hour_old "$1"
}

# Users keep class archives in their cache folder, below the path of the package. Archives are code: none is taken from the folder of another user, whose HOME
# sudo may have kept. Without a folder of their own, as for a service without a home, programs start without an archive.
cache="${XDG_CACHE_HOME:-${HOME-}/.cache}"
owned="$cache"
[ -d "$owned" ] || owned="${cache%/*}"
if [ -O "$owned" ]; then
    launcher_state="$cache/quorate$home"
else
    launcher_state=/dev/null/quorate
fi

# The Debian package has archives for all users. Root makes them.
shared_state="$package/archives"
[ ! -w "$shared_state" ] || launcher_state=$shared_state
