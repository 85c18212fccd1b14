package dev.quorate.core.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One operation that waits in the queue of its connection for a condition of its own, while others pass it. Its request counts in the queue. Confined to the event loop. */
public abstract class LoneOperation implements WaitingCall {
    /** The operation as its connection knows it. */
    public interface PendingOperation {
        /** Whether there is room for its answer now. */
        boolean hasRoom();

        /** Whether its client has gone. */
        boolean isCancelled();

        void start(@Nullable Duration left);

        /** Answers that it cannot wait any longer. */
        void refuse();
    }

    private final ClientQueue queue;
    private final PendingOperation operation;
    private final long bytes;
    private boolean waiting = true;

    protected LoneOperation(ClientQueue queue, PendingOperation operation, long requestBytes) {
        this.queue = queue;
        this.operation = operation;
        this.bytes = requestBytes + ClientQueue.OPERATION_BYTES;
    }

    /** Whether it has to wait although there is room for its answer. */
    protected abstract boolean isEarly();

    /** Call once, and only if the queue is not full. */
    public final void enter() {
        queue.hold(bytes);
        queue.add(this);
    }

    @Override
    public final boolean hasNext() {
        if (waiting && operation.isCancelled()) {
            leave();
        }
        return waiting;
    }

    @Override
    public final boolean isHeldBack() {
        return !operation.isCancelled() && (isEarly() || !operation.hasRoom());
    }

    @Override
    public final boolean waitsAlone() {
        return true;
    }

    @Override
    public final void startNext(@Nullable Duration left) {
        leave();
        operation.start(left);
    }

    @Override
    public final void refuseNext() {
        leave();
        operation.refuse();
    }

    private void leave() {
        waiting = false;
        queue.hold(-bytes);
    }
}
