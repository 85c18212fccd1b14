package dev.quorate.core.runtime;

import java.time.Duration;

/** Counts the operations of clients, and those that were refused for overload or answered late. Confined to the event loop. */
public final class Punctuality {
    private static final long LATE_NANOS = Duration.ofMillis(100).toNanos();

    private long operations;
    private long late;

    public void answeredAfter(long nanos) {
        operations++;
        late += nanos > LATE_NANOS ? 1 : 0;
    }

    public void refused() {
        operations++;
        late++;
    }

    /** The operations since the call before. */
    public Count take() {
        Count count = new Count(operations, late);
        operations = 0;
        late = 0;
        return count;
    }

    /** @param late those of the operations that were refused or late */
    public record Count(long operations, long late) {}
}
