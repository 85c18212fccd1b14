package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.transaction.CheckedTransaction.CheckedAction;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RecordedRun;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Locked;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.runtime.TaskWindow;
import dev.quorate.core.version.Intent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of one attempt for one run. A key that is only checked is left to {@link CheckReads} if it may be, and locked otherwise (transactions.md M2).
 * Confined to the event loop.
 */
final class RunLocks implements CheckReads.ReadListener {
    /** Receives the result of the locks, once. */
    interface LockListener {
        /** Whether its client still waits. */
        boolean wantsCommit();

        /** @param obstacle why the outcome is no commit; null if it is one, or if the client has left */
        void locksEnded(RunOutcome outcome, @Nullable Failure obstacle);
    }

    /** The first three are those of {@link Lock}. */
    record LockTimes(long startMillis, int timeoutMillis, long lateMillis, long deadlineNanos) {}

    private final TransactionCoordinator coordinator;
    private final CheckedTransaction transaction;
    private final Intent.Run run;
    private final LockTimes times;
    private final ActionAnswers answers;
    private final LockListener listener;
    // By the index of the action.
    private final @Nullable LockedKey[] keys;
    /** The keys that have answered, and may have an intent. */
    private final List<Key> toDrop = new ArrayList<>();

    private final TaskWindow locking = StepSender.newWindow();
    private final TaskWindow releasing = StepSender.newWindow();

    /** Null while the checked keys are locked like the others. */
    private @Nullable CheckReads reads;

    private int awaited;
    private boolean over;
    private boolean dropped;
    private int dropping;
    private Runnable afterDrops = () -> {};

    RunLocks(
            TransactionCoordinator coordinator,
            CheckedTransaction transaction,
            Intent.Run run,
            LockTimes times,
            ActionAnswers answers,
            LockListener listener) {
        this.coordinator = coordinator;
        this.transaction = transaction;
        this.run = run;
        this.times = times;
        this.answers = answers;
        this.listener = listener;
        this.keys = new LockedKey[transaction.actions().size()];
    }

    Intent.Run run() {
        return run;
    }

    /** @param readsChecks only if the transaction changes a key */
    void take(boolean readsChecks) {
        int[] written = transaction.indexes(true);
        if (readsChecks && written.length < keys.length) {
            CheckReads checks = new CheckReads(coordinator, transaction, answers, times.deadlineNanos, this);
            reads = checks;
            // The reads may end at once, and the run must still wait for these locks.
            awaited = written.length;
            checks.begin();
            send(written);
        } else {
            awaited = keys.length;
            send(IntStream.range(0, keys.length).toArray());
        }
    }

    private void send(int[] indexes) {
        boolean addsValue = transaction.addsValue();
        for (int next = 0; next < indexes.length && !over; next++) {
            int index = indexes[next];
            CheckedAction action = transaction.actions().get(index);
            Lock lock = new Lock(
                    run,
                    times.startMillis,
                    times.timeoutMillis,
                    times.lateMillis,
                    action.condition(),
                    action.write(),
                    action.keepsExpiry(),
                    addsValue,
                    transaction.reads());
            coordinator.steps.send(
                    locking,
                    action.key(),
                    lock,
                    times.deadlineNanos,
                    () -> !over,
                    result -> ended(index, action.key(), result));
        }
    }

    private void ended(int index, Key key, Result<StepAnswer> result) {
        if (result.match(answer -> true, failure -> !ActionAnswers.isRefusal(failure))) {
            toDrop.add(key);
        }
        if (dropped) {
            drop();
        }
        if (over) {
            return;
        }
        Failure obstacle =
                result.match(answer -> keep(index, key, (Locked) answer), failure -> answers.failed(index, failure));
        if (obstacle != null || !listener.wantsCommit()) {
            end(RunOutcome.ABORTED, obstacle);
        } else if (--awaited == 0 && reads != null) {
            reads.afterLocks();
        } else if (awaited == 0) {
            conclude();
        }
    }

    /** Returns why the run cannot go on; null if it can. */
    private @Nullable Failure keep(int index, Key key, Locked locked) {
        keys[index] = new LockedKey(key, locked.version());
        return answers.accepted(index, locked.result(), locked.read());
    }

    @Override
    public void readsAgree() {
        conclude();
    }

    @Override
    public void readsNeedLocks() {
        reads = null;
        int[] checked = transaction.indexes(false);
        awaited += checked.length;
        send(checked);
    }

    @Override
    public void readsFailed(Failure obstacle) {
        end(RunOutcome.ABORTED, obstacle);
    }

    private void conclude() {
        Failure refusal = answers.refusal();
        if (!listener.wantsCommit()) {
            // The client has been told that this attempt writes nothing.
            end(RunOutcome.ABORTED, null);
        } else if (refusal != null) {
            end(RunOutcome.failed(refusal), refusal);
        } else {
            end(RunOutcome.committed(lockedKeys(), answers.results()), null);
        }
    }

    private void end(RunOutcome outcome, @Nullable Failure obstacle) {
        over = true;
        if (reads != null) {
            reads.cancel();
        }
        listener.locksEnded(outcome, obstacle);
    }

    private List<LockedKey> lockedKeys() {
        return Arrays.stream(keys).filter(Objects::nonNull).toList();
    }

    /** Whether the commit ends all intents that these locks may have left. */
    boolean areListedIn(RecordedRun commit) {
        return awaited == 0 && commit.outcome().unresolved().equals(lockedKeys());
    }

    /** Locks that are still under way are dropped when they answer. */
    void drop() {
        dropped = true;
        answers.releaseValues();
        List<Key> answeredKeys = List.copyOf(toDrop);
        toDrop.clear();
        dropping += answeredKeys.size();
        answeredKeys.forEach(key -> coordinator.steps.release(releasing, key, new Resolve(run, 0), result -> {
            dropping--;
            afterDrops(afterDrops);
        }));
    }

    /** Runs it once, when no drop is under way. */
    void afterDrops(Runnable then) {
        afterDrops = dropping > 0 ? then : () -> {};
        if (dropping == 0) {
            then.run();
        }
    }
}
