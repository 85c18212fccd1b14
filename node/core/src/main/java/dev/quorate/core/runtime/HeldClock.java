package dev.quorate.core.runtime;

/**
 * A machine's clocks, each of which is read at most once between {@link #hold} and {@link #release}. At all other times, each call reads them. Confined
 * to the event loop.
 */
final class HeldClock implements Clock {
    private final Clock machine;
    private boolean held;
    private boolean hasNanos;
    private boolean hasWallMillis;
    private long nanos;
    private long wallMillis;

    HeldClock(Clock machine) {
        this.machine = machine;
    }

    /** Also if it is held already, the next readings are new ones. */
    void hold() {
        held = true;
        renew();
    }

    void release() {
        held = false;
        renew();
    }

    /** The next readings are new ones. A clock that is held keeps them again. */
    void renew() {
        hasNanos = false;
        hasWallMillis = false;
    }

    @Override
    public long nanos() {
        if (!hasNanos) {
            nanos = machine.nanos();
            hasNanos = held;
        }
        return nanos;
    }

    @Override
    public long wallMillis() {
        if (!hasWallMillis) {
            wallMillis = machine.wallMillis();
            hasWallMillis = held;
        }
        return wallMillis;
    }
}
