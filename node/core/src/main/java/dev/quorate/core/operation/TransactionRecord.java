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
 * The value of the register that decides a transaction (transactions.md M1).
 *
 * <pre>varint begin | varint start | varint restarts | 16 bytes of digest | outcome</pre>
 *
 * @param begin the version with which the record last became pending, which names its present run
 * @param startMillis of the request, in Unix time
 * @param restarts how many earlier runs were aborted
 * @param digest of the actions
 */
public record TransactionRecord(long begin, long startMillis, int restarts, KeyHash digest, RunOutcome outcome) {
    private static final int MAX_TEXT_BYTES = 1 << 16;

    /** Stored as the ordinal: only append new ones. */
    public enum RunStatus {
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

    public RunStatus status() {
        return outcome.status;
    }

    public TransactionRecord with(RunOutcome other) {
        return new TransactionRecord(begin, startMillis, restarts, digest, other);
    }

    /** Whether an intent may still depend on this commit, so that the record must not expire (transactions.md M7). */
    public boolean isUnfinished() {
        return !outcome.unresolved.isEmpty();
    }

    /** The version of the intent that this run's commit applies to the key; 0 if none does. */
    public long versionToApply(Intent.Run run, Key key) {
        return outcome.unresolved.stream()
                .filter(locked -> run.begin() == begin && locked.key.equals(key))
                .mapToLong(LockedKey::version)
                .findFirst()
                .orElse(0);
    }

    /** @param key of this record */
    public Intent.Run run(Key key) {
        return new Intent.Run(key, begin, startMillis);
    }

    public Bytes encoded() {
        ByteWriter out = new ByteWriter(64);
        writeTo(out);
        return out.bytes();
    }

    void writeTo(ByteWriter out) {
        out.varint(begin);
        out.varint(startMillis);
        out.varint(restarts);
        out.fixed64(digest.high());
        out.fixed64(digest.low());
        outcome.writeTo(out);
    }

    static TransactionRecord read(ByteReader in) {
        return new TransactionRecord(
                in.between(1, Long.MAX_VALUE, "begin version"),
                in.between(0, Long.MAX_VALUE, "start time"),
                in.intBetween(0, Integer.MAX_VALUE, "restarts"),
                new KeyHash(in.fixed64(), in.fixed64()),
                RunOutcome.read(in));
    }
}
