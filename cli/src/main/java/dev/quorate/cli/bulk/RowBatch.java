package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.quorate.cli.connect.Batches;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.cli.connect.Pipelined;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Makes keys of one bucket hold exactly what their rows say. Each attempt reads the keys that are left, and writes with the context of that read. */
final class RowBatch {
    /** The reasons after which a write has certainly not been applied, and may succeed later. */
    private static final Set<String> REFUSALS =
            Set.of("OVERLOADED", "NOT_ENOUGH_REPLICAS_ALIVE", "NODE_DRAINING", "NODE_STARTING", "PRECONDITION_FAILED");

    private final BulkBucket bucket;
    private final ReadOptions readOptions;
    private final Tally tally;
    private final List<KeyState> keys;

    private static final class KeyState {
        final Row row;
        /** Whether a write of an earlier attempt has an unknown outcome. */
        boolean doubtful;
        /** Null until the row is counted. */
        Tally.@Nullable Outcome outcome;

        // Of the present attempt.
        @Nullable
        GetResponse held;

        @Nullable
        Status error;

        int unansweredWrites;

        KeyState(Row row) {
            this.row = row;
        }
    }

    private record KeyWrite(KeyState key, Write write) {}

    /** @param rows of different keys */
    RowBatch(BulkBucket bucket, List<Row> rows, boolean allOwners, Tally tally) {
        this.bucket = bucket;
        this.readOptions = bucket.readOptions(allOwners);
        this.tally = tally;
        keys = rows.stream().map(KeyState::new).toList();
    }

    /** Gives each row that is stored, and whether one of its writes may still appear. */
    void forEachStored(BiConsumer<Row, Boolean> action) {
        keys.stream()
                .filter(key -> key.outcome != null && key.outcome != Tally.Outcome.FAILED)
                .forEach(key -> action.accept(key.row, key.doubtful));
    }

    /** @throws CommandFailure unless all rows are counted; the next attempt continues with the others */
    RowBatch attempt(ClusterConnection cluster) {
        List<KeyState> open = open();
        for (KeyState key : open) {
            key.doubtful |= key.unansweredWrites > 0;
            key.unansweredWrites = 0;
            key.held = null;
            key.error = null;
        }
        List<KeyWrite> writes = new ArrayList<>();
        Batches.of(open, key -> key.row.key().size() + 8).forEach(batch -> read(cluster, batch, writes));
        Batches.of(writes, each -> each.write().getSerializedSize() + 16).forEach(batch -> write(cluster, batch));
        List<KeyState> left = open();
        if (!left.isEmpty()) {
            throw failure(left);
        }
        checkLongestLife(cluster);
        return this;
    }

    private List<KeyState> open() {
        return keys.stream().filter(key -> key.outcome == null).toList();
    }

    private void read(ClusterConnection cluster, List<KeyState> batch, List<KeyWrite> writes) {
        List<GetRequest> reads = batch.stream().map(key -> readOf(key.row)).toList();
        Instant now = Instant.now();
        cluster.call(Effect.READS, stubs -> {
            Pipelined.read(stubs, reads, answer -> {
                KeyState key = batch.get((int) answer.getId());
                if (!answer.hasGet()) {
                    refused(key, answer.getError());
                } else if (key.held == null) {
                    // Without its values: those of a whole batch may not fit into the heap.
                    key.held = answer.getGet().toBuilder().clearSiblings().build();
                    plan(key, answer.getGet(), now, writes);
                }
            });
            return batch;
        });
    }

    private GetRequest readOf(Row row) {
        return GetRequest.newBuilder()
                .setBucket(bucket.name())
                .setKey(row.key())
                .setOptions(readOptions)
                .build();
    }

    private void plan(KeyState key, GetResponse held, Instant now, List<KeyWrite> writes) {
        Map<ByteString, Sibling> wanted = CopyTarget.living(key.row.values(), now);
        // After an unknown outcome, what the read shows may be on one disk only.
        if (!key.doubtful && holdsExactly(held, wanted)) {
            count(key, wanted.isEmpty() ? Tally.Outcome.ABSENT : Tally.Outcome.SAME);
        } else {
            for (Write write : bucket.writes(key.row.key(), wanted, held, now)) {
                writes.add(new KeyWrite(key, write));
                key.unansweredWrites++;
            }
        }
    }

