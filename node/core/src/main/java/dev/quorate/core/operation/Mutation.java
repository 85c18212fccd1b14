package dev.quorate.core.operation;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A write that changes what a key holds, where a put or delete replaces it. */
public sealed interface Mutation {

    /** The size of what the client has sent. */
    int bytes();

    /** Equal exactly for equal mutations, so a retry can be told from another write with the same request id. */
    Bytes encoded();

    /**
     * Adds to a number; an absent key counts as 0.
     *
     * @param ensuresExpiry whether the write's expiry applies to a number without one, and not only to a new key
     */
    record Increment(long amount, boolean ensuresExpiry) implements Mutation {
        public Increment(long amount) {
            this(amount, false);
        }

        @Override
        public int bytes() {
            return Long.BYTES;
        }

        @Override
        public Bytes encoded() {
            ByteWriter out = new ByteWriter(Long.BYTES + 1);
            out.fixed64(amount);
            if (ensuresExpiry) {
                out.varint(1);
            }
            return out.bytes();
        }
    }

    /**
     * Changes a set. An item may occur twice, and one that is in both lists is added.
     *
     * @param addExpirySeconds empty, or for each item of {@code add} the second since 2020 at which it expires at the latest
     */
    record SetUpdate(List<Bytes> add, List<Bytes> remove, List<Integer> addExpirySeconds) implements Mutation {
        /** Of a set, and of each list. */
        public static final int MAX_ITEMS = 1000;

        /** All added items get the expiry of the write. */
        public SetUpdate(List<Bytes> add, List<Bytes> remove) {
            this(add, remove, List.of());
        }

        /** The added items in ascending order, each with its expiry. An item that occurs twice gets the later one. */
        public SortedMap<Bytes, Integer> expiriesWithin(int expirySecondsOfWrite) {
            SortedMap<Bytes, Integer> expiries = new TreeMap<>();
            for (int i = 0; i < add.size(); i++) {
                int own = addExpirySeconds.isEmpty() ? expirySecondsOfWrite : addExpirySeconds.get(i);
                expiries.merge(add.get(i), Math.min(own, expirySecondsOfWrite), Math::max);
            }
            return expiries;
        }

        @Override
        public int bytes() {
            return Stream.concat(add.stream(), remove.stream())
                    .mapToInt(Bytes::length)
                    .sum();
        }

        public int largestAddedBytes() {
            return add.stream().mapToInt(Bytes::length).max().orElse(0);
        }

        @Override
        public Bytes encoded() {
            ByteWriter out = new ByteWriter(64);
            out.varint(add.size());
            add.forEach(out::sized);
            out.varint(addExpirySeconds.size());
            addExpirySeconds.forEach(out::varint);
            remove.forEach(out::sized);
            return out.bytes();
        }
    }
}
