package dev.quorate.core.operation;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of the register that decides a transaction (transactions.md M4).
 *
 * <pre>
 * record       u8 0 | varint closed | u8 0 without a run, 1 before a begun one, 2 before a named one | run
 * of level 11  run
 * run          varint number | varint start | varint restarts | 16 bytes of digest | outcome
 * </pre>
 *
 * @param closed no run up to this number will get an outcome any more; 0 in a record of level 11 (M13)
 * @param run the one that has committed or failed; null if none has, or its outcome has expired. A record of level 11 always has its latest run
 */
public record TransactionRecord(long closed, @Nullable RecordedRun run) {
    private static final int MAX_TEXT_BYTES = 1 << 16;
    private static final int NO_RUN = 0;
    private static final int BEGUN_RUN = 1;
    private static final int NAMED_RUN = 2;

    /** Stored as the ordinal: only append new ones. */
    public enum RunStatus {
        /** Only at level 11. */
        PENDING,
        /** This run will never commit. The request may begin another one. */
        ABORTED,
        /** An action was refused, so no run of the request will commit. */
        FAILED,
        COMMITTED
    }

    /** A key of a commit, with the version of the intent that it applies. */
    public record LockedKey(Key key, long version) {}

    /**
     * What has become of a run.
     *
     * @param unresolved of a commit, until all its keys have answered {@link TransactionStep.Resolve}
     * @param results of a commit
     * @param failure null unless it has failed
     */
    public record RunOutcome(
            RunStatus status,
            List<LockedKey> unresolved,
            List<ActionResult> results,
            @Nullable Failure failure) {
        public static final RunOutcome PENDING = new RunOutcome(RunStatus.PENDING, List.of(), List.of(), null);
        public static final RunOutcome ABORTED = new RunOutcome(RunStatus.ABORTED, List.of(), List.of(), null);

        public static RunOutcome failed(Failure failure) {
            return new RunOutcome(RunStatus.FAILED, List.of(), List.of(), failure);
        }

        public static RunOutcome committed(List<LockedKey> unresolved, List<ActionResult> results) {
            return new RunOutcome(RunStatus.COMMITTED, unresolved, results, null);
        }

        void writeTo(ByteWriter out) {
            out.varint(status.ordinal());
            if (failure != null) {
                out.text(failure.kind().name());
                out.varint(failure.details().size());
                failure.details().forEach((name, value) -> {
                    out.text(name);
                    out.text(value);
                });
            } else if (status == RunStatus.COMMITTED) {
                out.varint(unresolved.size());
                for (LockedKey locked : unresolved) {
                    StepCodec.write(out, locked.key);
                    out.varint(locked.version);
                }
                out.varint(results.size());
                results.forEach(result -> StepCodec.write(out, result));
            }
        }

        static RunOutcome read(ByteReader in) {
            return switch (RunStatus.values()[in.intBetween(0, RunStatus.values().length - 1, "status")]) {
                case PENDING -> PENDING;
                case ABORTED -> ABORTED;
                case FAILED -> failed(readFailure(in));
                case COMMITTED -> {
                    List<LockedKey> keys = new ArrayList<>();
                    for (int left = in.count(ClientTransaction.MAX_ACTIONS, "keys"); left > 0; left--) {
                        keys.add(new LockedKey(StepCodec.key(in), in.between(1, Long.MAX_VALUE, "version")));
                    }
                    List<ActionResult> results = new ArrayList<>();
                    for (int left = in.count(ClientTransaction.MAX_ACTIONS, "results"); left > 0; left--) {
                        results.add(StepCodec.result(in));
                    }
                    yield committed(keys, results);
                }
            };
        }

        private static Failure readFailure(ByteReader in) {
            Failure.Kind kind = Failure.Kind.valueOf(in.text(MAX_TEXT_BYTES, "reason"));
            SortedMap<String, String> details = new TreeMap<>();
            for (int left = in.count(Integer.MAX_VALUE, "details"); left > 0; left--) {
                details.put(in.text(MAX_TEXT_BYTES, "detail"), in.text(MAX_TEXT_BYTES, "detail"));
            }
            return new Failure(kind, details);
        }
    }

    /**
     * @param startMillis from which the life of the outcome counts, in Unix time
     * @param restarts how many earlier runs were aborted; only nodes of level 11 read it
     * @param digest of the actions
     */
    public record RecordedRun(
            long number, boolean named, long startMillis, int restarts, KeyHash digest, RunOutcome outcome) {
        public RecordedRun with(RunOutcome other) {
            return new RecordedRun(number, named, startMillis, restarts, digest, other);
        }

        /** @param record the key of its record */
        public Intent.Run name(Key record) {
            return named ? Intent.Run.named(record, number, digest) : Intent.Run.begun(record, number, startMillis);
        }

        /** Whether every attempt of the request gets this outcome. */
        public boolean isFinal() {
            return outcome.status == RunStatus.COMMITTED || outcome.status == RunStatus.FAILED;
        }

        /** Whether an intent may still depend on this commit, so that the record must not expire (transactions.md M7). */
        public boolean isUnfinished() {
            return !outcome.unresolved.isEmpty();
        }

        /** The version of the intent that this run's commit applies to the key; 0 if none does. */
        public long versionToApply(Intent.Run of, Key key) {
            return outcome.unresolved.stream()
                    .filter(locked -> locked.key.equals(key) && of.equals(name(of.record())))
                    .mapToLong(LockedKey::version)
                    .findFirst()
                    .orElse(0);
        }

        private void writeTo(ByteWriter out) {
            out.varint(number);
            out.varint(startMillis);
            out.varint(restarts);
            StepCodec.write(out, digest);
            outcome.writeTo(out);
        }

        private static RecordedRun read(ByteReader in, long number, boolean named) {
            return new RecordedRun(
                    number,
                    named,
                    in.between(0, Long.MAX_VALUE, "start time"),
                    in.intBetween(0, Integer.MAX_VALUE, "restarts"),
                    StepCodec.digest(in),
                    RunOutcome.read(in));
        }
    }

    /** Null if the register is absent. */
    public static @Nullable TransactionRecord in(RegisterState state) {
        if (!state.isPresent()) {
            return null;
        }
        ByteReader in = new ByteReader(state.value());
        TransactionRecord record = read(in);
        in.end();
        return record;
    }

    /** Whether only {@link TransactionStep.Begin} has opened its runs, and no named run has met it. */
    public boolean isOfLevel11() {
        return closed == 0;
    }

    /** The run that has committed or failed; null if there is none. */
    public @Nullable RecordedRun finalRun() {
        return run != null && run.isFinal() ? run : null;
    }

    public Bytes encoded() {
        ByteWriter out = new ByteWriter(64);
        writeTo(out);
        return out.bytes();
    }

    void writeTo(ByteWriter out) {
        if (!isOfLevel11()) {
            out.varint(0);
            out.varint(closed);
            out.varint(run == null ? NO_RUN : run.named ? NAMED_RUN : BEGUN_RUN);
        }
        if (run != null) {
            run.writeTo(out);
        }
    }

    static TransactionRecord read(ByteReader in) {
        long begin = in.between(0, Long.MAX_VALUE, "begin version");
        if (begin != 0) {
            return new TransactionRecord(0, RecordedRun.read(in, begin, false));
        }
        long closed = StepCodec.runNumber(in);
        int form = in.intBetween(NO_RUN, NAMED_RUN, "kind of a run");
        return new TransactionRecord(
                closed, form == NO_RUN ? null : RecordedRun.read(in, StepCodec.runNumber(in), form == NAMED_RUN));
    }
}
