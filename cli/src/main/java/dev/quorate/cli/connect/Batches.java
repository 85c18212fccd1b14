package dev.quorate.cli.connect;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Divides the keys of one command into several requests. Keys of one request are independent of each other, so the outcome is the same. */
public final class Batches {
    /** The most that a node accepts in one request. */
    private static final int OPERATIONS = 1000;
    /** Half of the largest message that a node accepts by default, which leaves room for the other fields. */
    private static final int BYTES = 2 << 20;

    private Batches() {}

    /** Also begins a new batch where a key repeats: writes of one request take effect in any order, and the later one is to win. */
    public static <T> List<List<T>> withDistinctKeys(List<T> items, Function<T, ?> key, ToIntFunction<T> size) {
        List<List<T>> batches = new ArrayList<>();
        Set<Object> keys = new HashSet<>();
        int start = 0;
        for (int i = 0; i < items.size(); i++) {
            Object next = key.apply(items.get(i));
            if (keys.contains(next)) {
                batches.addAll(of(items.subList(start, i), size));
                start = i;
                keys.clear();
            }
            keys.add(next);
        }
        batches.addAll(of(items.subList(start, items.size()), size));
        return batches;
    }

    /** Keeps the order. An item that exceeds the limit gets a batch of its own. */
    public static <T> List<List<T>> of(List<T> items, ToIntFunction<T> size) {
        List<List<T>> batches = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            long more = size.applyAsInt(items.get(i));
            if (i > start && (i - start == OPERATIONS || bytes + more > BYTES)) {
                batches.add(items.subList(start, i));
                start = i;
                bytes = 0;
            }
            bytes += more;
        }
        if (start < items.size()) {
            batches.add(items.subList(start, items.size()));
        }
        return batches;
    }
}
