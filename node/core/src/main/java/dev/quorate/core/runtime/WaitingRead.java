package dev.quorate.core.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A read that has found no memory for its value, and has returned to the queue of its connection. It starts again when there is room, and other calls pass
 * it meanwhile. Only the queue's limit of time refuses it. Confined to the event loop.
 */
public final class WaitingRead implements WaitingCall {
    /** The memory may be that of another loop, which this loop cannot see. So it also waits for a part of its age, and at least this. */
    static final Duration MIN_PAUSE = Duration.ofMillis(5);

    private static final int AGE_DIVISOR = 4;

    /** The read as its connection knows it. */
    public interface PendingRead {
        String user();

        /** When it first started. */
        long startedNanos();

        /** Counted from then; null for the default. */
        @Nullable
        Duration timeout();

        /** Whether this loop and the connection have room for its value now. */
        boolean hasRoom();

        /** Whether its client has gone. */
        boolean isCancelled();

        void startAgain(@Nullable Duration left);

        /** Answers that there is no memory. */
        void refuse();
    }

    private final ClientQueue queue;
    private final Clock clock;
    private final PendingRead read;
    private final long bytes;
    private final long notBeforeNanos;
    private boolean waiting = true;

    private WaitingRead(ClientQueue queue, Clock clock, PendingRead read, long requestBytes) {
        this.queue = queue;
        this.clock = clock;
        this.read = read;
        this.bytes = requestBytes + ClientQueue.OPERATION_BYTES;
        long nowNanos = clock.nanos();
        this.notBeforeNanos = nowNanos + Math.max(MIN_PAUSE.toNanos(), (nowNanos - read.startedNanos()) / AGE_DIVISOR);
    }

    /** Refuses the read at once if the queue has no memory for its request either. */
    public static void enter(ClientQueue queue, Clock clock, PendingRead read, long requestBytes) {
        if (queue.isFull()) {
            read.refuse();
            return;
        }
        WaitingRead waiting = new WaitingRead(queue, clock, read, requestBytes);
        queue.hold(waiting.bytes);
        queue.add(waiting);
    }

    @Override
    public String user() {
        return read.user();
    }

    @Override
    public boolean hasNext() {
        if (waiting && read.isCancelled()) {
            leave();
        }
        return waiting;
    }

    @Override
    public boolean isHeldBack() {
        return !read.isCancelled() && (clock.nanos() - notBeforeNanos < 0 || !read.hasRoom());
    }

    @Override
    public boolean waitsAlone() {
        return true;
    }

    @Override
    public long arrivedNanos() {
        return read.startedNanos();
    }

    @Override
    public @Nullable Duration timeout() {
        return read.timeout();
    }

    @Override
    public void startNext(@Nullable Duration left) {
        leave();
        read.startAgain(left);
    }

    @Override
    public void refuseNext() {
        leave();
        read.refuse();
    }

    private void leave() {
        waiting = false;
        queue.hold(-bytes);
    }
}
