package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.transaction.CheckedTransaction.CheckedAction;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RecordedRun;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Locked;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.version.Intent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The locks of one attempt for one run. Every key is locked, also one that is only checked or read (transactions.md M2). Confined to the event loop. */
final class RunLocks {
    /** Receives the result of the locks, once. */
    interface LockListener {
        /** Whether its client still waits. */
        boolean wantsCommit();

        /** @param obstacle why the outcome is no commit; null if it is one, or if the client has left */
        void locksEnded(RunOutcome outcome, @Nullable Failure obstacle);
    }

    private final TransactionCoordinator coordinator;
    private final CheckedTransaction transaction;
    private final Intent.Run run;
    private final LockListener listener;
    // By the index of the action.
    private final LockedKey[] keys;
    private final ActionResult[] results;
    private final SortedMap<Integer, ClientAnswer> values = new TreeMap<>();
    /** The keys that have answered, and may have an intent. */
    private final List<Key> toDrop = new ArrayList<>();

    private int awaited;
    private long heldBytes;
    private boolean dropped;
    private int dropping;
    private Runnable afterDrops = () -> {};

    RunLocks(
            TransactionCoordinator coordinator, CheckedTransaction transaction, Intent.Run run, LockListener listener) {
        this.coordinator = coordinator;
        this.transaction = transaction;
        this.run = run;
        this.listener = listener;
        this.awaited = transaction.actions().size();
        this.keys = new LockedKey[awaited];
        this.results = new ActionResult[awaited];
    }

    /** Whether the action itself is refused, and not only this try. */
    static boolean isRefusal(Failure failure) {
        return failure.kind() == Failure.Kind.PRECONDITION_FAILED || failure.kind() == Failure.Kind.REQUEST_INVALID;
    }

    Intent.Run run() {
        return run;
    }

    /** The first three are those of {@link Lock}. */
    void take(long startMillis, int timeoutMillis, long lateMillis, long deadlineNanos) {
        boolean addsValue = transaction.addsValue();
        for (int next = 0; next < keys.length && areWanted(); next++) {
            int index = next;
            CheckedAction action = transaction.actions().get(index);
            Lock lock = new Lock(
                    run,
                    startMillis,
                    timeoutMillis,
                    lateMillis,
                    action.condition(),
                    action.write(),
                    addsValue,
                    transaction.reads());
            coordinator.steps.send(
                    action.key(), lock, deadlineNanos, this::areWanted, result -> ended(index, action.key(), result));
        }
    }

    private boolean areWanted() {
        return awaited > 0;
    }

    private void ended(int index, Key key, Result<StepAnswer> result) {
        Failure failure = result.match(answer -> null, failed -> failed);
        if (failure == null || !isRefusal(failure)) {
            toDrop.add(key);
        }
        if (dropped) {
            drop();
        }
        if (!areWanted()) {
            return;
        }
        if (result instanceof Result.Answered<StepAnswer> locked) {
            failure = keep(index, key, (Locked) locked.answer());
        }
        if (failure != null) {
            Failure obstacle = failure.with(ClientTransaction.ACTION, index);
            end(isRefusal(failure) ? RunOutcome.failed(obstacle) : RunOutcome.ABORTED, obstacle);
        } else if (!listener.wantsCommit()) {
            // The client has been told that this attempt writes nothing.
            end(RunOutcome.ABORTED, null);
        } else if (--awaited == 0) {
            end(RunOutcome.committed(List.of(keys), List.of(results)), null);
        }
    }

    private void end(RunOutcome outcome, @Nullable Failure obstacle) {
        awaited = 0;
        listener.locksEnded(outcome, obstacle);
    }

    /** Returns why the run cannot go on; null if it can. */
    private @Nullable Failure keep(int index, Key key, Locked locked) {
        keys[index] = new LockedKey(key, locked.version());
        results[index] = locked.result();
        if (locked.read() == null || !listener.wantsCommit()) {
            return null;
        }
        return coordinator
                .gate
                .answer(key, coordinator.local.keyspace().hash(key), locked.read())
                .match(value -> hold(index, value), failure -> failure);
    }

    private @Nullable Failure hold(int index, ClientAnswer value) {
        long bytes = value.valueBytes() + value.contextToken().length();
        if (heldBytes + bytes > ClientTransaction.MAX_ANSWER_BYTES) {
            return ClientGate.invalid(
                            "items",
                            "the values have more than " + ClientTransaction.MAX_ANSWER_BYTES
                                    + " bytes together, which is the limit of an answer: read fewer keys at once")
                    .failure();
        }
        if (!coordinator.capacity.hasRoomFor(bytes, heldBytes)) {
            return Failure.of(Failure.Kind.OVERLOADED).with("cause", coordinator.capacity.account());
        }
        values.put(index, value);
        heldBytes += bytes;
        coordinator.capacity.hold(bytes);
        return null;
    }

    /** They count only after the commit, which shows that all locks were held together (transactions.md M10). */
    List<ClientAnswer> values() {
        return List.copyOf(values.values());
    }

    boolean areListedIn(RecordedRun commit) {
        return commit.outcome().unresolved().equals(Arrays.asList(keys));
    }

    void releaseValues() {
        values.clear();
        coordinator.capacity.hold(-heldBytes);
        heldBytes = 0;
    }

    /** Locks that are still under way are dropped when they answer. */
    void drop() {
        dropped = true;
        releaseValues();
        List<Key> answeredKeys = List.copyOf(toDrop);
        toDrop.clear();
        dropping += answeredKeys.size();
        answeredKeys.forEach(key -> coordinator.steps.release(key, new Resolve(run, 0), result -> {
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
