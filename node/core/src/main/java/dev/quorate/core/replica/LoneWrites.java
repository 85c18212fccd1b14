package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.StoredRecord;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link LoneNote} of one shard. The first write that needs no second node stores it, and later ones cost nothing. It moves on, or is dropped,
 * when anti-entropy has found that the other owners have caught up. Confined to the event loop.
 */
public final class LoneWrites {
    /** While an owner is away, the exchanges with the others begin periods without end. The oldest two are then joined. */
    private static final int MOST_PERIODS = 64;

    private final LocalReplica local;
    private final NodeContext node;
    private final Bytes key;
    // The earliest write of each period that the other owners may lack. A period ends whenever an exchange begins.
    private final NavigableMap<Long, LoneNote> periods = new TreeMap<>();
    private long period = 1;
    private @Nullable LoneNote stored;

    LoneWrites(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.key = ShardEntries.LONE_NOTES.key(local.range().loop());
        node.metrics()
                .gauge(
                        "lone_writes_noted",
                        "1 while this node may have the only copy of writes with W=1",
                        () -> isNoted() ? 1 : 0);
    }

    /** Each new shard gets the earliest note of the former ones. */
    public static void divide(ShardEntries entries) {
        LoneNote.in(entries.take(ShardEntries.LONE_NOTES))
                .ifPresent(note -> entries.ranges()
                        .forEach(
                                range -> entries.put(range, ShardEntries.LONE_NOTES.key(range.loop()), note.encode())));
    }

    CompletionStage<Void> load() {
        return node.storage().get(Table.META, key).thenAccept(bytes -> {
            if (bytes != null) {
                stored = LoneNote.decode(bytes);
                periods.put(period, stored);
            }
        });
    }

    public boolean isNoted() {
        return stored != null;
    }

    /** Whether this node was removed, and has to keep all its records until their rescue. */
    public boolean awaitRescue() {
        return isNoted() && node.ring().state().statusOf(node.self()) == NodeStatus.REMOVED;
    }

    /**
     * Adds the note to a batch, unless the stored one covers this write. The caller commits the batch before it acknowledges the write.
     *
     * @param first the lowest dot of the write
     */
    public void note(Dot first, StoredRecord written, WriteBatch batch) {
        LoneNote write = LoneNote.of(first, written.object(), local.nowSeconds());
        periods.merge(period, write, LoneNote::earlier);
        LoneNote needed = stored == null ? write : stored.earlier(write);
        if (!needed.equals(stored)) {
            stored = needed;
            batch.andPut(Table.META, key, needed.encode());
        }
    }

    /** The present one. An exchange that begins later brings its writes to the peer. */
    public long period() {
        return period;
    }

    /** An exchange begins. Returns the last period whose writes it brings to the peer. */
    public long endPeriod() {
        if (periods.size() >= MOST_PERIODS) {
            LoneNote oldest = periods.pollFirstEntry().getValue();
            periods.merge(periods.firstKey(), oldest, LoneNote::earlier);
        }
        return period++;
    }

    /** All other owners have the writes up to that period. Exchanges leave out what this node holds as a fallback, so its hints must be delivered too. */
    public void caughtUp(long lastPeriod) {
        if (stored == null
                || awaitRescue()
                || !local.records().hints().isEmpty()
                || node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) != null) {
            return;
        }
        periods.headMap(lastPeriod, true).clear();
        LoneNote needed = periods.values().stream().reduce(LoneNote::earlier).orElse(null);
        if (!Objects.equals(needed, stored)) {
            stored = needed;
            node.commitWithoutWaiting(
                    needed == null
                            ? new WriteBatch().andDelete(Table.META, key)
                            : WriteBatch.put(Table.META, key, needed.encode()));
        }
    }
}
