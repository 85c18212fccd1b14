package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The latest keys whose records this shard gave away or lost, numbered. Two equal looks at a key prove that it held nothing else in between only if the
 * key is not among them (rules.md G5). Confined to the event loop.
 */
public final class RemovalLog {
    /** About 3 MB. */
    private static final int KEPT = 100_000;

    private final ArrayDeque<KeyHash> latest = new ArrayDeque<>();
    private long count;

    void add(KeyHash hash) {
        if (latest.size() == KEPT) {
            latest.removeLast();
        }
        latest.addFirst(hash);
        count++;
    }

    /** Removals since the process began. */
    public long count() {
        return count;
    }

    /** The positions in {@code hashes} of those that may have been removed since {@link #count} was that number: all, if the log is too short to tell. */
    public BitSet removedSince(long formerCount, List<KeyHash> hashes) {
        BitSet removed = new BitSet();
        long since = count - formerCount;
        if (since > latest.size()) {
            removed.set(0, hashes.size());
        } else if (since > 0) {
            Set<KeyHash> asked = new TreeSet<>(hashes);
            Set<KeyHash> found =
                    latest.stream().limit(since).filter(asked::contains).collect(Collectors.toCollection(TreeSet::new));
            for (int i = 0; i < hashes.size(); i++) {
                removed.set(i, found.contains(hashes.get(i)));
            }
        }
        return removed;
    }
}
