package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.transaction.CheckedTransaction.CheckedAction;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionRecord.RunStatus;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Locked;
import dev.quorate.core.operation.TransactionStep.Recorded;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.version.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a transaction, on one node. Any number of attempts of a request may be under way, and share its runs. The client is answered at its deadline
 * at the latest, and the attempt then still ends its run. Confined to the event loop.
 *
 * <pre>
 * Phase       Input                                         Next phase
 * BEGINNING   the record is pending                         LOCKING
 * LOCKING     all keys are locked                           COMMITTING
 * LOCKING     a lock is refused, or has no answer           GIVING_UP
 * BEGINNING,  the record is committed                       RESOLVING
 * COMMITTING, the record is failed                          DONE
 * GIVING_UP   the run is aborted, and time is left          BEGINNING
 *             the record is gone, or has no answer          DONE
 * RESOLVING   all keys have answered, or some have failed   DONE
 * </pre>
 */
final class TransactionAttempt {
    private static final int MIN_LOCK_TIMEOUT_MILLIS = 100;
    private static final int MAX_LOCK_TIMEOUT_MILLIS = 1_000;

    /** A run holds its locks for some rounds, and may first have to settle other locks. Begin shows what two rounds take. */
    private static final int LOCK_TIMEOUT_IN_BEGINS = 8;

    private enum Phase {
        BEGINNING,
        LOCKING,
        /** A commit is on its way to the record. */
        COMMITTING,
        /** An abort or a failure is on its way to the record. */
        GIVING_UP,
        RESOLVING,
        DONE;

        boolean mayHaveCommitted() {
            return this == COMMITTING || this == RESOLVING;
        }
    }

    private final TransactionCoordinator coordinator;
    private final NodeContext node;
    private final CheckedTransaction transaction;
    private final long deadlineNanos;
    private final long lateMillis;
    private final Consumer<Result<TransactionAnswer>> done;
    private final DeadlineWheel.Handle timer;

    private Phase phase = Phase.BEGINNING;
    private @Nullable Locks locks;
    private @Nullable Failure lastObstacle;
    private long beginSentNanos;
    private boolean answered;

    TransactionAttempt(
            TransactionCoordinator coordinator,
            CheckedTransaction transaction,
            Duration timeout,
            Consumer<Result<TransactionAnswer>> done) {
        this.coordinator = coordinator;
        this.node = coordinator.local.node();
        this.transaction = transaction;
        this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
        this.lateMillis = lateMillis(transaction.startMillis(), node.clock().wallMillis() + timeout.toMillis());
        this.done = done;
        this.timer = node.timers().after(timeout, () -> answer(Result.failed(unfinished())));
    }

    /**
     * Between half and three quarters of the call's time. That includes its earlier attempts, or a retry would return as the oldest, and wound the holder.
     * Calls become late in groups, because the owners of two busy keys must choose the same next transaction. If they became late one by one, each owner would
     * choose the one that the other has just refused.
     */
    private static long lateMillis(long startMillis, long deadlineMillis) {
        long spanMillis = deadlineMillis - startMillis;
        long stepMillis = Long.highestOneBit(Math.max(1, spanMillis / 4));
        return Math.max(0, ((startMillis + spanMillis / 2) / stepMillis + 1) * stepMillis);
    }

    /** The record is chosen before any lock is sent (transactions.md M1). */
    void begin() {
        phase = Phase.BEGINNING;
        beginSentNanos = node.clock().nanos();
        Begin begin = new Begin(transaction.startMillis(), transaction.digest(), transaction.addsValue());
        coordinator.steps.send(transaction.record(), begin, deadlineNanos, () -> !answered, this::begun);
    }

