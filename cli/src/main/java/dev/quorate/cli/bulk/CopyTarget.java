package dev.quorate.cli.bulk;

import static dev.quorate.cli.terminal.Lifetimes.endSeconds;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.Status;
import dev.quorate.cli.connect.Batches;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.cli.connect.Pipelined;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes scanned keys into a bucket. It reads each key there first, and writes all its values with the context of that read: so they become
 * siblings of each other under every policy for blind writes, and replace what an interrupted run has left.
 */
public final class CopyTarget {
    /** For keys that fail for a passing reason, such as an overloaded node. */
    private static final int MOST_ROUNDS = 4;

    private static final long FIRST_PAUSE_MILLIS = 100;

    /** A copy's expiry differs from the original's by the difference between the clocks. */
    private static final long SAME_EXPIRY_SECONDS = 60;

    private final ClusterConnection cluster;
    private final Topology topology;
    private final CopyWrites writes;
    private final Others others;
    private final CopyTally tally;

    /** What becomes of a key that holds other values than its original. */
    private enum Others {
        KEEP,
        OVERWRITE,
        /** Also deletes the key if its original has no value, and allows no difference between expiries. */
        MIRROR
    }

    /** One key in one round. */
    private static final class KeyCopy {
        final ScanResponse.Entry entry;
        int unansweredWrites;
        boolean deleted;

        /** The key was taken for absent, without a read. */
        boolean unread;

        /** Null until the key has been read in the target. */
        @Nullable
        GetResponse held;

        @Nullable
        Status error;

        KeyCopy(ScanResponse.Entry entry) {
            this.entry = entry;
        }
    }

    private record ValueCopy(KeyCopy key, MultiWriteRequest.Write write) {}

    public CopyTarget(
            ClusterConnection cluster, Topology topology, CopyWrites writes, boolean overwrite, CopyTally tally) {
        this(cluster, topology, writes, overwrite ? Others.OVERWRITE : Others.KEEP, tally);
    }

    private CopyTarget(
            ClusterConnection cluster, Topology topology, CopyWrites writes, Others others, CopyTally tally) {
        this.cluster = cluster;
        this.topology = topology;
        this.writes = writes;
        this.others = others;
        this.tally = tally;
    }

    /** @throws CommandFailure unless each key is counted in the tally; the page can be stored again */
    public void store(List<ScanResponse.Entry> page) throws InterruptedException {
        List<KeyCopy> left = round(page);
        for (int round = 2; !left.isEmpty(); round++) {
            if (round > MOST_ROUNDS) {
                KeyCopy first = left.get(0);
                throw new CommandFailure(
                        ExitCode.UNAVAILABLE,
                        left.size() + (left.size() == 1 ? " key" : " keys") + " failed " + MOST_ROUNDS
                                + " times in the bucket " + writes.bucket() + "; " + new Key(first.entry.getKey())
                                + ": "
                                + (first.error == null ? "the node sent no answer" : NodeError.describe(first.error)),
                        null);
            }
            Thread.sleep(FIRST_PAUSE_MILLIS << (round - 2));
            left = round(left.stream().map(key -> key.entry).toList());
        }
    }

    /** As {@link #store}, for keys that no earlier attempt has written. Where it can, it tries a conditional put, and reads the key only if that fails. */
    public void storeAbsent(List<ScanResponse.Entry> page) throws InterruptedException {
        List<KeyCopy> keys = page.stream().map(KeyCopy::new).toList();
        for (KeyCopy key : keys) {
            if (writes.canCreate(key.entry.getSiblingsCount())) {
                key.unread = true;
                key.held = GetResponse.getDefaultInstance();
            }
        }
        store(copy(keys).stream().map(key -> key.entry).toList());
    }

    /** As {@link #store}, for changes: each key gets exactly the living values of its entry, and is deleted if there are none. */
    public void apply(List<ScanResponse.Entry> changes) throws InterruptedException {
        if (writes.type() == TypeName.set || writes.type() == TypeName.linearizable) {
            // Only a delete reliably shortens an expiry here. A linearizable put keeps the later of two expiries,
            // and so does an add whose coordinator has missed the earlier add.
            new CopyTarget(cluster, topology, writes, Others.MIRROR, tally.newPart())
                    .store(changes.stream()
                            .map(entry -> entry.toBuilder().clearSiblings().build())
                            .toList());
        }
        new CopyTarget(cluster, topology, writes, Others.MIRROR, tally).store(changes);
    }

    /** @return the keys that another round may copy */
    private List<KeyCopy> round(List<ScanResponse.Entry> entries) {
        return copy(entries.stream().map(KeyCopy::new).toList());
    }

    private List<KeyCopy> copy(List<KeyCopy> keys) {
        Batches.of(
                        keys.stream().filter(key -> !key.unread).toList(),
                        key -> key.entry.getKey().size() + 8)
                .forEach(this::read);
        Instant now = Instant.now();
        List<KeyCopy> open = new ArrayList<>();
        List<ValueCopy> values = new ArrayList<>();
        for (KeyCopy key : keys) {
            if (key.held == null || plan(key, key.held, now, values)) {
                open.add(key);
            }
        }
        Batches.of(values, value -> value.write().getSerializedSize() + 16).forEach(this::write);
        open.removeIf(this::settle);
        return open;
    }

