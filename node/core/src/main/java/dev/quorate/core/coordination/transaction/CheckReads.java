package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.transaction.CheckedTransaction.CheckedAction;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep.KeySeen;
import dev.quorate.core.operation.TransactionStep.ReadKey;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.runtime.TaskWindow;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that a transaction only checks or reads, without a lock. The first reads judge the conditions. The second ones begin when those and all
 * locks have answered. If they find each key unchanged, the answers held together at the moment in between (transactions.md M2). Confined to the event loop.
 */
final class CheckReads {
    /** Exactly one of its methods is called, unless the reads are cancelled. */
    interface ReadListener {
        /** The answers of these keys are of one moment, at which all locks were held. */
        void readsAgree();

        /** A key has met a writer, so all these keys have to be locked. */
        void readsNeedLocks();

        void readsFailed(Failure obstacle);
    }

    private final TransactionCoordinator coordinator;
    private final CheckedTransaction transaction;
    private final ActionAnswers answers;
    private final long deadlineNanos;
    private final ReadListener listener;
    private final long asOf;
    private final int[] indexes;
    // By the position in indexes.
    private final @Nullable KeySeen[] first;
    private final TaskWindow window = StepSender.newWindow();
    private int awaited;
    private boolean locksHaveAnswered;
    private boolean isLastRound;
    private boolean over;

    CheckReads(
            TransactionCoordinator coordinator,
            CheckedTransaction transaction,
            ActionAnswers answers,
            long deadlineNanos,
            ReadListener listener) {
        this.coordinator = coordinator;
        this.transaction = transaction;
        this.answers = answers;
        this.deadlineNanos = deadlineNanos;
        this.listener = listener;
        this.asOf = coordinator.local.node().asOf();
        this.indexes = transaction.indexes(false);
        this.first = new KeySeen[indexes.length];
    }

    /** A lone key needs no first read: the one after the locks is the moment itself. */
    void begin() {
        if (indexes.length > 1) {
            readAll();
        }
    }

    /** Call once, after {@link #begin}. */
    void afterLocks() {
        locksHaveAnswered = true;
        advance();
    }

    void cancel() {
        over = true;
    }

    private void advance() {
        if (over || awaited > 0 || !locksHaveAnswered) {
            return;
        }
        if (isLastRound || indexes.length == 0) {
            over = true;
            listener.readsAgree();
        } else {
            isLastRound = true;
            readAll();
        }
    }

    private void readAll() {
        awaited = indexes.length;
        for (int next = 0; next < indexes.length && !over; next++) {
            int position = next;
            CheckedAction action = transaction.actions().get(indexes[position]);
            ReadKey read = first[position] == null
                    ? new ReadKey(action.condition(), asOf, transaction.reads())
                    : new ReadKey(KeyCondition.NONE, asOf, false);
            coordinator.steps.send(
                    window, action.key(), read, deadlineNanos, () -> !over, result -> ended(position, result));
        }
    }

    private void ended(int position, Result<StepAnswer> result) {
        if (over) {
            return;
        }
        KeySeen before = first[position];
        Failure obstacle = null;
        if (result instanceof Result.Failed<StepAnswer> failed) {
            obstacle = failed.failure().with(ClientTransaction.ACTION, indexes[position]);
        } else if (!(((Result.Answered<StepAnswer>) result).answer() instanceof KeySeen seen)
                || before != null && differ(before, seen)) {
            over = true;
            coordinator.lockedChecks.increment();
            listener.readsNeedLocks();
            return;
        } else if (before == null) {
            obstacle = judge(position, seen);
        }
        if (obstacle != null) {
            over = true;
            listener.readsFailed(obstacle);
        } else {
            awaited--;
            advance();
        }
    }

    /** The version of a tombstone counts too, or a key that came and went would look unchanged. A value that expires keeps its version, and so does one that is touched. */
    private boolean differ(KeySeen before, KeySeen after) {
        return before.version() != after.version()
                || before.present() != after.present()
                || transaction.reads() && before.expiryMillis() != after.expiryMillis();
    }

    private @Nullable Failure judge(int position, KeySeen seen) {
        int index = indexes[position];
        first[position] = new KeySeen(seen.version(), seen.expiryMillis(), seen.present(), seen.meets(), null);
        return seen.meets()
                ? answers.accepted(
                        index,
                        new ActionResult(seen.present(), seen.presentVersion(), OptionalLong.empty()),
                        seen.read())
                : answers.failed(
                        index, transaction.actions().get(index).condition().refusal(seen.presentVersion()));
    }
}
