package dev.quorate.benchmarks.load;

import java.util.List;
import java.util.function.Consumer;

/**
 * The client of a store in {@code bench ranges}. Its reads block, return keys in the order of the answer, and throw a {@link FailedCall}. A prefix is a
 * partition key with the separator of {@link KeyGroups}.
 */
public interface RangeTarget {
    /** A bucket in Quorate. Prefixes differ between the spaces, so a store without buckets can ignore them. */
    enum Space {
        SORTED,
        SMALL,
        LARGE,
        WATCHED
    }

    /** A running watch. */
    interface Subscription {
        void cancel();
    }

    /** The caller does not close it. */
    Target writer(Space space);

    /** The first keys of a prefix in {@link Space#SORTED}, read with their values. */
    List<String> query(String prefix, int limit, boolean reverse);

    /** The number of keys of a prefix in {@link Space#SORTED}. */
    long count(String prefix);

    /** All keys of {@link Space#SMALL}, which all have this prefix, in any order. */
    List<String> scan(String prefix);

    /** Watches a prefix in {@link Space#WATCHED}, and returns when the watch has begun. Another thread reports each changed key, and the reason of each failure. */
    Subscription watch(String prefix, Consumer<String> changedKeys, Consumer<String> failures);
}
