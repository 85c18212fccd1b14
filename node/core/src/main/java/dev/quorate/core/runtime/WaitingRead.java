package dev.quorate.core.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A read that has found no memory for its value, and has returned to the queue of its connection. It starts again when there is room, and other calls pass
 * it meanwhile. Only the queue's limit of time refuses it. Confined to the event loop.
 */
public final class WaitingRead extends LoneOperation {
    /** The memory may be that of another loop, which this loop cannot see. So it also waits for a part of its age, and at least this. */
    static final Duration MIN_PAUSE = Duration.ofMillis(5);

    private static final int AGE_DIVISOR = 4;

    /** The read as its connection knows it. */
    public interface PendingRead extends PendingOperation {
        String user();

        /** When it first started. */
        long startedNanos();

        /** Counted from then; null for the default. */
        @Nullable
        Duration timeout();
    }

    private final Clock clock;
    private final PendingRead read;

    private final long notBeforeNanos;

    private WaitingRead(ClientQueue queue, Clock clock, PendingRead read, long requestBytes) {
        super(queue, read, requestBytes);
        this.clock = clock;
        this.read = read;

        long nowNanos = clock.nanos();
        this.notBeforeNanos = nowNanos + Math.max(MIN_PAUSE.toNanos(), (nowNanos - read.startedNanos()) / AGE_DIVISOR);
    }

    /** Refuses the read at once if the queue has no memory for its request either. */
    public static void enter(ClientQueue queue, Clock clock, PendingRead read, long requestBytes) {
        if (queue.isFull()) {
            read.refuse();
            return;
        }
        new WaitingRead(queue, clock, read, requestBytes).enter();
    }

    @Override
    public String user() {
        return read.user();
    }

    @Override
    protected boolean isEarly() {
        return clock.nanos() - notBeforeNanos < 0;
    }

    @Override
    public long arrivedNanos() {
        return read.startedNanos();
    }

    @Override
    public @Nullable Duration timeout() {
        return read.timeout();
    }
}