    /** Adds the writes that the key needs; false if it needs none, and has been counted. */
    private boolean plan(KeyCopy key, GetResponse held, Instant now, List<ValueCopy> values) {
        Map<ByteString, Sibling> wanted = living(key.entry.getSiblingsList(), now);
        Map<ByteString, Sibling> present = living(held.getSiblingsList(), now);
        if (wanted.isEmpty() && others == Others.MIRROR) {
            key.deleted = true;
            if (held.getSiblingsCount() > 0) {
                values.add(new ValueCopy(key, writes.deletion(key.entry.getKey(), held)));
                key.unansweredWrites++;
            }
            return true;
        }
        if (wanted.isEmpty()) {
            tally.expired();
            return false;
        }
        if (wanted.keySet().equals(present.keySet()) && (others == Others.KEEP || !expiriesDiffer(wanted, present))) {
            countUnlessPartial(key, tally::same);
            return false;
        }
        if (others == Others.KEEP && !wanted.keySet().containsAll(present.keySet())) {
            tally.different(key.entry.getKey());
            return false;
        }
        if (wanted.size() > 1 && writes.holdsOneValue()) {
            tally.failed(
                    key.entry.getKey(),
                    "it has " + wanted.size() + " values, and a bucket of the type " + writes.type()
                            + " holds one; merge them with 'kvctl key resolve', and copy again");
            return false;
        }
        if (wanted.values().stream().anyMatch(Sibling::hasExpireTime)) {
            requireExpiry(key);
        }
        List<MultiWriteRequest.Write> needed = key.unread
                ? List.of(writes.creation(key.entry.getKey(), key.entry.getSiblings(0), now))
                : writes.of(key.entry.getKey(), wanted, held, now);
        for (MultiWriteRequest.Write write : needed) {
            values.add(new ValueCopy(key, write));
            key.unansweredWrites++;
        }
        return true;
    }

    /** Nodes of earlier releases would keep the value for ever. */
    private void requireExpiry(KeyCopy key) {
        if (!Levels.allowLifecycle(topology)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    new Key(key.entry.getKey()) + " expires, which needs level 3 in the target cluster; the copy"
                            + " stopped before this key [NOT_BUILT]",
                    "run 'kvctl cluster upgrade' in the target cluster");
        }
    }

    /** By their bytes; of equal values, the one that lives longest. */
    public static Map<ByteString, Sibling> living(List<Sibling> siblings, Instant now) {
        Map<ByteString, Sibling> living = new LinkedHashMap<>();
        for (Sibling sibling : siblings) {
            if (sibling.hasValue() && endSeconds(sibling) > now.getEpochSecond()) {
                living.merge(
                        sibling.getValue(),
                        sibling,
                        (one, other) -> endSeconds(one) >= endSeconds(other) ? one : other);
            }
        }
        return living;
    }

    /** For example after a touch of the original. */
    private boolean expiriesDiffer(Map<ByteString, Sibling> wanted, Map<ByteString, Sibling> present) {
        return wanted.values().stream().anyMatch(original -> {
            Sibling copy = present.getOrDefault(original.getValue(), original);
            return Math.abs(endSeconds(original) - endSeconds(copy))
                    > (others == Others.MIRROR ? 0 : SAME_EXPIRY_SECONDS);
        });
    }

    /** Counts the key, unless another round may change its outcome. */
    private boolean settle(KeyCopy key) {
        Status error = key.error;
        if (error == null && key.held != null && key.unansweredWrites == 0) {
            countUnlessPartial(key, key.deleted ? tally::deleted : tally::copied);
            return true;
        }
        // The key or its value is the cause, for example its size: the other keys can still be copied.
        if (error != null
                && !key.unread
                && (error.getCode() == Code.INVALID_ARGUMENT_VALUE || error.getCode() == Code.ABORTED_VALUE)) {
            tally.failed(key.entry.getKey(), NodeError.describe(error));
            return true;
        }
        return false;
    }

    private void countUnlessPartial(KeyCopy key, Runnable count) {
        if (key.entry.getPartial()) {
            tally.failed(
                    key.entry.getKey(),
                    "only the concurrent values that fit into one answer were copied; merge them with 'kvctl key"
                            + " resolve', and copy again with --overwrite");
        } else {
            count.run();
        }
    }

    private void read(List<KeyCopy> batch) {
        GetRequest.Builder get =
                GetRequest.newBuilder().setBucket(writes.bucket()).setOptions(writes.readOptions());
        List<GetRequest> reads = batch.stream()
                .map(key -> get.setKey(key.entry.getKey()).build())
                .toList();
        List<Outcome> outcomes = cluster.call(Effect.READS, stubs -> {
            // Drained inside the call, so that a stream that breaks half-way counts as this call's failure.
            List<Outcome> all = new ArrayList<>();
            Pipelined.read(stubs, reads, all::add);
            return all;
        });
        for (Outcome outcome : outcomes) {
            KeyCopy key = batch.get((int) outcome.getId());
            if (outcome.hasGet()) {
                key.held = outcome.getGet();
            } else {
                key.error = outcome.getError();
            }
        }
    }

    private void write(List<ValueCopy> batch) {
        List<Outcome> outcomes;
        try {
            outcomes = cluster.call(Effect.WRITES, stubs -> {
                List<Outcome> all = new ArrayList<>();
                Pipelined.write(stubs, batch.stream().map(ValueCopy::write).toList(), all::add);
                return all;
            });
        } catch (CommandFailure failure) {
            // Without the usual advice to read the keys before another write: the next run does that.
            throw new CommandFailure(failure.exitCode(), failure.text(), null, failure);
        }
        for (Outcome outcome : outcomes) {
            KeyCopy key = batch.get((int) outcome.getId()).key();
            key.unansweredWrites--;
            if (outcome.hasError()) {
                key.error = outcome.getError();
            }
        }
    }
}
