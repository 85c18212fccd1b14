package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.model.Check;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.RecordedRun;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionRecord.RunStatus;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Prepare;
import dev.quorate.core.operation.TransactionStep.Recorded;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.replica.TermBase;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.version.Intent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a transaction, on one node, which goes through the phases of {@link TransactionPhase}. Any number of attempts of a request may be under
 * way, and share its runs. The client is answered at its deadline at the latest, and the attempt then still ends its run. Confined to the event loop.
 */
final class TransactionAttempt implements RunLocks.LockListener, CheckReads.ReadListener {
    private final TransactionCoordinator coordinator;
    private final NodeContext node;
    private final CheckedTransaction transaction;
    private final long deadlineNanos;
    /** It orders conflicts and tells the sweep when to act, so it never comes from the client. */
    private final long startMillis;

    private final long lateMillis;
    private final Consumer<Result<TransactionAnswer>> done;
    private final Runnable ended;
    private final DeadlineWheel.Handle timer;

    private TransactionPhase phase = TransactionPhase.STARTING;
    private ActionAnswers answers;
    private @Nullable RunLocks locks;
    private @Nullable Failure lastObstacle;
    /** As the record has said last. */
    private long closed;

    private int restarts;
    private boolean answered;

    /** @param ended runs once, when the keys of a commit are resolved or the attempt has failed */
    TransactionAttempt(
            TransactionCoordinator coordinator,
            CheckedTransaction transaction,
            Duration timeout,
            Consumer<Result<TransactionAnswer>> done,
            Runnable ended) {
        this.coordinator = coordinator;
        this.node = coordinator.local.node();
        this.transaction = transaction;
        this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
        this.startMillis = node.clock().wallMillis();
        this.lateMillis = lateMillis(transaction.startMillis(), startMillis + timeout.toMillis());
        this.done = done;
        this.ended = ended;
        this.answers = new ActionAnswers(coordinator, transaction);
        this.timer = node.timers().after(timeout, () -> answer(Result.failed(unfinished())));
    }

    /**
     * Between half and three quarters of the call's time. That includes its earlier attempts, or a retry would take the turn of a call that can still
     * commit. Calls become late in groups, because the owners of two busy keys must choose the same next transaction. If they became late one by one, each
     * owner would choose the one that the other has just refused.
     */
    private static long lateMillis(long startMillis, long deadlineMillis) {
        long spanMillis = deadlineMillis - startMillis;
        long stepMillis = Long.highestOneBit(Math.max(1, spanMillis / 4));
        return Math.max(0, ((startMillis + spanMillis / 2) / stepMillis + 1) * stepMillis);
    }

    /** A transaction that changes no key needs no record, unless it meets a writer (transactions.md M10). */
    void start() {
        if (transaction.writes() || !(readsChecks() || transaction.actions().isEmpty())) {
            startRun();
            return;
        }
        enter(TransactionPhase.READING);
        CheckReads reads = new CheckReads(coordinator, transaction, answers, deadlineNanos, this);
        reads.begin();
        reads.afterLocks();
    }

    private boolean readsChecks() {
        return node.ring().state().allows(Feature.CHECKS_WITHOUT_LOCKS);
    }

    @Override
    public void readsAgree() {
        Failure refusal = answers.refusal();
        if (refusal == null) {
            acknowledge(answers.results());
            enter(TransactionPhase.DONE);
        } else {
            coordinator.failed.increment();
            fail(refusal);
        }
    }

    @Override
    public void readsNeedLocks() {
        answers.releaseValues();
        enter(TransactionPhase.STARTING);
        startRunInTime();
    }

    @Override
    public void readsFailed(Failure obstacle) {
        lastObstacle = obstacle;
        fail(StepSender.lasts(obstacle) || obstacle.kind() == Failure.Kind.OVERLOADED ? obstacle : unfinished());
    }

    private void startRun() {
        if (closed == 0 && !commitsInTwoRounds()) {
            begin();
        } else if (restarts > 0) {
            lockNamedRun();
        } else {
            prepare();
        }
    }

    private boolean commitsInTwoRounds() {
        return node.ring().state().allows(Feature.COMMIT_IN_TWO_ROUNDS);
    }

    /** The record's term is won beside the locks, unless its owners are in doubt (transactions.md M9). */
    private void prepare() {
        boolean waits = coordinator.health.doubts(transaction.record());
        if (waits) {
            enter(TransactionPhase.PREPARING);
        }
        coordinator.steps.send(
                transaction.record(),
                new Prepare(transaction.addsValue()),
                deadlineNanos,
                () -> waits && !answered,
                result -> {
                    coordinator.health.prepared(result instanceof Result.Answered);
                    if (waits && mayGoOnAfter(result)) {
                        lockNamedRun();
                    }
                });
        if (!waits) {
            lockNamedRun();
        }
    }

