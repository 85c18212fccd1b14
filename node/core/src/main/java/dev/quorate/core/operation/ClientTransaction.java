package dev.quorate.core.operation;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * An unchecked request of a client to check and change several keys at once, or to read them as of one moment.
 *
 * @param reads whether the answer has the values. Its actions then have no conditions and no writes
 * @param user with the request id, it names the transaction
 * @param requestId empty if the client gave none
 * @param startMillis of the first attempt, in Unix time; 0 for now
 */
public record ClientTransaction(
        List<KeyAction> actions, boolean reads, String user, Bytes requestId, long startMillis) {
    public static final int MAX_ACTIONS = 128;

    /** Of the values and contexts in an answer. With the other fields of all keys, it fits into a message of 4 MiB. */
    public static final int MAX_ANSWER_BYTES = (4 << 20) - 256 * MAX_ACTIONS;

    /** The detail of a failure that names an action by its index. */
    public static final String ACTION = "action";

    /** @param write a put, delete or increment of this key, without a condition; null if the key is only checked or read */
    public record KeyAction(
            String bucket,
            Bytes key,
            KeyCondition condition,
            @Nullable ClientWrite write) {}

    /** @param version 0 for an absent key, or that of one of the constants */
    public record KeyCondition(long version) {
        public static final KeyCondition NONE = new KeyCondition(-1);
        public static final KeyCondition PRESENT = new KeyCondition(-2);
        public static final KeyCondition ABSENT = new KeyCondition(0);

        /** @param presentVersion 0 without a value */
        public boolean isMetBy(long presentVersion) {
            return equals(NONE) || (equals(PRESENT) ? presentVersion != 0 : presentVersion == version);
        }

        /** As failures name it. */
        public String text() {
            return equals(PRESENT) ? "if_present" : equals(ABSENT) ? "if_absent" : "if_version";
        }
    }

    /**
     * What one action has found and left.
     *
     * @param existed whether the key had a value before
     * @param version of its value afterwards; 0 if it has none
     * @param number after an increment
     */
    public record ActionResult(boolean existed, long version, OptionalLong number) {}

    /**
     * Both lists are in the order of the actions.
     *
     * @param values empty unless the transaction reads
     */
    public record TransactionAnswer(List<ActionResult> results, List<ClientAnswer> values) {
        public long valueBytes() {
            return values.stream().mapToLong(ClientAnswer::valueBytes).sum();
        }
    }

    /** The answer to a request whose start time is outside of the window, so that its outcome may have expired. */
    public static Failure tooLate(long startMillis, long nowMillis, Duration window) {
        return Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                .with(
                        "cause",
                        "the start_time of the transaction is " + Math.abs(nowMillis - startMillis) / 1000 + " s "
                                + (nowMillis > startMillis ? "before" : "after")
                                + " the cluster's time, and a transaction is decided only within " + window.toSeconds()
                                + " s of it");
    }

    /** What it counts in the limits of a node: its keys. */
    public int weight() {
        return Math.max(1, Math.min(actions.size(), MAX_ACTIONS));
    }

    /** Reads these keys, whose actions have no conditions. */
    public static ClientTransaction reading(List<KeyAction> actions) {
        return new ClientTransaction(actions, true, "", Bytes.EMPTY, 0);
    }

    /**
     * The write of an action.
     *
     * @param value null deletes, unless there is an increment
     */
    public static ClientWrite write(
            String bucket,
            Bytes key,
            @Nullable Bytes value,
            Mutation.@Nullable Increment increment,
            @Nullable Duration expireAfter,
            @Nullable FixedExpiry fixedExpiry) {
        return new ClientWrite(
                bucket,
                key,
                increment == null ? value : Bytes.EMPTY,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null,
                false,
                expireAfter,
                false,
                increment,
                fixedExpiry);
    }

    /** Equal exactly for equal actions, so that a retry can be told from another transaction with the same request id. */
    public Bytes encodedActions() {
        ByteWriter out = new ByteWriter(64 * actions.size());
        for (KeyAction action : actions) {
            out.text(action.bucket);
            out.sized(action.key);
            out.varint(action.condition.version);
            ClientWrite write = action.write;
            out.varint(write == null ? 0 : write.value() == null ? 1 : write.mutation() == null ? 2 : 3);
            if (write != null && write.value() != null) {
                out.sized(
                        write.mutation() == null
                                ? write.value()
                                : write.mutation().encoded());
                out.varint(write.expireAfter() == null ? 0 : write.expireAfter().toMillis());
                FixedExpiry fixed = write.fixedExpiry();
                out.varint(fixed == null ? 0 : fixed.kept() ? 1 : 2);
                out.varint(fixed == null ? 0 : fixed.unixMillis());
            }
        }
        return out.bytes();
    }
}