    private void begun(Result<StepAnswer> result) {
        expect(Phase.BEGINNING);
        if (result instanceof Result.Failed<StepAnswer> failed) {
            lastObstacle = failed.failure();
            boolean tooOld = lastObstacle.kind() == Failure.Kind.OUTCOME_UNKNOWN && !transaction.reads();
            fail(tooOld || StepSender.lasts(lastObstacle) ? lastObstacle : unfinished());
            return;
        }
        TransactionRecord record = Objects.requireNonNull(recordIn(result));
        if (!record.digest().equals(transaction.digest())) {
            fail(ClientGate.invalid(
                            "request_id",
                            "it was used for a transaction with other actions. Nothing was written: give each transaction an id of its own")
                    .failure());
        } else if (record.status() != RunStatus.PENDING) {
            follow(record);
        } else if (answered) {
            phase = Phase.DONE;
        } else {
            phase = Phase.LOCKING;
            locks = new Locks(record);
            locks.take();
        }
    }

    private void decide(Locks own, RunOutcome outcome) {
        expect(Phase.LOCKING);
        phase = outcome.status() == RunStatus.COMMITTED ? Phase.COMMITTING : Phase.GIVING_UP;
        coordinator.steps.release(
                transaction.record(), new Decide(own.run.begin(), outcome), result -> decided(own, result));
    }

    /** The intents stay until the record has answered, since another attempt may commit them (transactions.md M5). */
    private void decided(Locks own, Result<StepAnswer> result) {
        if (result instanceof Result.Failed<StepAnswer> failed) {
            lastObstacle = lastObstacle == null ? failed.failure() : lastObstacle;
            fail(unfinished());
            return;
        }
        TransactionRecord record = recordIn(result);
        boolean gone = record == null || !record.digest().equals(transaction.digest());
        if (record == null || record.status() != RunStatus.COMMITTED || record.begin() != own.run.begin()) {
            own.drop();
        }
        if (gone && phase == Phase.COMMITTING && !transaction.reads()) {
            fail(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with("cause", "the record of the transaction has expired before its commit was confirmed"));
        } else if (gone) {
            beginAgain();
        } else {
            follow(Objects.requireNonNull(record));
        }
    }

    /** Every final answer comes from the record, since the request's own commit may have broken a condition (transactions.md M8). */
    private void follow(TransactionRecord record) {
        switch (record.status()) {
            case COMMITTED -> resolve(record);
            case FAILED -> {
                coordinator.failed.increment();
                fail(Objects.requireNonNull(record.outcome().failure()));
            }
            case ABORTED, PENDING -> beginAgain();
        }
    }

    private void beginAgain() {
        phase = Phase.BEGINNING;
        coordinator.aborted.increment();
        // A refusal that the record has not taken is not final, since another attempt may still commit.
        if (lastObstacle != null && StepSender.lasts(lastObstacle) && !Locks.isRefusal(lastObstacle)) {
            fail(lastObstacle);
        } else if (answered || node.timeUntil(deadlineNanos).isZero()) {
            fail(unfinished());
        } else {
            begin();
        }
    }

    /** An acknowledged write is an ordinary value, whatever becomes of the record (transactions.md M11). */
    private void resolve(TransactionRecord record) {
        phase = Phase.RESOLVING;
        coordinator.settlement.complete(transaction.record(), record, resolved -> {
            expect(Phase.RESOLVING);
            if (!resolved) {
                fail(unfinished());
                return;
            }
            phase = Phase.DONE;
            coordinator.committed.increment();
            List<ClientAnswer> values =
                    transaction.reads() ? Objects.requireNonNull(locks).values() : List.of();
            answer(Result.of(new TransactionAnswer(record.outcome().results(), values)));
            if (locks != null && !locks.areListedIn(record)) {
                // Another attempt has committed, so what is left of these locks would only delay the next request.
                locks.drop();
            }
        });
    }

