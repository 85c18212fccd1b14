package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.PeerCalls;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The relayed requests to one peer for whose answers core may still wait. A peer leaves some requests unanswered, so each also ends at its deadline.
 * They are about as many as the calls of {@link PeerCalls}, which has the bound. Confined to the event loop.
 */
final class RelayedCalls {
    private static final class Call {
        /** 0 if a busy line does not prolong it. */
        final long periodNanos;

        final long sentNanos;
        long deadlineNanos;

        Call(long sentNanos, long timeoutNanos, boolean waitsForBusyLine) {
            this.periodNanos = waitsForBusyLine ? timeoutNanos : 0;
            this.sentNanos = sentNanos;
            this.deadlineNanos = sentNanos + timeoutNanos;
        }
    }

    private final LongSupplier clockNanos;
    /** By operation id, the oldest first. */
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    RelayedCalls(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    void add(long operationId, Duration timeout, boolean waitsForBusyLine) {
        long nowNanos = clockNanos.getAsLong();
        dropOldest(nowNanos);
        calls.put(operationId, new Call(nowNanos, timeout.toNanos(), waitsForBusyLine));
    }

    void remove(long operationId) {
        calls.remove(operationId);
    }

    void clear() {
        calls.clear();
    }

    boolean anyWaits() {
        if (!calls.isEmpty()) {
            dropOldest(clockNanos.getAsLong());
        }
        return !calls.isEmpty();
    }

    /** Core hears of a busy line. It then begins the timeouts of background work once more when they end, which is at most two timeouts from now. */
    void prolong() {
        long nowNanos = clockNanos.getAsLong();
        for (Call call : calls.values()) {
            boolean waits = call.periodNanos > 0 && nowNanos - call.deadlineNanos < 0;
            if (waits && nowNanos - call.sentNanos < StreamPolicy.DRAIN_TIMEOUT.toNanos()) {
                call.deadlineNanos = nowNanos + 2 * call.periodNanos;
            }
        }
    }

    /** Drops calls up to the first one whose deadline has not passed. */
    private void dropOldest(long nowNanos) {
        Iterator<Call> oldest = calls.values().iterator();
        while (oldest.hasNext() && nowNanos - oldest.next().deadlineNanos >= 0) {
            oldest.remove();
        }
    }
}
