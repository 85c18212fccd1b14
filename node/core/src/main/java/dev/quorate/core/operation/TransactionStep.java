package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What a transaction asks of one register: its record, or one of its keys. Every step may be repeated, also at another owner and long afterwards. */
public sealed interface TransactionStep {
    /** Whether a full disk refuses it. */
    default boolean addsValue() {
        return false;
    }

    /** Whether its answer may have a value. */
    default boolean reads() {
        return false;
    }

    /** Of the values that it carries, for the limits of memory. */
    default long valueBytes() {
        return 0;
    }

    /** Whether it helps to end a transaction. No full queue refuses such a step, since the requests in that queue may wait for it. */
    default boolean releases() {
        return this instanceof Decide || this instanceof Resolve || this instanceof Finish;
    }

    /** Whether only nodes of level 12 know it. */
    default boolean isNamed() {
        return this instanceof Prepare
                || this instanceof ReadKey
                || this instanceof Lock lock && lock.run.isNamed()
                || this instanceof Decide decide && decide.digest != null
                || this instanceof Resolve resolve && resolve.run.isNamed()
                || this instanceof Finish finish && finish.named;
    }

    /** Whether its register is a key of the transaction, and not the record. */
    default boolean isOfKey() {
        return this instanceof Lock || this instanceof ReadKey || this instanceof Resolve;
    }

    /** Wins a term of the record for the {@link Decide} that follows, and stores no state (transactions.md M9). */
    record Prepare(boolean addsValue) implements TransactionStep {}

    /** Makes the record pending if it is absent or aborted. Only for level 11 (transactions.md M13). */
    record Begin(long startMillis, KeyHash digest, boolean addsValue) implements TransactionStep {}

    /**
     * Checks the condition, and stores an intent.
     *
     * @param startMillis of the attempt, in Unix time
     * @param lateMillis from this Unix time on, the lock leaves its turn to those that have more of their time left (transactions.md M6)
     * @param write null if the key is only checked or read
     * @param keepsExpiry whether a put leaves the expiry of a present key as it is
     * @param addsValue whether any action of the transaction puts or increments
     * @param reads whether the answer has the value
     */
    record Lock(
            Intent.Run run,
            long startMillis,
            int timeoutMillis,
            long lateMillis,
            KeyCondition condition,
            @Nullable KeyWrite write,
            boolean keepsExpiry,
            boolean addsValue,
            boolean reads)
            implements TransactionStep {
        @Override
        public long valueBytes() {
            return condition.valueBytes() + (write == null ? 0 : write.value().length());
        }

        public Intent.Age age() {
            return new Intent.Age(startMillis, run);
        }
    }

    /**
     * Reads a key that is only checked or read, and judges its condition. It waits for no intent, and stores none (transactions.md M2).
     *
     * @param asOf the packed version of the coordinator's ring when the first reads began
     * @param reads whether the answer has the value
     */
    record ReadKey(KeyCondition condition, long asOf, boolean reads) implements TransactionStep {
        @Override
        public long valueBytes() {
            return condition.valueBytes();
        }
    }

    /**
     * Closes a run, and gives it this outcome if it was open and no other run has one (transactions.md M4).
     *
     * @param digest null for a begun run, which only changes its own pending record
     * @param startMillis of the request, in Unix time; 0 for a begun run
     */
    record Decide(long number, @Nullable KeyHash digest, long startMillis, TransactionRecord.RunOutcome outcome)
            implements TransactionStep {
        public static Decide of(Intent.Run run, long startMillis, TransactionRecord.RunOutcome outcome) {
            return new Decide(run.number(), run.digest(), run.isNamed() ? startMillis : 0, outcome);
        }

        /** For whoever settles a run. */
        public static Decide abort(Intent.Run run) {
            return of(run, 0, TransactionRecord.RunOutcome.ABORTED);
        }
    }

    /** Applies the intent of that run if it has this version, and drops it otherwise. */
    record Resolve(Intent.Run run, long version) implements TransactionStep {}

    /** Lets a committed record expire. */
    record Finish(long number, boolean named) implements TransactionStep {}

    /** The fields of a {@link WriteCommand} that an action can have. */
    record KeyWrite(
            Sibling.Content kind,
            Bytes value,
            OptionalLong increment,
            int expireAfterSeconds,
            int expirySeconds,
            int earlyMillis,
            boolean shortens) {
        public static KeyWrite of(WriteCommand command) {
            return new KeyWrite(
                    command.kind(),
                    command.value(),
                    command.mutation() instanceof Mutation.Increment by
                            ? OptionalLong.of(by.amount())
                            : OptionalLong.empty(),
                    command.expireAfterSeconds(),
                    command.expirySeconds(),
                    command.earlyMillis(),
                    command.shortens());
        }

        /** The plain write with the same effect, once the condition is known to hold. */
        public WriteCommand command(Key key, KeyCondition met) {
            CausalContext seen = met.version() > 0 ? RegisterState.contextOf(met.version()) : null;
            Mutation mutation = increment.isPresent() ? new Mutation.Increment(increment.getAsLong()) : null;
            return new WriteCommand(
                    key,
                    kind,
                    value,
                    seen,
                    1,
                    0,
                    false,
                    false,
                    Bytes.EMPTY,
                    1,
                    Mode.STRICT,
                    false,
                    false,
                    expireAfterSeconds,
                    expirySeconds,
                    earlyMillis,
                    shortens,
                    false,
                    mutation,
                    null,
                    null);
        }
    }

    /** What a register answers. */
    sealed interface StepAnswer {
        /** The value, if it was asked for. */
        default GetCommand.@Nullable GetAnswer read() {
            return null;
        }
    }

    /**
     * To {@link Begin}, {@link Decide} and {@link Finish}.
     *
     * @param record what it holds afterwards; null if it is absent
     * @param tooLate whether the request's start time is so far from now that its outcome may have expired (transactions.md M8)
     */
    record Recorded(@Nullable TransactionRecord record, boolean tooLate) implements StepAnswer {}

    /**
     * To {@link Lock}.
     *
     * @param version of the intent
     * @param result if the transaction commits
     * @param read null unless it was asked for
     */
    record Locked(long version, ActionResult result, GetCommand.@Nullable GetAnswer read) implements StepAnswer {}

    /**
     * To {@link ReadKey}.
     *
     * @param version of the value or the tombstone; 0 if the key has no record
     * @param expiryMillis 0 if there is none
     * @param meets whether the condition holds
     * @param read null unless it was asked for
     */
    record KeySeen(long version, long expiryMillis, boolean present, boolean meets, GetCommand.@Nullable GetAnswer read)
            implements StepAnswer {
        public long presentVersion() {
            return present ? version : 0;
        }
    }

    /** To {@link ReadKey}, if only a lock can tell what the key holds. */
    record NeedsLock() implements StepAnswer {
        public static final NeedsLock INSTANCE = new NeedsLock();
    }

    /** To {@link Prepare}; and to {@link Resolve}, after which the key has no intent of that run. */
    record StepDone() implements StepAnswer {
        public static final StepDone INSTANCE = new StepDone();
    }
}
