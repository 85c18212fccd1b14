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

    /** Whether it helps to end a transaction. No full queue refuses such a step, since the requests in that queue may wait for it. */
    default boolean releases() {
        return this instanceof Decide || this instanceof Resolve || this instanceof Finish;
    }

    /** Makes the record pending if it is absent or aborted. */
    record Begin(long startMillis, KeyHash digest, boolean addsValue) implements TransactionStep {}

    /**
     * Checks the condition, and stores an intent.
     *
     * @param lateMillis from this Unix time on, the lock leaves its turn to those that have more of their time left (transactions.md M6)
     * @param write null if the key is only checked or read
     * @param addsValue whether any action of the transaction puts or increments
     * @param reads whether the answer has the value
     */
    record Lock(
            Intent.Run run,
            int timeoutMillis,
            long lateMillis,
            KeyCondition condition,
            @Nullable KeyWrite write,
            boolean addsValue,
            boolean reads)
            implements TransactionStep {}

    /** Gives the record this outcome, if it is pending with that begin version. */
    record Decide(long begin, TransactionRecord.RunOutcome outcome) implements TransactionStep {}

    /** Applies the intent of that run if it has this version, and drops it otherwise. */
    record Resolve(Intent.Run run, long version) implements TransactionStep {}

    /** Lets a committed record expire. */
    record Finish(long begin) implements TransactionStep {}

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
    sealed interface StepAnswer {}

    /** To the steps on a record: what it holds afterwards; null if it is absent. */
    record Recorded(@Nullable TransactionRecord record) implements StepAnswer {}

    /**
     * To {@link Lock}.
     *
     * @param version of the intent
     * @param result if the transaction commits
     * @param read null unless it was asked for
     */
    record Locked(long version, ActionResult result, GetCommand.@Nullable GetAnswer read) implements StepAnswer {}

    /** To {@link Resolve}: the key has no intent of that run. */
    record Resolved() implements StepAnswer {
        public static final Resolved INSTANCE = new Resolved();
    }
}
