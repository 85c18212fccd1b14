package dev.quorate.core.link;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * Limits the unacknowledged records of one source. It grows while acknowledgements come promptly, and shrinks when they queue. So a slow line or a busy
 * cluster gets what it can take, and no more.
 */
final class SendWindow {
    static final int MIN_BYTES = 64 << 10;
    static final int MAX_BYTES = 4 << 20;

    /** Smaller records count as this, which limits their number. */
    private static final int RECORD_BYTES = 512;

    private final long queueingNanos;
    private long limitBytes = MIN_BYTES;
    private long usedBytes;
    private long fastestNanos = Long.MAX_VALUE;

    /** @param queueing by how much an acknowledgement may be slower than the fastest one */
    SendWindow(Duration queueing) {
        this.queueingNanos = queueing.toNanos();
    }

    boolean hasRoom() {
        return usedBytes < limitBytes;
    }

    void enter(int bytes) {
        usedBytes += Math.max(RECORD_BYTES, bytes);
    }

    void leave(int bytes) {
        usedBytes -= Math.max(RECORD_BYTES, bytes);
        Check.state(usedBytes >= 0, "more records left the window than entered");
    }

    /** Call before {@link #leave}. */
    void acknowledged(int bytes, long afterNanos) {
        fastestNanos = Math.min(fastestNanos, afterNanos);
        int counted = Math.max(RECORD_BYTES, bytes);
        if (afterNanos - fastestNanos > queueingNanos) {
            limitBytes = Math.max(MIN_BYTES, limitBytes - counted / 2);
        } else if (2 * usedBytes >= limitBytes) {
            limitBytes = Math.min(MAX_BYTES, limitBytes + counted);
        }
    }

    /** After a loss, or an overload of the receiver. */
    void reset() {
        limitBytes = MIN_BYTES;
        fastestNanos = Long.MAX_VALUE;
    }
}
