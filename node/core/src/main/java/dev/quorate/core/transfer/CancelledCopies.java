package dev.quorate.core.transfer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Deletes the copies that a cancelled growth has left in slots which this node still owns for other buckets (rules.md H6). The ring names the last
 * such cancellation, and the shard stores the last one that it has cleaned up after. Confined to the event loop.
 */
final class CancelledCopies {
    private static final Bytes KEY = Bytes.utf8("cancelled-growth-purged");

    private final LocalReplica local;
    private final NodeContext node;
    private final TransferConfig config;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter purged;
    private long purgedEpoch;
    private boolean running;

    CancelledCopies(LocalReplica local, TransferConfig config, BackgroundThrottle throttle, Metrics.Counter purged) {
        this.local = local;
        this.node = local.node();
        this.config = config;
        this.throttle = throttle;
        this.purged = purged;
    }

    /** The new shards are done only if all former ones were. */
    static void divide(ShardEntries entries) {
        List<Bytes> former = entries.take(KEY);
        if (former.size() == entries.formerLoops() && former.stream().distinct().count() == 1) {
            entries.ranges().forEach(range -> entries.put(range, KEY, former.get(0)));
        }
    }

    boolean isIdle() {
        return purgedEpoch == node.ring().state().growth().cancelledInEpoch();
    }

    /** Call several times a second. */
    void look() {
        if (running || isIdle()) {
            return;
        }
        running = true;
        long epoch = node.ring().state().growth().cancelledInEpoch();
        Bytes mark = Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
        Watched.whenComplete(node.storage().get(Table.META, KEY), node.loop(), (stored, failure) -> {
            if (mark.equals(stored)) {
                running = false;
                purgedEpoch = epoch;
            } else {
                purge(mark);
            }
        });
    }

    private void purge(Bytes mark) {
        Purge.ofShard(local, config, throttle, this::isSurplus, purged, purge -> {
                    running = false;
                    if (purge.isComplete()) {
                        // If this is lost, the next start goes through the records once more.
                        node.commitWithoutWaiting(WriteBatch.put(Table.META, KEY, mark));
                    }
                })
                .start();
    }

    private boolean isSurplus(KeyHash hash, Lookup lookup) {
        Ownership ownership = local.ownership();
        return lookup instanceof Lookup.Found found
                && ownership.owns(ownership.slot(hash))
                && local.keyspace().bucketOf(found.record().key()) != null
                && !ownership.writeOwners(found.record().key(), hash).contains(node.self());
    }
}
