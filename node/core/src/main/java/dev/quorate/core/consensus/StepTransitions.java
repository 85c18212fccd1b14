package dev.quorate.core.consensus;

import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import java.util.Objects;
import java.util.OptionalLong;

/** Computes what a step of a transaction makes of a state, as {@link Transitions} does for plain operations. Confined to the event loop. */
final class StepTransitions {
    private final Transitions plain;
    private final RecordTransitions records;

    StepTransitions(Transitions plain, RecordTransitions records) {
        this.plain = plain;
        this.records = records;
    }

    /** Not for a lock that has to wait. */
    Result<RegisterState> apply(Key key, TransactionStep step, RegisterState state, long version, long nowMillis) {
        if (step instanceof Lock lock) {
            Intent held = state.intent();
            return held == null
                    ? lock(key, lock, state, version, nowMillis)
                    : lockAgain(key, lock, state, held, nowMillis);
        }
        if (step instanceof Resolve resolve) {
            return Result.of(resolve(resolve, state));
        }
        return records.apply(step, state, version, nowMillis);
    }

    private Result<RegisterState> lock(Key key, Lock lock, RegisterState state, long version, long nowMillis) {
        Failure refusal = plain.meets(key, lock.condition(), state)
                .match(meets -> meets ? null : lock.condition().refusal(state.presentVersion()), failure -> failure);
        if (refusal != null) {
            return Result.failed(refusal);
        }
        Intent intent = new Intent(
                lock.run(), lock.startMillis(), lock.isNamed() ? nowMillis : 0, lock.timeoutMillis(), version, null);
        if (lock.write() == null) {
            return Result.of(state.with(intent));
        }
        var write = new RegisterOperation.WriteValue(
                lock.write().command(key, lock.condition()), RegisterState.NO_WRITER, false);
        return plain.write(write, state, version, nowMillis)
                .match(next -> lockedWithin(lock, state, intent, next), Result::<RegisterState>failed);
    }

    private static Result<RegisterState> lockedWithin(
            Lock lock, RegisterState state, Intent intent, RegisterState next) {
        OptionalLong amount = Objects.requireNonNull(lock.write()).increment();
        Failure refusal = amount.isEmpty()
                ? null
                : lock.condition()
                        .objectionToNumber(
                                Decimal.parse(next.value()).orElseThrow(), amount.getAsLong(), state.presentVersion());
        return refusal != null
                ? Result.failed(refusal)
                : Result.of(
                        locked(state, intent, keepsExpiry(lock, state) ? next.withExpiry(state.expiryMillis()) : next));
    }

    private static boolean keepsExpiry(Lock lock, RegisterState state) {
        return lock.keepsExpiry() && state.isPresent();
    }

    /** The clock of the first copy may have been behind (clocks.md Z6). A failure aborts the run, and the next one judges the expiry anew. */
    private Result<RegisterState> lockAgain(Key key, Lock lock, RegisterState state, Intent held, long nowMillis) {
        if (state.expires() && state.expiryMillis() <= nowMillis) {
            return Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with("cause", "the value has expired since it was locked"));
        }
        Intent.NextValue next = held.next();
        if (next == null || lock.write() == null || keepsExpiry(lock, state)) {
            return Result.of(state);
        }
        RegisterState planned = applied(state, held, next);
        return plain.confirmed(planned, lock.write().command(key, lock.condition()), nowMillis)
                .match(
                        confirmed -> Result.of(confirmed == planned ? state : locked(state, held, confirmed)),
                        Result::<RegisterState>failed);
    }

    private static RegisterState locked(RegisterState state, Intent intent, RegisterState next) {
        return state.with(intent.with(new Intent.NextValue(next.kind(), next.value(), next.expiryMillis())));
    }

    /** A late copy of a lock may have made another intent of the same run, which would apply an increment twice (transactions.md M5). */
    private RegisterState resolve(Resolve resolve, RegisterState state) {
        Intent intent = state.intent();
        if (intent == null || !intent.run().equals(resolve.run())) {
            return state;
        }
        Intent.NextValue next = intent.version() == resolve.version() ? intent.next() : null;
        return next == null ? state.with(null) : applied(state, intent, next);
    }

    private RegisterState applied(RegisterState state, Intent intent, Intent.NextValue next) {
        return plain.replaced(
                state, next.kind(), next.value(), next.expiryMillis(), intent.version(), RegisterState.NO_WRITER);
    }
}
