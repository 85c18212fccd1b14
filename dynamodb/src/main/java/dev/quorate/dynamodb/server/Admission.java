package dev.quorate.dynamodb.server;

import dev.quorate.gateway.steps.Loop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Reserves memory for requests in the order of their arrival, so that small ones cannot starve a large one. A request that exceeds the whole limit runs alone.
 * Each connection has at most one ticket. Confined to the loop.
 */
final class Admission {
    /** The place of one request: first in the queue, and then in the memory. */
    final class Ticket {
        private final long untilNanos = loop.nanos() + patienceNanos;
        private final Runnable wake;
        private long bytes;
        private boolean isGranted;

        private Ticket(long bytes, Runnable wake) {
            this.bytes = bytes;
            this.wake = wake;
        }

        boolean isGranted() {
            return isGranted;
        }

        /** @throws Rejection if it has waited for too long */
        boolean waits() {
            if (!isGranted && !waiting.contains(this)) {
                throw Rejection.busy(
                        "memory for requests",
                        "Other requests have held the gateway's " + limitBytes + " bytes for such calls for "
                                + Duration.ofNanos(patienceNanos).toMillis() + " ms");
            }
            return !isGranted;
        }

        boolean keepsOthersWaiting() {
            return isGranted && !waiting.isEmpty();
        }

        /** Of a granted ticket. It may pass those that wait, since its request came before them. */
        boolean growsTo(long newBytes) {
            if (newBytes > bytes && reservedBytes > bytes && reservedBytes + newBytes - bytes > limitBytes) {
                return false;
            }
            resize(Math.max(bytes, newBytes));
            return true;
        }

        /** Of a granted ticket. It takes even what has no room. */
        void resize(long newBytes) {
            reservedBytes += newBytes - bytes;
            bytes = newBytes;
            admit();
        }

        void release() {
            waiting.remove(this);
            reservedBytes -= isGranted ? bytes : 0;
            isGranted = false;
            admit();
        }
    }

    private final Loop loop;
    private final long limitBytes;
    private final long patienceNanos;
    private final Set<Ticket> waiting = new LinkedHashSet<>();
    private long reservedBytes;
    private long waits;
    private boolean hasTimer;

    Admission(Loop loop, long limitBytes, Duration patience) {
        this.loop = loop;
        this.limitBytes = limitBytes;
        this.patienceNanos = patience.toNanos();
    }

    /** @param wake runs when a ticket that had to wait is granted or expires, and must only schedule its work */
    Ticket request(long bytes, Runnable wake) {
        Ticket ticket = new Ticket(bytes, wake);
        if (waiting.isEmpty() && hasRoom(bytes)) {
            grant(ticket);
        } else {
            waits++;
            waiting.add(ticket);
            admit();
        }
        return ticket;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    /** The requests that had to wait, since the start. */
    long waits() {
        return waits;
    }

    private boolean hasRoom(long bytes) {
        return reservedBytes == 0 || reservedBytes + bytes <= limitBytes;
    }

    private void grant(Ticket ticket) {
        ticket.isGranted = true;
        reservedBytes += ticket.bytes;
    }

    private void admit() {
        while (!waiting.isEmpty()) {
            Ticket first = waiting.iterator().next();
            long leftNanos = first.untilNanos - loop.nanos();
            if (hasRoom(first.bytes)) {
                grant(first);
            } else if (leftNanos > 0) {
                admitAfter(leftNanos);
                return;
            }
            waiting.remove(first);
            first.wake.run();
        }
    }

    private void admitAfter(long delayNanos) {
        if (!hasTimer) {
            hasTimer = true;
            loop.after(delayNanos, () -> {
                hasTimer = false;
                admit();
            });
        }
    }
}
