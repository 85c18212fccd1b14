package dev.quorate.core.consensus;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionRecord.RunStatus;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes what a step of a transaction makes of a state, as {@link Transitions} does for plain operations. Confined to the event loop. */
final class StepTransitions {
    private final LocalReplica local;
    private final Transitions plain;

    StepTransitions(LocalReplica local, Transitions plain) {
        this.local = local;
        this.plain = plain;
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
        TransactionRecord record = TransactionRecord.in(state);
        if (step instanceof Begin begin) {
            return begin(begin, record, state, version, nowMillis);
        }
        TransactionRecord next =
                step instanceof Decide decide ? decided(decide, record) : finished((Finish) step, record);
        return Result.of(next == null ? state : stored(next, state, version));
    }

    private Result<RegisterState> begin(
            Begin begin, @Nullable TransactionRecord record, RegisterState state, long version, long nowMillis) {
        long windowMillis = local.lifetimes().config().transactionWindow().toMillis();
        if (record != null && !restarts(begin, record, windowMillis)) {
            return Result.of(state);
        }
        // The record of such a request may be gone, although it has committed (transactions.md M9).
        long ageMillis = nowMillis - begin.startMillis();
        if (Math.abs(ageMillis) > windowMillis) {
            return Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with(
                            "cause",
                            "the start_time of the transaction is " + Math.abs(ageMillis) / 1000 + " s "
                                    + (ageMillis > 0 ? "before" : "after")
                                    + " the cluster's time, and a transaction begins only within " + windowMillis / 1000
                                    + " s of it"));
        }
        // The start time also decides conflicts, so a client cannot date it back.
        TransactionRecord pending = record == null
                ? new TransactionRecord(
                        version, Math.max(begin.startMillis(), nowMillis), 0, begin.digest(), RunOutcome.PENDING)
                : new TransactionRecord(
                        version,
                        Math.max(begin.startMillis(), record.startMillis()),
                        record.restarts() + 1,
                        record.digest(),
                        RunOutcome.PENDING);
        return Result.of(stored(pending, state, version));
    }

    /** A pending run of a much earlier call is not shared, since its record could expire while this call is still repeated. */
    private static boolean restarts(Begin begin, TransactionRecord record, long windowMillis) {
        boolean isStale =
                record.status() == RunStatus.PENDING && begin.startMillis() - record.startMillis() > windowMillis;
        return (record.status() == RunStatus.ABORTED || isStale)
                && record.digest().equals(begin.digest());
    }

    /** Null if the record stays as it is: a run is decided once (transactions.md M4). */
    private static @Nullable TransactionRecord decided(Decide decide, @Nullable TransactionRecord record) {
        return record != null && record.begin() == decide.begin() && record.status() == RunStatus.PENDING
                ? record.with(decide.outcome())
                : null;
    }

    private static @Nullable TransactionRecord finished(Finish finish, @Nullable TransactionRecord record) {
        return record != null && record.begin() == finish.begin() && record.isUnfinished()
                ? record.with(RunOutcome.committed(List.of(), record.outcome().results()))
                : null;
    }

    private RegisterState stored(TransactionRecord record, RegisterState before, long version) {
        long lifeMillis = local.lifetimes().config().transactionRecordLife().toMillis();
        long expiryMillis = record.isUnfinished() ? ExpiryTimes.NEVER : record.startMillis() + lifeMillis;
        return plain.replaced(
                before, Sibling.Content.VALUE, record.encoded(), expiryMillis, version, RegisterState.NO_WRITER);
    }

    private Result<RegisterState> lock(Key key, Lock lock, RegisterState state, long version, long nowMillis) {
        if (!lock.condition().isMetBy(state.presentVersion())) {
            return Result.failed(Failure.of(Failure.Kind.PRECONDITION_FAILED)
                    .with("condition", lock.condition().text())
                    .with("version", state.presentVersion()));
        }
        Intent intent = new Intent(lock.run(), lock.timeoutMillis(), version, null);
        if (lock.write() == null) {
            return Result.of(state.with(intent));
        }
        var write = new RegisterOperation.WriteValue(
                lock.write().command(key, lock.condition()), RegisterState.NO_WRITER, false);
        return plain.write(write, state, version, nowMillis)
                .match(next -> Result.of(locked(state, intent, next)), Result::<RegisterState>failed);
    }

    /** The clock of the first copy may have been behind (clocks.md Z6). A failure aborts the run, and the next one judges the expiry anew. */
    private Result<RegisterState> lockAgain(Key key, Lock lock, RegisterState state, Intent held, long nowMillis) {
        if (state.expires() && state.expiryMillis() <= nowMillis) {
            return Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with("cause", "the value has expired since it was locked"));
        }
        Intent.NextValue next = held.next();
        if (next == null || lock.write() == null) {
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