    /** Ends the attempt if its first step has failed, or if its client has left meanwhile. */
    private boolean mayGoOnAfter(Result<StepAnswer> result) {
        if (result instanceof Result.Failed<StepAnswer> failed) {
            lastObstacle = failed.failure();
            boolean tooLate = lastObstacle.kind() == Failure.Kind.OUTCOME_UNKNOWN && transaction.writes();
            fail(tooLate || StepSender.lasts(lastObstacle) ? lastObstacle : unfinished());
        } else if (answered) {
            enter(TransactionPhase.DONE);
        }
        return phase != TransactionPhase.DONE;
    }

    /** All attempts under one ring give their runs the same names (transactions.md M1). */
    private void lockNamedRun() {
        long number = Math.max(closed, TermBase.ofRuns(node.asOf())) + 1;
        lock(Intent.Run.named(transaction.record(), number, transaction.digest()));
    }

    /** At level 11, the record is chosen before any lock is sent (transactions.md M13). */
    private void begin() {
        enter(TransactionPhase.BEGINNING);
        Begin begin = new Begin(transaction.startMillis(), transaction.digest(), transaction.addsValue());
        coordinator.steps.send(transaction.record(), begin, deadlineNanos, () -> !answered, this::begun);
    }

    private void begun(Result<StepAnswer> result) {
        if (!mayGoOnAfter(result)) {
            return;
        }
        TransactionRecord record = Objects.requireNonNull(recorded(result).record());
        RecordedRun run = record.run();
        if (run != null && !isOwn(run)) {
            fail(otherActions(run));
        } else if (run != null && run.outcome().status() == RunStatus.PENDING) {
            lock(run.name(transaction.record()));
        } else {
            follow(record);
        }
    }

    private void lock(Intent.Run run) {
        enter(TransactionPhase.LOCKING);
        lastObstacle = null;
        answers = new ActionAnswers(coordinator, transaction);
        RunLocks.LockTimes times = new RunLocks.LockTimes(
                run.isNamed() ? startMillis : run.begunMillis(),
                coordinator.health.lockTimeoutMillis(
                        restarts, transaction.actions().size()),
                lateMillis,
                deadlineNanos);
        locks = new RunLocks(coordinator, transaction, run, times, answers, this);
        locks.take(readsChecks() && transaction.writes());
    }

    @Override
    public boolean wantsCommit() {
        return !answered;
    }

    @Override
    public void locksEnded(RunOutcome outcome, @Nullable Failure obstacle) {
        RunLocks own = Objects.requireNonNull(locks);
        lastObstacle = obstacle;
        enter(outcome.status() == RunStatus.COMMITTED ? TransactionPhase.COMMITTING : TransactionPhase.GIVING_UP);
        long sentNanos = node.clock().nanos();
        Decide decide = Decide.of(own.run(), transaction.startMillis(), outcome);
        coordinator.steps.release(transaction.record(), decide, result -> {
            if (result instanceof Result.Failed<StepAnswer> failed) {
                // The intents stay, since another attempt may commit them (transactions.md M5).
                lastObstacle = lastObstacle == null ? failed.failure() : lastObstacle;
                fail(unfinished());
            } else {
                coordinator.health.decided(node.clock().nanos() - sentNanos);
                decided(own, recorded(result));
            }
        });
    }

    private void decided(RunLocks own, Recorded answer) {
        TransactionRecord record = answer.record();
        RecordedRun run = record == null ? null : record.finalRun();
        boolean isOwnCommit = run != null
                && run.outcome().status() == RunStatus.COMMITTED
                && run.name(transaction.record()).equals(own.run());
        if (!isOwnCommit) {
            own.drop();
        }
        if (run != null && isOwn(run)) {
            follow(record);
        } else if (answer.tooLate() || mayHaveLostCommit(own.run(), record)) {
            fail(transaction.writes() ? tooLate() : unfinished());
        } else if (run != null) {
            fail(otherActions(run));
        } else {
            follow(record);
        }
    }

    /** A begun run may have committed, and its outcome have expired, before this answer (transactions.md M13). */
    private boolean mayHaveLostCommit(Intent.Run own, @Nullable TransactionRecord record) {
        if (own.isNamed() || phase != TransactionPhase.COMMITTING) {
            return false;
        }
        if (record == null || record.isOfLevel11()) {
            return record == null || !isOwn(Objects.requireNonNull(record.run()));
        }
        return !config().isInTransactionWindow(
                        transaction.startMillis(), node.clock().wallMillis());
    }

    private boolean isOwn(RecordedRun run) {
        return run.digest().equals(transaction.digest());
    }

    private Failure tooLate() {
        return ClientTransaction.tooLate(
                transaction.startMillis(), node.clock().wallMillis(), config().transactionWindow());
    }

