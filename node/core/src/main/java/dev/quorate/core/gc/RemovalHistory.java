package dev.quorate.core.gc;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.LastRemovals;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.RemovalLog;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tells which records a shard may have lost since its first vote in a collection, by a crash or a removal (rules.md G4, G5). A process that stops in good
 * order loses nothing, and leaves a note of its removals, so the next one can answer for both (G13 to G15). Confined to the event loop.
 */
final class RemovalHistory {
    private static final Bytes KEY = Bytes.utf8("stop-note");

    /** What the process with this boot number had removed when it stopped. */
    private record StopNote(long boot, LastRemovals removals) {
        static StopNote decode(Bytes stored) {
            ByteBuffer in = stored.asReadOnlyBuffer();
            return new StopNote(in.remaining() < Long.BYTES ? 0 : in.getLong(), LastRemovals.decode(in));
        }

        Bytes encodeFor(ShardRange shard) {
            return Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(boot).array())
                    .concat(removals.within(shard).encode());
        }
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final RemovalLog log;
    private final Metrics.Counter outlasting;
    private @Nullable StopNote predecessor;

    RemovalHistory(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.log = local.records().removals();
        this.outlasting = node.metrics()
                .counter(
                        "tombstones_outlasting_restart_total",
                        "Keys and spans that this node vouched for across a restart");
    }

    /** Each new shard gets what the former ones have noted about its range. */
    static void divide(ShardEntries entries) {
        List<StopNote> notes = entries.take(KEY).stream().map(StopNote::decode).toList();
        if (notes.stream().map(StopNote::boot).distinct().count() == 1) {
            StopNote whole = new StopNote(
                    notes.get(0).boot,
                    notes.stream()
                            .map(StopNote::removals)
                            .reduce(LastRemovals::beside)
                            .orElseThrow());
            entries.ranges().forEach(range -> entries.put(range, KEY, whole.encodeFor(range)));
        }
    }

    /** Call before the shard serves. The note is removed, since it must not speak for this process too (rules.md G14). */
    CompletionStage<Void> load() {
        return node.storage().get(Table.META, KEY).thenCompose(stored -> {
            if (stored == null || !isWritable()) {
                return CompletableFuture.completedFuture(null);
            }
            predecessor = StopNote.decode(stored);
            return node.storage().commit(withoutNote()).thenAccept(durable -> {});
        });
    }

    /** The disk is an older copy, so other processes may have run since the note was written (rules.md G15). */
    void distrustNote() {
        predecessor = null;
    }

    /** Call when no record can leave this process any more. The note follows all its writes in the log, so it survives only together with them. */
    void leaveNote() {
        // An erasure under way is logged only at its end.
        boolean complete = local.erasures().spans().isEmpty();
        if (complete && isWritable()) {
            StopNote note = new StopNote(now().boot(), log.lastRemovals());
            node.commitWithoutWaiting(WriteBatch.put(Table.META, KEY, note.encodeFor(local.range())));
            // A purge or a delivery of hints may still be under way, and the note would hide it (rules.md G13).
            log.beforeNextRemoval(() -> node.commitWithoutWaiting(withoutNote()));
        }
    }

    private boolean isWritable() {
        return node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) == null;
    }

    private static WriteBatch withoutNote() {
        return new WriteBatch().andDelete(Table.META, KEY);
    }

    Testimony.Moment now() {
        return new Testimony.Moment(node.self(), local.whole().boots().current(), log.count());
    }

    /** The positions in {@code hashes} of the keys whose records may have been lost since that moment. */
    BitSet lostSince(Testimony.Moment first, List<KeyHash> hashes) {
        // It may have held an old value between the probes, and passed it on (rules.md G5).
        BitSet lost = log.removedSince(countAt(first), hashes);
        for (int i = 0; !isOfThisProcess(first) && i < hashes.size(); i++) {
            int leaf = MerkleTree.leafOf(hashes.get(i));
            if (mayBeLostBeforeStart(first, leaf, leaf)) {
                lost.set(i);
            }
        }
        return lost;
    }

    /** The same for all keys of these leaves, both included. */
    boolean anyLostSince(Testimony.Moment first, int firstLeaf, int lastLeaf) {
        return log.anySince(countAt(first), firstLeaf, lastLeaf)
                || (!isOfThisProcess(first) && mayBeLostBeforeStart(first, firstLeaf, lastLeaf));
    }

    private boolean isOfThisProcess(Testimony.Moment moment) {
        return moment.boot() == local.whole().boots().current();
    }

    private long countAt(Testimony.Moment moment) {
        return isOfThisProcess(moment) ? moment.removals() : 0;
    }

    private boolean mayBeLostBeforeStart(Testimony.Moment first, int firstLeaf, int lastLeaf) {
        StopNote note = predecessor;
        // Without a note of that process, a crash may have undone what the first vote saw (rules.md G4).
        boolean lost = note == null
                || note.boot != first.boot()
                || !isNextStartAfter(note.boot)
                || note.removals.anySince(first.removals(), firstLeaf, lastLeaf);
        if (!lost) {
            outlasting.increment();
        }
        return lost;
    }

    /** The upper half of a boot number counts the starts. A process in between has left no trace if only the tables were restored (rules.md G14). */
    private boolean isNextStartAfter(long boot) {
        return (local.whole().boots().current() >>> Integer.SIZE) == (boot >>> Integer.SIZE) + 1;
    }
}
