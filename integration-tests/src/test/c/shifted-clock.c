// Preloaded into a process, this adds seconds to its wall clock: the 64-bit number in the file $CLOCK_SHIFT, which may change at any time.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static int (*true_clock)(clockid_t, struct timespec *);
static int (*true_wait)(sem_t *, const struct timespec *);
static const volatile int64_t *shift_seconds;

__attribute__((constructor)) static void start(void) {
    int file = open(getenv("CLOCK_SHIFT"), O_RDONLY);
    shift_seconds = mmap(NULL, sizeof *shift_seconds, PROT_READ, MAP_SHARED, file, 0);
    close(file);
    true_wait = dlsym(RTLD_NEXT, "sem_timedwait");
    true_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    // The constructor of another library may ask for the time first.
    if (!true_clock) start();
    int result = true_clock(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += *shift_seconds;
    return result;
}

// The kernel compares the deadline with the true clock. Some builds of Python wait for their locks this way.
int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    if (!true_clock) start();
    struct timespec true_deadline = {deadline->tv_sec - *shift_seconds, deadline->tv_nsec};
    return true_wait(semaphore, &true_deadline);
}
