package dev.quorate.simulation.workload;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a caller expects of a set whose writes follow each other: each item is as the last acknowledged write left it. Only a write whose outcome was
 * reported as unknown may change that, at any later time.
 */
final class ExpectedItems {
    private final SortedSet<Long> present = new TreeSet<>();
    private final SortedSet<Long> perhapsAdded = new TreeSet<>();
    private final SortedSet<Long> perhapsRemoved = new TreeSet<>();

    /** One write. */
    record Change(long added, List<Long> removed) {
        /** Four writes in a row swap two items, so that a late attempt would bring one back or take one away. Then a new pair follows. */
        static Change swap(long number) {
            long added = number / 4 * 2 + number % 2;
            return new Change(added, List.of(added ^ 1));
        }
    }

    void acknowledged(Change change) {
        present.add(change.added());
        change.removed().forEach(present::remove);
    }

    void unknown(Change change) {
        perhapsAdded.add(change.added());
        perhapsRemoved.addAll(change.removed());
    }

    boolean allow(List<Long> shown) {
        return shown.stream().allMatch(item -> present.contains(item) || perhapsAdded.contains(item))
                && present.stream().allMatch(item -> shown.contains(item) || perhapsRemoved.contains(item));
    }
}
