package dev.quorate.sdk;

import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The entries of a {@link Partition} in the order of their sort keys. It is no snapshot. Each iterator and each stream begins anew, and blocks while it reads
 * the next page. After a {@link QuorateException}, continue with {@link PartitionOptions#withAfter}. There is nothing to close.
 */
public final class PartitionQuery<T> implements Iterable<PartitionEntry<T>> {
    private final Supplier<Stream<PartitionEntry<T>>> begin;

    PartitionQuery(Supplier<Stream<PartitionEntry<T>>> begin) {
        this.begin = begin;
    }

    @Override
    public Iterator<PartitionEntry<T>> iterator() {
        return stream().iterator();
    }

    /** Lazy and sequential. */
    public Stream<PartitionEntry<T>> stream() {
        return begin.get();
    }
}
