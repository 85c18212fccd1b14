package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Clock;
import java.time.Duration;

/**
 * Decides to which peers an event loop needs streams of its own. An idle stream costs seven TCP segments a second, and a request without one costs
 * work on the first loops of both nodes. So a stream is for steady traffic, and ends a minute after it. Confined to the event loop.
 */
final class StreamPolicy {
    /** So many requests within {@link #WINDOW} are steady traffic. */
    static final int STEADY_REQUESTS = 20;

    static final Duration WINDOW = Duration.ofSeconds(10);
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    /** The longest wait for answers on a way that takes no new requests. A peer never answers a request whose outcome it does not know. */
    static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(1);

    /** A load that begins for all peers at once must not fill the loop with handshakes. */
    static final int MAX_OPENINGS_PER_SECOND = 16;

    /** So many polls count as one request. Polls go to all members, and a consumer of a feed sends each up to ten a second. */
    private static final int POLLS_PER_REQUEST = 20;

    /** A request counts once more for so many bytes of values in it or in its answer, since the first loop would have to encode or decode them. */
    private static final int BYTES_PER_REQUEST = 16 << 10;

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private final Clock clock;
    private long secondBeganNanos;
    private int openings;

    StreamPolicy(Clock clock) {
        this.clock = clock;
    }

    Demand newDemand() {
        return new Demand();
    }

    /** Counts an opening, unless this second has had enough of them. */
    boolean tryOpening() {
        long nowNanos = clock.nanos();
        if (openings == 0 || nowNanos - secondBeganNanos >= SECOND_NANOS) {
            secondBeganNanos = nowNanos;
            openings = 0;
        }
        if (openings == MAX_OPENINGS_PER_SECOND) {
            return false;
        }
        openings++;
        return true;
    }

    long nanos() {
        return clock.nanos();
    }

    boolean hasDrainTimedOut(long sinceNanos) {
        return clock.nanos() - sinceNanos >= DRAIN_TIMEOUT.toNanos();
    }

    /** In polls. */
    private static long weightOf(PeerRequest request) {
        if (request instanceof PeerRequest.Ping) {
            // A slow or silent peer is pinged many times a second, without any other traffic.
            return 0;
        }
        boolean poll = request instanceof PeerRequest.ChangePage
                || request instanceof PeerRequest.WakeUp
                || request instanceof PeerRequest.CompareRoots
                || request instanceof PeerRequest.VouchForSpans
                || request instanceof PeerRequest.RaiseFloor;
        return poll ? 1 : POLLS_PER_REQUEST * (1 + request.valueBytes() / BYTES_PER_REQUEST);
    }

    /** In polls. Its request has been counted, so a small answer has no weight. */
    static long weightOf(PeerReply reply) {
        long bytes = reply.valueBytes();
        if (reply instanceof PeerReply.RangeSynced range) {
            bytes = range.records().stream()
                    .mapToLong(each -> each.object().valueBytes())
                    .sum();
        } else if (reply instanceof PeerReply.ChangesListed page) {
            bytes = page.changes().stream().mapToLong(ListedChange::bytes).sum();
        }
        return POLLS_PER_REQUEST * (bytes / BYTES_PER_REQUEST);
    }

    /** The traffic to one peer, on whichever way it goes. */
    final class Demand {
        private long weight;
        private long countedSinceNanos;
        private boolean everNeeded;
        private long neededAtNanos;

        private Demand() {}

        /** Returns whether the request shows steady traffic. */
        boolean record(PeerRequest request) {
            return record(weightOf(request));
        }

        /** A count ends when it is full, so the clock is read only at its first and its last message. */
        boolean record(long added) {
            if (added == 0) {
                return false;
            }
            if (weight == 0) {
                countedSinceNanos = clock.nanos();
            }
            weight += added;
            if (weight < STEADY_REQUESTS * POLLS_PER_REQUEST) {
                return false;
            }
            weight = 0;
            boolean steady = added >= STEADY_REQUESTS * POLLS_PER_REQUEST
                    || clock.nanos() - countedSinceNanos <= WINDOW.toNanos();
            if (steady) {
                renew();
            }
            return steady;
        }

        /** The loop needs a stream now, whatever its traffic. */
        void renew() {
            everNeeded = true;
            neededAtNanos = clock.nanos();
        }

        boolean needsStream() {
            return everNeeded && clock.nanos() - neededAtNanos < IDLE_TIMEOUT.toNanos();
        }
    }
}
