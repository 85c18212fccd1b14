package dev.quorate.sdk;

import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys that an {@link Index} finds, in the order of their sort fields. It is no snapshot. Each iterator and each stream begins anew, and blocks while it
 * reads the next page. After a {@link QuorateException}, continue with {@link IndexOptions#withAfter(ScanEntry)}. There is nothing to close.
 */
public final class IndexQuery<T> implements Iterable<ScanEntry<T>> {
    private final Supplier<Query<T>> begin;

    IndexQuery(Supplier<Query<T>> begin) {
        this.begin = begin;
    }

    @Override
    public Iterator<ScanEntry<T>> iterator() {
        return begin.get().iterator();
    }

    /** Begins anew, for {@link Query#nextPageAsync}. */
    public Query<T> cursor() {
        return begin.get();
    }

    /** Lazy and sequential. */
    public Stream<ScanEntry<T>> stream() {
        return begin.get().stream();
    }
}
