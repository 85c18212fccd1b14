package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists the sort keys of one group and looks up their records, for one request of a query. Confined to the event loop.
 *
 * <p>It takes one call of {@link #lookUp} at a time.
 */
final class GroupReader {
    private final LocalReplica local;
    private final RecordRescue rescue;
    private final Key group;
    private final KeyHash groupHash;
    private int outstanding;

    GroupReader(LocalReplica local, RecordRescue rescue, Key group, KeyHash groupHash) {
        this.local = local;
        this.rescue = rescue;
        this.group = group;
        this.groupHash = groupHash;
    }

    /** Why this replica could miss keys of the group now; null if it has them all (queries.md Q4). */
    PeerReply.@Nullable Refusal refusal(long rowEpoch) {
        Bucket bucket = local.keyspace().bucketOf(group);
        if (bucket == null || !local.node().time().isKnown() || hasLostEntries(bucket)) {
            return PeerReply.Refusal.NOT_READY;
        }
        return ScanPages.refusal(local, group.bucketId(), HashRange.ofGroup(groupHash), rowEpoch);
    }

    /** The keys that they listed may have survived on other nodes (indexes.md IX11). */
    private boolean hasLostEntries(Bucket bucket) {
        return bucket.n() == 1
                && local.keyspace().isIndexEntry(group)
                && local.whole().hasUnrecordedLoss();
    }

    Key keyOf(Bytes sortKey) {
        return new GroupedKey(group, sortKey).whole();
    }

    KeyHash hashOf(Key key) {
        return local.keyspace().hashIn(groupHash, key);
    }

    /** @param onDamage runs instead if the listing could lack a key */
    void list(
            KeyRange sortKeys, boolean reverse, int maxEntries, Consumer<OrderTable.Listing> then, Runnable onDamage) {
        Watched.whenComplete(
                local.records().order().list(groupHash, sortKeys, reverse, maxEntries),
                local.node().loop(),
                (listing, failure) -> {
                    if (listing == null) {
                        onDamage.run();
                    } else {
                        then.accept(listing);
                    }
                });
    }

    /**
     * Reads the records together.
     *
     * @param keys at least one
     * @param onDamage runs instead if a record is damaged, which is neither a value nor an absence. The other owners then replace it
     */
    void lookUp(List<Key> keys, List<KeyHash> hashes, Consumer<Lookup[]> then, Runnable onDamage) {
        Lookup[] lookups = new Lookup[keys.size()];
        outstanding = lookups.length;
        for (int next = 0; next < lookups.length; next++) {
            int index = next;
            local.records().read(keys.get(index), hashes.get(index), lookup -> {
                lookups[index] = lookup;
                if (--outstanding > 0) {
                    return;
                }
                if (rescues(keys, hashes, lookups)) {
                    onDamage.run();
                } else {
                    then.accept(lookups);
                }
            });
        }
    }

    private boolean rescues(List<Key> keys, List<KeyHash> hashes, Lookup[] lookups) {
        boolean damaged = false;
        for (int i = 0; i < lookups.length; i++) {
            if (lookups[i] instanceof Lookup.Damaged) {
                rescue.start(keys.get(i), hashes.get(i));
                damaged = true;
            }
        }
        return damaged;
    }
}
