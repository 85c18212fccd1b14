package dev.quorate.sdk.transport;

/**
 * Where a client gets its time: its clocks, its timers and the limits of its threads' waits. Only the timers inside gRPC and the end of the client's thread go
 * by the machine's time regardless. Thread-safe.
 */
public interface ClientTime {
    ClientTime SYSTEM = new SystemTime();

    /** Blocks for at most so many of the machine's nanoseconds, and returns whether what it waits for has come. It may be called again. */
    @FunctionalInterface
    interface TimedWait<E extends Exception> {
        boolean endsWithin(long nanos) throws InterruptedException, E;
    }

    /** Monotonic, with an arbitrary origin. */
    long nanos();

    long wallMillis();

    /** From 0 up to 1: by how much a pause is lengthened. */
    double random();

    /** Runs the task on the loop. Throws {@link java.util.concurrent.RejectedExecutionException} once that is closed. */
    void schedule(ClientLoop loop, Runnable task, long delayNanos);

    /** Runs a short task even if the client's loop is closed or blocked by then. */
    void scheduleOffLoop(Runnable task, long delayNanos);

    /** Returns false if {@link #nanos} has reached the limit before the wait has ended. The wait gets one chance even after the limit. */
    <E extends Exception> boolean waitUntil(long limitNanos, TimedWait<E> wait) throws InterruptedException, E;

    void sleep(long nanos) throws InterruptedException;
}
