package dev.quorate.server.grpc.kv;

import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.WaitingCall;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a pipeline that has found its connection's window full. It waits in the queue as a unary one does, and the other operations of its
 * stream pass it. Its bytes count in the queue, so pongs report a backlog. Confined to the event loop.
 */
final class WaitingTransaction implements WaitingCall {
    /** The transaction as its stream knows it. */
    interface PendingTransaction {
        /** Whether the stream has room for another answer. */
        boolean hasRoom();

        /** Whether its client has gone. */
        boolean isCancelled();

        void start(@Nullable Duration left);

        /** Answers that it has waited for too long. */
        void refuse();
    }

    /** What the stream has told the queue about the operation. The wait in the stream and the wait for the window share one limit. */
    record Arrival(
            String user,
            long nanos,
            long writeUnreadSinceNanos,
            @Nullable Duration timeout) {}

    private final ClientQueue queue;
    private final Arrival arrival;
    private final PendingTransaction transaction;
    private final long bytes;
    private boolean waiting = true;

    private WaitingTransaction(ClientQueue queue, Arrival arrival, PendingTransaction transaction, long requestBytes) {
        this.queue = queue;
        this.arrival = arrival;
        this.transaction = transaction;
        this.bytes = requestBytes + ClientQueue.OPERATION_BYTES;
    }

    /** Call only if the queue is not full. */
    static void enter(ClientQueue queue, Arrival arrival, PendingTransaction transaction, long requestBytes) {
        WaitingTransaction waiting = new WaitingTransaction(queue, arrival, transaction, requestBytes);
        queue.hold(waiting.bytes);
        queue.add(waiting);
    }

    @Override
    public String user() {
        return arrival.user;
    }

    @Override
    public boolean hasNext() {
        if (waiting && transaction.isCancelled()) {
            leave();
        }
        return waiting;
    }

    @Override
    public boolean isHeldBack() {
        return !transaction.isCancelled() && (!transaction.hasRoom() || queue.holdsBackTransactions());
    }

    @Override
    public boolean waitsAlone() {
        return true;
    }

    @Override
    public long arrivedNanos() {
        return arrival.nanos;
    }

    @Override
    public long writeUnreadSinceNanos() {
        return arrival.writeUnreadSinceNanos;
    }

    @Override
    public @Nullable Duration timeout() {
        return arrival.timeout;
    }

    @Override
    public void startNext(@Nullable Duration left) {
        leave();
        transaction.start(left);
    }

    @Override
    public void refuseNext() {
        leave();
        transaction.refuse();
    }

    private void leave() {
        waiting = false;
        queue.hold(-bytes);
    }
}