    /** What the client learns if the attempt ends now. */
    private Failure unfinished() {
        if (phase.mayHaveCommitted() && !transaction.reads()) {
            return Failure.of(Failure.Kind.DEADLINE)
                    .with(
                            "cause",
                            phase == Phase.RESOLVING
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
        phase = Phase.DONE;
        answer(Result.failed(failure));
    }

    private void answer(Result<TransactionAnswer> result) {
        if (!answered) {
            answered = true;
            timer.cancel();
            if (locks != null) {
                locks.letGo();
            }
            done.accept(result);
        }
    }

    private void expect(Phase expected) {
        Check.state(phase == expected, "a transaction is %s instead of %s", phase, expected);
    }

    private static @Nullable TransactionRecord recordIn(Result<StepAnswer> result) {
        return ((Recorded) ((Result.Answered<StepAnswer>) result).answer()).record();
    }

    /** This attempt's locks for one run. Every key is locked, also one that is only checked or read (transactions.md M2). */
    private final class Locks {
        private final Intent.Run run;
        private final int timeoutMillis;
        private final SortedMap<Integer, LockedKey> keys = new TreeMap<>();
        private final SortedMap<Integer, ActionResult> results = new TreeMap<>();
        private final SortedMap<Integer, ClientAnswer> values = new TreeMap<>();

        /** The keys that have answered, and may have an intent. */
        private final List<Key> toDrop = new ArrayList<>();

        private long heldBytes;
        private boolean dropped;

        Locks(TransactionRecord pending) {
            this.run = pending.run(transaction.record());
            // On slow disks or lines, the requests that wait would otherwise abort each other's first runs, and none
            // would commit.
            long beginMillis = (node.clock().nanos() - beginSentNanos) / 1_000_000;
            long firstMillis = Math.max(MIN_LOCK_TIMEOUT_MILLIS, LOCK_TIMEOUT_IN_BEGINS * beginMillis);
            // Otherwise a polling reader would abort a slow transaction for ever.
            this.timeoutMillis =
                    (int) Math.min(MAX_LOCK_TIMEOUT_MILLIS, firstMillis << Math.min(pending.restarts(), Byte.SIZE));
        }

        void take() {
            lastObstacle = null;
            boolean addsValue = transaction.addsValue();
            for (int next = 0; next < transaction.actions().size() && areWanted(); next++) {
                int index = next;
                CheckedAction action = transaction.actions().get(index);
                Lock lock = new Lock(
                        run,
                        timeoutMillis,
                        lateMillis,
                        action.condition(),
                        action.write(),
                        addsValue,
                        transaction.reads());
                coordinator.steps.send(
                        action.key(),
                        lock,
                        deadlineNanos,
                        this::areWanted,
                        result -> ended(index, action.key(), result));
            }
        }

        private boolean areWanted() {
            return locks == this && phase == Phase.LOCKING;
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
                lastObstacle = failure.with(ClientTransaction.ACTION, index);
                decide(this, isRefusal(failure) ? RunOutcome.failed(lastObstacle) : RunOutcome.ABORTED);
            } else if (answered) {
                // The client has been told that this attempt writes nothing.
                decide(this, RunOutcome.ABORTED);
            } else if (keys.size() == transaction.actions().size()) {
                decide(this, RunOutcome.committed(List.copyOf(keys.values()), List.copyOf(results.values())));
            }
        }

        /** Whether the action itself is refused, and not only this try. */
        private static boolean isRefusal(Failure failure) {
            return failure.kind() == Failure.Kind.PRECONDITION_FAILED || failure.kind() == Failure.Kind.REQUEST_INVALID;
        }

        /** Returns why the run cannot go on; null if it can. */
        private @Nullable Failure keep(int index, Key key, Locked locked) {
            keys.put(index, new LockedKey(key, locked.version()));
            results.put(index, locked.result());
            if (locked.read() == null || answered) {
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

        boolean areListedIn(TransactionRecord commit) {
            return commit.outcome().unresolved().equals(List.copyOf(keys.values()));
        }

        void letGo() {
            values.clear();
            coordinator.capacity.hold(-heldBytes);
            heldBytes = 0;
        }

        /** Locks that are still under way are dropped when they answer. */
        void drop() {
            dropped = true;
            letGo();
            List<Key> answeredKeys = List.copyOf(toDrop);
            toDrop.clear();
            answeredKeys.forEach(key -> coordinator.steps.release(key, new Resolve(run, 0), result -> {}));
        }
    }
}
