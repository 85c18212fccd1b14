package dev.quorate.sdk.attempts;

import java.util.concurrent.TimeUnit;

/**
 * How much a client may leave unanswered at one node: as many calls, and as many bytes of requests, as have succeeded there in the last 250 ms plus a round
 * trip. By Little's law, that keeps a queue of 250 ms on a full line or at a busy node. The rest waits in the client, where it costs nothing and can still
 * move. A transaction counts as one call for each of its keys, since it costs the node as much. The other SDKs have the same rule, and
 * {@code limit-vectors.csv} holds them to it. Not thread-safe.
 */
public final class SendLimit {
    public static final int MIN_CALLS = 64;
    public static final int MIN_BYTES = 64 << 10;

    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private int calls;
    private long bytes;

    // These decay only while calls count, so an idle client keeps its limit.
    private double succeededCalls;
    private double succeededBytes;
    private long decayedAtNanos;

    /** Call before each batch and each answer. */
    public void advance(long nowNanos, long roundTripNanos) {
        if (calls > 0 && nowNanos != decayedAtNanos) {
            double kept = StrictMath.exp((double) (decayedAtNanos - nowNanos) / (QUEUE_NANOS + roundTripNanos));
            succeededCalls *= kept;
            succeededBytes *= kept;
        }
        decayedAtNanos = nowNanos;
    }

    /** A request that is larger than the limit leaves alone. Its keys do not matter yet, or lighter calls would starve a transaction. */
    public boolean fits(int size) {
        return calls == 0
                || (calls < Math.max(MIN_CALLS, succeededCalls) && bytes + size <= Math.max(MIN_BYTES, succeededBytes));
    }

    /** The streams to one node share the line, and so the limit. */
    public Stream newStream() {
        return new Stream();
    }

    /** The calls of one stream, which are numbered from 1 in the order of their sending. */
    public final class Stream {
        private long lastNumber;

        /** The calls up to this number count no more. */
        private long releasedNumber;

        private int ownCalls;
        private long ownBytes;

        // Of the calls that count, those that were sent before the last ping.
        private long pingedNumber;
        private int pingedCalls;
        private long pingedBytes;

        private Stream() {}

        /** Returns the number of a call on one key. */
        public long sent(int size) {
            return sent(1, size);
        }

        /** Returns the number of the call. */
        public long sent(int keys, int size) {
            count(keys, size);
            return ++lastNumber;
        }

        /** For a call on one key. */
        public void answered(long number, int size, boolean succeeded) {
            answered(number, 1, size, succeeded);
        }

        /** The node has answered, also if the client has given the attempt up meanwhile. */
        public void answered(long number, int keys, int size, boolean succeeded) {
            if (succeeded) {
                succeededCalls += keys;
                succeededBytes += size;
            }
            if (number > releasedNumber) {
                count(-keys, -size);
                if (number <= pingedNumber) {
                    pingedCalls -= keys;
                    pingedBytes -= size;
                }
            }
        }

        public void pinged() {
            pingedNumber = lastNumber;
            pingedCalls = ownCalls;
            pingedBytes = ownBytes;
        }

        /** The pong says that there is no backlog. So the calls before its ping wait for something else, such as a locked key, and hold up no others. */
        public void release() {
            count(-pingedCalls, -pingedBytes);
            releasedNumber = pingedNumber;
            pingedCalls = 0;
            pingedBytes = 0;
        }

        /** The stream takes no more calls, and may never answer those that it has. */
        public void close() {
            pinged();
            release();
        }

        public boolean counts() {
            return ownCalls > 0;
        }

        private void count(int callsChange, long bytesChange) {
            ownCalls += callsChange;
            ownBytes += bytesChange;
            calls += callsChange;
            bytes += bytesChange;
        }
    }
}