    private boolean holdsExactly(GetResponse held, Map<ByteString, Sibling> wanted) {
        Map<ByteString, Sibling> present = CopyTarget.living(held.getSiblingsList(), Instant.EPOCH);
        // A value that was stored twice is a conflict to its readers, except in a set.
        boolean doubled = held.getSiblingsCount() > present.size() && bucket.type() != TypeName.set;
        return !held.getPartial()
                && !doubled
                && present.size() == wanted.size()
                && present.values().stream().allMatch(value -> {
                    Sibling same = wanted.get(value.getValue());
                    return same != null && Lifetimes.endSeconds(same) == Lifetimes.endSeconds(value);
                });
    }

    private void write(ClusterConnection cluster, List<KeyWrite> batch) {
        // Each answer counts at once, so that a stream that breaks leaves only the others in doubt.
        cluster.call(Effect.WRITES, stubs -> {
            Pipelined.write(stubs, batch.stream().map(KeyWrite::write).toList(), answer -> {
                KeyState key = batch.get((int) answer.getId()).key();
                key.unansweredWrites--;
                if (answer.hasError()) {
                    key.doubtful |= !REFUSALS.contains(
                            NodeError.reason(answer.getError()).orElse(""));
                    refused(key, answer.getError());
                } else if (key.unansweredWrites == 0
                        && key.error == null
                        && key.held != null
                        && !key.held.getPartial()) {
                    count(key, answer.hasDelete() ? Tally.Outcome.ABSENT : Tally.Outcome.WRITTEN);
                }
            });
            return batch;
        });
    }

    private void count(KeyState key, Tally.Outcome outcome) {
        key.outcome = outcome;
        tally.count(outcome);
    }

    private void refused(KeyState key, Status error) {
        key.error = error;
        int code = error.getCode();
        // The key or its value is the cause, so the other rows can still be stored.
        if (key.outcome == null && (code == Code.INVALID_ARGUMENT_VALUE || code == Code.ABORTED_VALUE)) {
            key.outcome = Tally.Outcome.FAILED;
            tally.failed(key.row, NodeError.describe(error));
        }
    }

    private CommandFailure failure(List<KeyState> left) {
        KeyState first = left.get(0);
        Status error = first.error;
        ExitCode exitCode = switch (error == null ? "" : NodeError.reason(error).orElse("")) {
            case "RIGHT_MISSING", "TOKEN_UNKNOWN" -> ExitCode.DENIED;
            case "BUCKET_NOT_FOUND" -> ExitCode.NOT_FOUND;
            case "WRONG_BUCKET_TYPE", "NOT_BUILT" -> ExitCode.PRECONDITION;
            default -> ExitCode.UNAVAILABLE;
        };
        return new CommandFailure(
                exitCode,
                first.row.origin() + ": " + new Key(first.row.key()) + ": "
                        + (error == null ? "the key still holds other values" : NodeError.describe(error))
                        + (exitCode == ExitCode.UNAVAILABLE && bucket.type() == TypeName.counter
                                ? "; counters need all their owners, so that none is counted twice"
                                : ""),
                null);
    }

    /** Nodes cut an exact expiry to the bucket's longest life without an error, and only administrators may ask for that setting. So a read finds out. */
    private void checkLongestLife(ClusterConnection cluster) {
        Row longest = keys.stream()
                .filter(key -> key.outcome == Tally.Outcome.WRITTEN)
                .map(key -> key.row)
                .max(Comparator.comparingLong(row -> endSeconds(row.values())))
                .orElse(null);
        if (longest == null) {
            return;
        }
        long endSeconds = endSeconds(longest.values());
        if (bucket.isLongestSoFar(endSeconds - Instant.now().getEpochSecond())) {
            GetRequest request = readOf(longest);
            List<Sibling> stored =
                    cluster.call(Effect.READS, stubs -> stubs.kv().get(request)).getSiblingsList();
            if (!stored.isEmpty() && endSeconds(stored) < endSeconds - 1) {
                tally.warn(
                        longest.origin(),
                        "values expire earlier than their rows say, because the bucket " + bucket.name()
                                + " has a default TTL or a longest life");
            }
        }
    }

    private static long endSeconds(List<Sibling> values) {
        long latest = 0;
        for (Sibling value : values) {
            latest = Math.max(latest, Lifetimes.endSeconds(value));
        }
        return latest;
    }
}
