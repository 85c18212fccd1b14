package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.linearizable.IntentWaits;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionRecord;
import dev.quorate.core.operation.TransactionRecord.LockedKey;
import dev.quorate.core.operation.TransactionRecord.RecordedRun;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Recorded;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.TaskWindow;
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
    // Locked keys and records. Only used for look-ups: its order is never visible.
    private final Set<Key> sweeping = new HashSet<>();

    Settlement(LocalReplica local, StepSender steps) {
        this.local = local;
        this.steps = steps;
        this.swept = local.node()
                .metrics()
                .counter("transactions_swept_total", "Locks and commits that their coordinator had left unfinished");
    }

    /** Aborts the run unless it is decided, and resolves this key as the record says (transactions.md M5). See {@link IntentWaits.Settler}. */
    void settle(Key key, Intent.Run run, boolean abandoned, Consumer<Boolean> done) {
        abort(run, done, decided -> {
            long version = decided == null ? 0 : decided.versionToApply(run, key);
            steps.release(key, new Resolve(run, version), result -> done.accept(result instanceof Result.Answered));
            if (abandoned && decided != null && version != 0 && beginsSweep(run.record())) {
                complete(run.record(), decided, resolved -> sweeping.remove(run.record()));
            }
        });
    }

    /** @param then receives the run that has committed or failed; null if the record has none */
    private void abort(Intent.Run run, Consumer<Boolean> ifUnanswered, Consumer<@Nullable RecordedRun> then) {
        steps.release(run.record(), Decide.abort(run), result -> {
            if (result instanceof Result.Answered<StepAnswer> answered) {
                TransactionRecord record = ((Recorded) answered.answer()).record();
                then.accept(record == null ? null : record.finalRun());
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
    void complete(Key record, RecordedRun decided, Consumer<Boolean> resolved) {
        if (decided.isUnfinished()) {
            new Completion(decided.name(record), decided.outcome().unresolved(), resolved).start();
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
            TaskWindow window = StepSender.newWindow();
            keys.forEach(
                    locked -> steps.release(window, locked.key(), new Resolve(run, locked.version()), this::ended));
        }

        private void ended(Result<StepAnswer> result) {
            allAnswered &= result instanceof Result.Answered;
            if (--awaited > 0) {
                return;
            }
            if (allAnswered) {
                steps.release(run.record(), new Finish(run.number(), run.isNamed()), finished -> {});
            }
            resolved.accept(allAnswered);
        }
    }

    /** For a locked key or an unfinished commit on this node's disk. Returns false if its transaction has started since that second. */
    boolean sweeps(StoredRecord stored, int ripeSeconds) {
        Key key = stored.key();
        RegisterState state = RegisterState.of(stored.object());
        Intent intent = state.intent();
        Intent.Age age = intent != null ? intent.age() : ageOfCommit(key, state);
        if (ExpiryTimes.secondsOf(age.startMillis()) > ripeSeconds) {
            return false;
        }
        if (beginsSweep(key)) {
            Consumer<Boolean> ended = free -> sweeping.remove(key);
            // The walk is within an update of this key.
            local.node().loop().execute(() -> {
                if (intent != null) {
                    settle(key, age.run(), false, ended);
                } else {
                    finish(age.run(), ended);
                }
            });
        }
        return true;
    }

    private static Intent.Age ageOfCommit(Key record, RegisterState state) {
        RecordedRun commit = Objects.requireNonNull(
                Objects.requireNonNull(TransactionRecord.in(state)).run());
        return new Intent.Age(commit.startMillis(), commit.name(record));
    }

    private boolean beginsSweep(Key key) {
        boolean begins = sweeping.size() < MAX_SWEPT && sweeping.add(key);
        swept.add(begins ? 1 : 0);
        return begins;
    }

    /** The stored commit may never have been chosen, so the record is asked first. */
    private void finish(Intent.Run run, Consumer<Boolean> ended) {
        abort(run, ended, decided -> {
            if (decided == null) {
                ended.accept(true);
            } else {
                complete(run.record(), decided, ended);
            }
        });
    }
}
