package dev.quorate.benchmarks.wave;

import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.load.Work.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds lost writes. It numbers the writes, keeps the last acknowledged number of each key, and judges strict reads by it. Its {@link #work} reads every
 * write once before it overwrites it, since the next write would hide a loss. Thread-safe.
 */
public final class WriteLedger {
    static final int FEWEST_KEYS = 100;
    static final int MOST_KEYS = 10_000_000;
    /** Stands for no write; numbers begin at 1. */
    static final long NONE = 0;

    private static final int MOST_EXAMPLES = 10;

    /**
     * @param readBack acknowledged writes that a later read has looked for
     * @param lost those of them for which a read found neither the write nor a later one
     * @param lostKeys the numbers of the first few keys with such a write
     */
    public record Tally(long acknowledged, long readBack, long lost, List<Integer> lostKeys) {}

    private final long[] lastAcknowledged;
    // Keys whose last acknowledged write was not read yet, and those where it was missed.
    private final BitSet unread = new BitSet();
    private final BitSet missed = new BitSet();
    private final List<Integer> lostKeys = new ArrayList<>();
    private long writes;
    private long acknowledged;
    private long readBack;
    private long lost;

    public WriteLedger(int keys) {
        lastAcknowledged = new long[keys];
    }

    /**
     * Puts and gets in turn. Puts go round the keys. Gets follow them at a growing distance, in the end a tenth of the keys ahead of the next round: the
     * longer a write was stored, the more hand-overs it has been through. No keys are written beforehand, because that load would make the cluster grow.
     */
    Work work() {
        int keys = lastAcknowledged.length;
        return new Work() {
            private long steps;

            @Override
            public Step next() {
                long put = steps / 2;
                // The first gets find nothing: the first puts need time to be acknowledged.
                long get = Math.max(Math.floorDiv(put - keys / 100, 2), put - keys + keys / 10);
                return steps++ % 2 == 0
                        ? new Step(Operation.PUT, put % keys)
                        : new Step(Operation.GET, Math.floorMod(get, keys));
            }
        };
    }

    /** One get of each key whose last acknowledged write was not read yet. */
    synchronized Work unread() {
        var keys = ((BitSet) unread.clone()).stream().iterator();
        return () -> keys.hasNext() ? new Step(Operation.GET, keys.nextInt()) : null;
    }

    synchronized int unreadCount() {
        return unread.cardinality();
    }

    synchronized long nextWrite() {
        return ++writes;
    }

    synchronized void acknowledged(int key, long write) {
        acknowledged++;
        if (write > lastAcknowledged[key]) {
            lastAcknowledged[key] = write;
            unread.set(key);
            missed.clear(key);
        }
    }

    /** The least that a read must find if it begins now. */
    synchronized long expected(int key) {
        return lastAcknowledged[key];
    }

    /** @param found the highest number among the siblings. It may be that of a write that failed, and was applied all the same */
    synchronized void read(int key, long expected, long found) {
        boolean current = expected == lastAcknowledged[key];
        if (current && unread.get(key)) {
            unread.clear(key);
            readBack++;
        }
        if (found < expected && !(current && missed.get(key))) {
            missed.set(key, current);
            lost++;
            if (lostKeys.size() < MOST_EXAMPLES) {
                lostKeys.add(key);
            }
        }
    }

    synchronized Tally tally() {
        return new Tally(acknowledged, readBack, lost, List.copyOf(lostKeys));
    }
}
