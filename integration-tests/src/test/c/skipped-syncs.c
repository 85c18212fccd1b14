// Preloaded into a process, this reports the syncs of some files and folders as done, and skips them. SKIPPED_SYNCS is a shell pattern for their paths.
#define _GNU_SOURCE
#include <fnmatch.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_skipped(int file) {
    const char *pattern = getenv("SKIPPED_SYNCS");
    char link[64], path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return pattern && readlink(link, path, sizeof path - 1) > 0 && fnmatch(pattern, path, 0) == 0;
}

int fsync(int file) {
    return is_skipped(file) ? 0 : syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    return is_skipped(file) ? 0 : syscall(SYS_fdatasync, file);
}
