package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.MergedValue.Kind;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A type of value whose concurrent changes merge, for {@link QuorateClient#bucket(String, MergedType)}. The SDKs of all languages store it in the same bytes.
 */
public final class MergedType<T> {
    /** The entries that a value has, by name. */
    interface Entries<T> {
        Map<String, String> of(T value, Map<String, String> old, String writer);
    }

    final Kind kind;
    final Function<Map<String, String>, T> view;
    final Entries<T> entries;

    private MergedType(Kind kind, Function<Map<String, String>, T> view, Entries<T> entries) {
        this.kind = kind;
        this.view = view;
        this.entries = entries;
    }

    /**
     * Keeps additions and removals; of concurrent changes of one item, the later one.
     *
     * @deprecated Use {@link Bucket#add} in a bucket of the type set, where no clock decides.
     */
    @Deprecated
    public static MergedType<Set<String>> set() {
        return new MergedType<>(Kind.KIND_SET, entries -> new TreeSet<>(entries.keySet()), (items, old, writer) -> {
            Map<String, String> entries = new TreeMap<>();
            items.forEach(item -> entries.put(item, ""));
            return entries;
        });
    }

    /** Merges name by name; of concurrent changes of one name, it keeps the later one. */
    public static MergedType<Map<String, String>> map() {
        return new MergedType<>(Kind.KIND_MAP, TreeMap::new, (entries, old, writer) -> entries);
    }

    /**
     * Adds up concurrent changes. It stores a sum for each {@linkplain QuorateClient.Builder#writer writer}.
     *
     * @deprecated Use {@link Bucket#increment(String)} in a bucket of the type counter, which does not grow with its clients.
     */
    @Deprecated
    public static MergedType<Long> counter() {
        return new MergedType<>(Kind.KIND_COUNTER, MergedType::total, (value, old, writer) -> {
            Map<String, String> sums = new TreeMap<>(old);
            sums.remove(writer);
            sums.put(writer, Long.toString(Math.subtractExact(value, total(sums))));
            return sums;
        });
    }

    private static long total(Map<String, String> sums) {
        return sums.values().stream().mapToLong(Long::parseLong).reduce(0, Math::addExact);
    }
}
