package dev.quorate.core.coordination.transaction;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RunOutcome;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Recorded;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ends intents and finishes commits, for a coordinator, for a request that waits, and for the sweep. Any node may do that at any time. Confined to the event loop. */
final class Settlement {
    /** Of one shard at a time. The next walk meets the others again. */
    private static final int MAX_SWEPT = 1024;

    private final LocalReplica local;
    private final StepSender steps;
    private final Metrics.Counter swept;

    // Only used for look-ups: its order is never visible.
    private final Set<Key> sweeping = new HashSet<>();

    Settlement(LocalReplica local, StepSender steps) {
        this.local = local;
        this.steps = steps;
        this.swept = local.node()
                .metrics()
                .counter("transactions_swept_total", "Locks and commits that their coordinator had left unfinished");
    }

    /** Aborts the run unless it is decided, and resolves this one key as the record says (transactions.md M5). */
    void settle(Key key, Intent.Run run, Consumer<Boolean> done) {
        abort(run, done, record -> {
            long version = record == null ? 0 : record.versionToApply(run, key);
            steps.release(key, new Resolve(run, version), result -> done.accept(result instanceof Result.Answered));
        });
    }

    /** @param then receives what the record holds afterwards; null if it is absent */
    private void abort(Intent.Run run, Consumer<Boolean> ifUnanswered, Consumer<@Nullable TransactionRecord> then) {
        steps.release(run.record(), new Decide(run.begin(), RunOutcome.ABORTED), result -> {
            if (result instanceof Result.Answered<StepAnswer> answered) {
                then.accept(((Recorded) answered.answer()).record());
            } else {
                ifUnanswered.accept(false);
            }
        });
    }

    /**
     * Resolves all keys of a commit, and then lets its record expire (transactions.md M7).
     *
     * @param resolved learns whether all keys have answered
     */
    void complete(Key recordKey, TransactionRecord record, Consumer<Boolean> resolved) {
        if (record.isUnfinished()) {
            new Completion(record.run(recordKey), record.outcome().unresolved(), resolved).start();
        } else {
            resolved.accept(true);
        }
    }

    private final class Completion {
        private final Intent.Run run;
        private final List<LockedKey> keys;
        private final Consumer<Boolean> resolved;
        private int awaited;
        private boolean allAnswered = true;

        Completion(Intent.Run run, List<LockedKey> keys, Consumer<Boolean> resolved) {
            this.run = run;
            this.keys = keys;
            this.resolved = resolved;
            this.awaited = keys.size();
        }

        void start() {
            keys.forEach(locked -> steps.release(locked.key(), new Resolve(run, locked.version()), this::ended));
        }

        private void ended(Result<StepAnswer> result) {
            allAnswered &= result instanceof Result.Answered;
            if (--awaited > 0) {
                return;
            }
            resolved.accept(allAnswered);
            if (allAnswered) {
                steps.release(run.record(), new Finish(run.begin()), finished -> {});
            }
        }
    }

    /** For a locked key or an unfinished commit on this node's disk. Returns false if its transaction has started since that second. */
    boolean sweeps(StoredRecord stored, int ripeSeconds) {
        Key key = stored.key();
        RegisterState state = RegisterState.of(stored.object());
        Intent intent = state.intent();
        Intent.Run run = intent != null
                ? intent.run()
                : Objects.requireNonNull(TransactionRecord.in(state)).run(key);
        if (ExpiryTimes.secondsOf(run.startMillis()) > ripeSeconds) {
            return false;
        }
        if (sweeping.size() < MAX_SWEPT && sweeping.add(key)) {
            swept.increment();
            Consumer<Boolean> ended = free -> sweeping.remove(key);
            // The walk is within an update of this key.
            local.node().loop().execute(() -> {
                if (intent != null) {
                    settle(key, run, ended);
                } else {
                    finish(run, ended);
                }
            });
        }
        return true;
    }

    /** The stored commit may never have been chosen, so the record is asked first. */
    private void finish(Intent.Run run, Consumer<Boolean> ended) {
        abort(run, ended, record -> {
            if (record == null) {
                ended.accept(true);
            } else {
                complete(run.record(), record, ended);
            }
        });
    }
}
