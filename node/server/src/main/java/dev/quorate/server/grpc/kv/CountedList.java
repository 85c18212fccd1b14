package dev.quorate.server.grpc.kv;

import java.util.ArrayList;
import java.util.List;

/**
 * The operations of one message. Those beyond the limit of a message are only counted, for the refusal: an empty one has two bytes on the wire, and
 * many times as much in memory.
 */
final class CountedList<T> {
    private final List<T> kept = new ArrayList<>();
    private final int limit;
    private int count;

    CountedList(int limit) {
        this.limit = limit;
    }

    void add(T operation) {
        if (count++ < limit) {
            kept.add(operation);
        }
    }

    int count() {
        return count;
    }

    /** @param index below the limit */
    T get(int index) {
        return kept.get(index);
    }
}
