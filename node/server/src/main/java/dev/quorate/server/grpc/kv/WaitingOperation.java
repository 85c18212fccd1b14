package dev.quorate.server.grpc.kv;

import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.LoneOperation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a pipeline that has found its connection's window full, or a query that has found no {@link PageRoom}. It waits in the queue, and the
 * other operations of its stream pass it. Its bytes count in the queue, so pongs report a backlog. Confined to the event loop.
 */
final class WaitingOperation extends LoneOperation {
    /** What the stream has told the queue about the operation. The wait in the stream and this wait share one limit. */
    record Arrival(
            String user,
            long nanos,
            long writeUnreadSinceNanos,
            @Nullable Duration timeout) {}

    private final Arrival arrival;

    WaitingOperation(ClientQueue queue, Arrival arrival, PendingOperation operation, long requestBytes) {
        super(queue, operation, requestBytes);
        this.arrival = arrival;
    }

    @Override
    public String user() {
        return arrival.user;
    }

    @Override
    protected boolean isEarly() {
        return false;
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
}