    /** Only after a failure may the program take a new id. Otherwise it could pay twice (transactions.md M8). */
    private static Failure otherActions(RecordedRun first) {
        return switch (first.outcome().status()) {
            case COMMITTED ->
                otherActions(
                        "committed",
                        "has committed. This call has added nothing to it: if it was meant as a repetition, the work is done");
            case FAILED -> otherActions("failed", "has failed. Nothing was written: give these actions a new id");
            case PENDING, ABORTED ->
                otherActions(
                        "unknown",
                        "may have committed by now. This call has written nothing: repeat the first actions to learn their outcome");
        };
    }

    private static Failure otherActions(String outcome, String text) {
        return ClientGate.invalid("request_id", "it was used for a transaction with other actions, which " + text)
                .failure()
                .with("first_outcome", outcome);
    }

    /** Every final answer comes from the record, since the request's own commit may have broken a condition (transactions.md M8). */
    private void follow(@Nullable TransactionRecord record) {
        RecordedRun run = record == null ? null : record.finalRun();
        if (run == null) {
            closed = record == null ? closed : record.closed();
            restart();
        } else if (run.outcome().status() == RunStatus.COMMITTED) {
            resolve(run);
        } else {
            coordinator.failed.increment();
            fail(Objects.requireNonNull(run.outcome().failure()));
        }
    }

    private void restart() {
        enter(TransactionPhase.STARTING);
        coordinator.aborted.increment();
        restarts++;
        // A refusal that the record has not taken is not final, since another attempt may still commit.
        if (lastObstacle != null
                && StepSender.lasts(lastObstacle)
                && (!ActionAnswers.isRefusal(lastObstacle) || transaction.reads())) {
            fail(lastObstacle);
        } else if (locks == null) {
            startRunInTime();
        } else {
            // New locks would overtake the drops, and take one key from the next transaction, which has the other. So
            // each would abort its successor.
            locks.afterDrops(this::startRunInTime);
        }
    }

    private void startRunInTime() {
        if (answered || node.timeUntil(deadlineNanos).isZero()) {
            fail(unfinished());
        } else {
            startRun();
        }
    }

    /** A read of a key that is still locked waits for the outcome. Only a change feed would not (transactions.md M11). */
    private void resolve(RecordedRun commit) {
        enter(TransactionPhase.RESOLVING);
        boolean answersAtOnce = commitsInTwoRounds() && !transaction.writesToFeed(coordinator.local.keyspace());
        coordinator.settlement.complete(transaction.record(), commit, resolved -> {
            if (resolved || answersAtOnce) {
                acknowledge(commit.outcome().results());
            } else {
                answer(Result.failed(unfinished()));
            }
            if (resolved && locks != null && !locks.areListedIn(commit)) {
                // Another attempt has committed, so what is left of these locks would only delay the next request.
                locks.drop();
            }
            enter(TransactionPhase.DONE);
        });
        if (answersAtOnce) {
            acknowledge(commit.outcome().results());
        }
    }

    private void acknowledge(List<ActionResult> results) {
        if (!answered) {
            coordinator.committed.increment();
            answer(Result.of(new TransactionAnswer(results, answers.values())));
        }
    }

    /** What the client learns if the attempt ends now. */
    private Failure unfinished() {
        if (phase.mayHaveCommitted() && transaction.writes()) {
            return Failure.of(Failure.Kind.DEADLINE)
                    .with(
                            "cause",
                            phase == TransactionPhase.RESOLVING
                                    ? "the transaction has committed, but not all its keys have confirmed that"
                                    : "the owners of the transaction's record have not confirmed its commit");
        }
        String obstacle = lastObstacle == null
                ? "its keys are locked by other transactions, or their owners are slow"
                : lastObstacle
                        .details()
                        .getOrDefault("cause", lastObstacle.kind().name());
        return Failure.of(Failure.Kind.OVERLOADED)
                .with("node", node.self())
                .with("cause", "the transaction did not commit in time: " + obstacle);
    }

    private void fail(Failure failure) {
        answer(Result.failed(failure));
        enter(TransactionPhase.DONE);
    }

    private void answer(Result<TransactionAnswer> result) {
        if (!answered) {
            answered = true;
            timer.cancel();
            answers.releaseValues();
            done.accept(result);
        }
    }

    private void enter(TransactionPhase next) {
        Check.state(phase.leadsTo(next), "a transaction went from %s to %s", phase, next);
        phase = next;
        if (next == TransactionPhase.DONE) {
            ended.run();
        }
    }

    private LifecycleConfig config() {
        return coordinator.local.lifetimes().config();
    }

    private static Recorded recorded(Result<StepAnswer> result) {
        return (Recorded) ((Result.Answered<StepAnswer>) result).answer();
    }
}
