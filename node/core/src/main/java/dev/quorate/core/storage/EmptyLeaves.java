package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import java.util.ArrayDeque;
import java.util.BitSet;

/**
 * The leaves in which this shard certainly has no record: a scan has found none, and none was stored since (rules.md G12). The counts of the hash tree would
 * not do, because they leave out a record that could not be read when its leaf was computed. Confined to the event loop.
 */
public final class EmptyLeaves {
    static final int MAX_WAITING = 1 << 16;

    /** Only the first record matters, but deletion markers before it count too. */
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(1024, 4096);

    private record Survey(int firstLeaf, int lastLeaf, Runnable done) {}

    private final Storage storage;
    private final EventLoop loop;
    private final Metrics.Counter refused;
    private final BitSet empty = new BitSet();
    private final BitSet storedDuringScan = new BitSet();
    // The first one is under way.
    private final ArrayDeque<Survey> surveys = new ArrayDeque<>();

    EmptyLeaves(Storage storage, EventLoop loop, Metrics metrics) {
        this.storage = storage;
        this.loop = loop;
        this.refused = metrics.counter("span_scans_refused_total", "Scans for empty spans left out: too many wait");
    }

    /** False also if that is unknown. Both leaves are included, and belong to this shard. */
    public boolean areEmpty(int firstLeaf, int lastLeaf) {
        return empty.nextClearBit(firstLeaf) > lastLeaf;
    }

    /** Tries to find out whether these leaves are empty, with at most one scan. That goes on to the next record, so it serves later calls too. */
    public void survey(int firstLeaf, int lastLeaf, Runnable done) {
        if (areEmpty(firstLeaf, lastLeaf)) {
            done.run();
        } else if (surveys.size() == MAX_WAITING) {
            refused.increment();
            done.run();
        } else {
            surveys.add(new Survey(firstLeaf, lastLeaf, done));
            if (surveys.size() == 1) {
                scan();
            }
        }
    }

    void stored(KeyHash hash) {
        int leaf = MerkleTree.leafOf(hash);
        empty.clear(leaf);
        if (!surveys.isEmpty()) {
            storedDuringScan.set(leaf);
        }
    }

    private void scan() {
        Survey survey = surveys.element();
        int from = empty.nextClearBit(survey.firstLeaf);
        if (from > survey.lastLeaf) {
            loop.execute(this::finish);
            return;
        }
        storedDuringScan.clear();
        Storage.KeyRange rest = Storage.KeyRange.ofSlots(from, LeafSums.LEAVES, LeafSums.DEPTH);
        Watched.whenComplete(storage.scan(Table.DATA, rest, PAGE), loop, (page, failure) -> {
            if (page != null) {
                empty.set(from, firstLeafInDoubt(page));
                empty.andNot(storedDuringScan);
            }
            loop.execute(this::finish);
        });
    }

    private static int firstLeafInDoubt(Storage.Page page) {
        Bytes key = page.entries().isEmpty()
                ? page.resumeAfter()
                : page.entries().get(0).key();
        return key == null ? LeafSums.LEAVES : MerkleTree.leafOf(KeyHash.fromBytes(key));
    }

    private void finish() {
        Survey finished = surveys.remove();
        if (!surveys.isEmpty()) {
            scan();
        }
        finished.done.run();
    }
}
