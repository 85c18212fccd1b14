package dev.quorate.core.consensus;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.RecordedRun;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionRecord.RunStatus;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.TermBase;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Computes what a step or an expiry makes of the record of a transaction. Confined to the event loop. */
final class RecordTransitions {
    private final LocalReplica local;
    private final Transitions plain;

    RecordTransitions(LocalReplica local, Transitions plain) {
        this.local = local;
        this.plain = plain;
    }

    /**
     * For a record that has expired. Its closed runs stay closed until it is collected (transactions.md M4). Its outcome ends only for a later call, so that
     * an owner whose time is ahead cannot take it from the repetitions of the first one (M8).
     */
    RegisterState expired(RegisterOperation operation, RegisterState state, long nowMillis) {
        TransactionRecord record = Objects.requireNonNull(TransactionRecord.in(state));
        if (record.isOfLevel11()) {
            return state.expired();
        }
        boolean isLaterCall = operation instanceof RegisterOperation.ApplyStep take
                && take.step() instanceof Decide later
                && later.isNamed()
                && config().isInTransactionWindow(later.startMillis(), nowMillis);
        return record.run() == null || !isLaterCall
                ? state
                : stored(new TransactionRecord(record.closed(), null), state.expiryMillis(), state, state.version());
    }

    Result<RegisterState> apply(TransactionStep step, RegisterState state, long version, long nowMillis) {
        TransactionRecord record = TransactionRecord.in(state);
        if (step instanceof Decide decide && decide.digest() != null) {
            return Result.of(decide(decide, decide.digest(), record, state, version, nowMillis));
        }
        if (step instanceof Begin begin) {
            return begin(begin, record, state, version, nowMillis);
        }
        RecordedRun next = record == null || record.run() == null ? null : changed(step, record.run());
        return Result.of(record == null || next == null ? state : stored(record.closed(), next, state, version));
    }

    /** A node that settles an intent thus leaves proof that its run can never commit (transactions.md M4). */
    private RegisterState decide(
            Decide decide,
            KeyHash digest,
            @Nullable TransactionRecord record,
            RegisterState state,
            long version,
            long nowMillis) {
        // Collection has raised the floor above all runs of each record that it has removed.
        long closedBefore = Math.max(
                closedIn(record), TermBase.ofRuns(local.node().ring().state().floor()));
        long closed = Math.max(closedBefore, decide.number());
        RecordedRun earlier = record == null ? null : record.finalRun();
        boolean isOpen = decide.number() > closedBefore;
        boolean hasOutcome = decide.outcome().status() != RunStatus.ABORTED;
        if (hasOutcome
                && isOpen
                && earlier == null
                && config().isInTransactionWindow(decide.startMillis(), nowMillis)) {
            long startMillis = Math.max(decide.startMillis(), nowMillis);
            return stored(
                    closed,
                    new RecordedRun(decide.number(), true, startMillis, 0, digest, decide.outcome()),
                    state,
                    version);
        }
        if (record != null && record.closed() == closed) {
            return state;
        }
        boolean keepsExpiry = earlier != null || record != null && !record.isOfLevel11();
        return stored(
                new TransactionRecord(closed, earlier),
                keepsExpiry ? state.expiryMillis() : expiryAfter(nowMillis),
                state,
                version);
    }

    /** A named run closes the begun run that it meets (transactions.md M13). */
    private static long closedIn(@Nullable TransactionRecord record) {
        if (record == null) {
            return 0;
        }
        return record.isOfLevel11() ? Objects.requireNonNull(record.run()).number() : record.closed();
    }

    /** Null if the step leaves the run as it is. A begun run is decided once, and only while its own record is pending (transactions.md M13). */
    private static @Nullable RecordedRun changed(TransactionStep step, RecordedRun run) {
        if (step instanceof Decide decide) {
            return run.number() == decide.number() && run.outcome().status() == RunStatus.PENDING
                    ? run.with(decide.outcome())
                    : null;
        }
        return step instanceof Finish finish
                        && run.number() == finish.number()
                        && run.named() == finish.named()
                        && run.isUnfinished()
                ? run.with(RunOutcome.committed(List.of(), run.outcome().results()))
                : null;
    }

    private Result<RegisterState> begin(
            Begin begin, @Nullable TransactionRecord record, RegisterState state, long version, long nowMillis) {
        RecordedRun latest = record == null ? null : record.run();
        if (record != null && !record.isOfLevel11() || latest != null && !restarts(begin, latest)) {
            return Result.of(state);
        }
        // The record of such a request may be gone, although it has committed (transactions.md M8).
        if (!config().isInTransactionWindow(begin.startMillis(), nowMillis)) {
            return Result.failed(
                    ClientTransaction.tooLate(begin.startMillis(), nowMillis, config().transactionWindow()));
        }
        // The start time also decides conflicts, so a client cannot date it back.
        long startMillis = Math.max(begin.startMillis(), latest == null ? nowMillis : latest.startMillis());
        int restarts = latest == null ? 0 : latest.restarts() + 1;
        RecordedRun pending =
                new RecordedRun(version, false, startMillis, restarts, begin.digest(), RunOutcome.PENDING);
        return Result.of(stored(0, pending, state, version));
    }

    /** A pending run of a much earlier call is not shared, since its record could expire while this call is still repeated. */
    private boolean restarts(Begin begin, RecordedRun latest) {
        RunStatus status = latest.outcome().status();
        boolean isStale = status == RunStatus.PENDING
                && begin.startMillis() - latest.startMillis()
                        > config().transactionWindow().toMillis();
        return (status == RunStatus.ABORTED || isStale) && latest.digest().equals(begin.digest());
    }

    private RegisterState stored(long closed, RecordedRun run, RegisterState before, long version) {
        long expiryMillis = run.isUnfinished() ? ExpiryTimes.NEVER : expiryAfter(run.startMillis());
        return stored(new TransactionRecord(closed, run), expiryMillis, before, version);
    }

    private RegisterState stored(TransactionRecord record, long expiryMillis, RegisterState before, long version) {
        return plain.replaced(
                before, Sibling.Content.VALUE, record.encoded(), expiryMillis, version, RegisterState.NO_WRITER);
    }

    private long expiryAfter(long startMillis) {
        return startMillis + config().transactionRecordLife().toMillis();
    }

    private LifecycleConfig config() {
        return local.lifetimes().config();
    }
}
