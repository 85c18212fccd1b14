package dev.quorate.server.grpc;

import dev.quorate.core.ring.BucketType;
import org.jspecify.annotations.Nullable;

/**
 * The sentences with which a message about missing or late replicas ends. They fit the call and the bucket: a read can always be repeated, a counter's
 * number does not tell whether one increment is in it, and a linearizable bucket has no smaller quorum.
 *
 * @param type of the bucket; null if that is unknown
 */
public record CallAdvice(Effect effect, @Nullable BucketType type) {
    /** What the call does to its key. */
    public enum Effect {
        UNKNOWN,
        READ,
        /** A read whose quorum the caller cannot choose, as that of a feed or of a new expiry. */
        FIXED_READ,
        REPLACE,
        INCREMENT,
        CHANGE_SET,
        TRANSACTION
    }

    static final CallAdvice GENERAL = new CallAdvice(Effect.UNKNOWN, null);

    private static final String READ_AGAIN = "The read can be repeated: try again";

    String afterTooFewAnswers() {
        return reads()
                ? READ_AGAIN + (type == BucketType.LINEARIZABLE ? "" : smallerQuorum()) + "."
                : "A write is not rolled back and may still be applied: " + afterUnknownOutcome() + ".";
    }

    String withTooFewAlive() {
        return "Nothing was " + (reads() ? "read" : "written") + ": wait for the nodes" + smallerQuorum() + ".";
    }

    String afterDeadline() {
        String sameWrite = "with the same request_id and a higher attempt";
        return switch (effect) {
            case READ, FIXED_READ -> READ_AGAIN + ", or allow more time.";
            case UNKNOWN, REPLACE ->
                "A write may have been applied: read the key, or repeat the write " + sameWrite + ".";
            case INCREMENT -> "A write may have been applied: " + afterUnknownOutcome() + ", or " + sameWrite + ".";
            case CHANGE_SET, TRANSACTION -> "A write may have been applied: " + afterUnknownOutcome() + ".";
        };
    }

    /** The end of a sentence. */
    String afterUnknownOutcome() {
        return switch (effect) {
            case READ, FIXED_READ -> "try again";
            case UNKNOWN, REPLACE -> "read the key before you write again";
            case INCREMENT -> "repeat the increment only if it may count twice";
            case CHANGE_SET -> "repeat the change, which is safe in a set";
            case TRANSACTION ->
                "repeat the transaction with the same request_id within five minutes of its start, or read its keys";
        };
    }

    private boolean reads() {
        return effect == Effect.READ || effect == Effect.FIXED_READ;
    }

    private String smallerQuorum() {
        if (effect == Effect.FIXED_READ) {
            return "";
        }
        if (type == BucketType.LINEARIZABLE) {
            return ", since a linearizable bucket needs a majority of the key's owners";
        }
        String quorum = effect == Effect.UNKNOWN ? "R or W" : effect == Effect.READ ? "R" : "W";
        return ", or use a smaller " + quorum + (type == null ? " unless the bucket is linearizable" : "");
    }
}
