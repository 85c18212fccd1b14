package dev.quorate.cli.key;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Divides the keys of one command into several requests. Keys of one request are independent of each other, so the outcome is the same. */
public final class Batches {
    /** The most that a node accepts in one request. */
    private static final int OPERATIONS = 1000;
    /** Half of the largest message that a node accepts by default, which leaves room for the other fields. */
    private static final int BYTES = 2 << 20;

    private Batches() {}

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
