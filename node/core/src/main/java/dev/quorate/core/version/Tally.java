package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A set of increments, as shares and as sums of folded shares. Immutable, and equal tallies have equal bytes. Totals wrap around, so the difference
 * of two tallies is exact whenever it fits 64 bits. A cluster is named here by its share group (rules.md N7).
 *
 * <pre>
 * varint shares { varint cluster, node, boot, sequence, count, zigzag total, epoch, expiry or 0 }
 * varint sums   { varint cluster, cut, count, zigzag total }
 * </pre>
 *
 * @param shares ascending by name
 * @param sums ascending by cluster
 */
public record Tally(List<Share> shares, List<Sum> sums) {
    public static final Tally EMPTY = new Tally(List.of(), List.of());

    private static final Comparator<Share> BY_NAME = Comparator.comparing(Share::name);
    private static final Comparator<Sum> BY_CLUSTER = Comparator.comparingInt(Sum::cluster);
    // The first field decides. The others make replicas agree even after a running node was copied.
    private static final BinaryOperator<Share> LONGER = BinaryOperator.maxBy(Comparator.comparingLong(Share::count)
            .thenComparingLong(Share::total)
            .thenComparingLong(Share::epoch)
            .thenComparingInt(Share::expirySeconds));
    private static final BinaryOperator<Sum> LATER = BinaryOperator.maxBy(
            Comparator.comparingLong(Sum::cut).thenComparingLong(Sum::count).thenComparingLong(Sum::total));

    /**
     * The increments that one coordinator made while it held the record without interruption.
     *
     * @param epoch the packed version of the coordinator's ring at the last increment
     */
    public record Share(Dot name, long count, long total, long epoch, int expirySeconds) {
        public boolean expires() {
            return expirySeconds != Sibling.NO_EXPIRY;
        }

        Share withExpiry(int seconds) {
            return new Share(name, count, total, epoch, seconds);
        }

        int cluster() {
            return name.actor().cluster();
        }
    }

    /** The shares of one cluster that were below the cut, added up. */
    public record Sum(int cluster, long cut, long count, long total) {}

    /** Selects the shares of one cluster that last changed before an epoch, and do not expire. */
    public record Cut(int cluster, long epoch) {
        public boolean covers(Share share) {
            return share.cluster() == cluster && share.epoch() < epoch && !share.expires();
        }
    }

    long total() {
        long total = 0;
        for (Share share : shares) {
            total += share.total();
        }
        for (Sum sum : sums) {
            total += sum.total();
        }
        return total;
    }

    /** The number of increments that never expire. */
    long lastingCount() {
        long count = 0;
        for (Share share : shares) {
            count += share.expires() ? 0 : share.count();
        }
        for (Sum sum : sums) {
            count += sum.count();
        }
        return count;
    }

    @Nullable
    Share share(Dot name) {
        int index = Collections.binarySearch(shares, new Share(name, 0, 0, 0, 0), BY_NAME);
        return index < 0 ? null : shares.get(index);
    }

    /** The cut of that cluster's sum, with the epoch 0 if it has none. */
    Cut cutOf(int cluster) {
        for (Sum sum : sums) {
            if (sum.cluster() == cluster) {
                return new Cut(cluster, sum.cut());
            }
        }
        return new Cut(cluster, 0);
    }

    Tally with(Share share) {
        return union(new Tally(List.of(share), List.of()));
    }

    /** Keeps the later copy of each share and each sum, including shares that a sum contains. */
    Tally union(Tally other) {
        return new Tally(united(shares, other.shares, BY_NAME, LONGER), united(sums, other.sums, BY_CLUSTER, LATER));
    }

    /** Returns this instance if no share matches. */
    Tally without(Predicate<Share> dropped) {
        for (Share share : shares) {
            if (dropped.test(share)) {
                return new Tally(shares.stream().filter(dropped.negate()).toList(), sums);
            }
        }
        return this;
    }

    /** Without the shares that a sum contains. */
    Tally withoutFolded() {
        return sums.isEmpty() ? this : without(share -> cutOf(share.cluster()).covers(share));
    }

    boolean isEmpty() {
        return shares.isEmpty() && sums.isEmpty();
    }

    /** Without the shares and sums whose increments the other tally has all. */
    Tally beyond(Tally other) {
        return new Tally(
                shares.stream().filter(share -> !other.contains(share)).toList(),
                sums.stream()
                        .filter(sum -> other.cutOf(sum.cluster()).epoch() < sum.cut())
                        .toList());
    }

    /** Whether this tally has all increments of that copy of a share, in a copy of its own or in a sum. */
    boolean contains(Share share) {
        Share own = share(share.name());
        return (own != null && own.count() >= share.count())
                || cutOf(share.cluster()).covers(share);
    }

    boolean hasSharesOf(Tally other) {
        return other.shares.stream().allMatch(new Tally(shares, List.of())::contains);
    }

    /** The sum of the cut's cluster, and its shares below the cut. */
    Tally below(Cut cut) {
        return new Tally(
                shares.stream().filter(cut::covers).toList(),
                sums.stream().filter(sum -> sum.cluster() == cut.cluster()).toList());
    }

    Tally folded(Cut cut) {
        Tally old = below(cut);
        Sum sum = new Sum(cut.cluster(), cut.epoch(), old.lastingCount(), old.total());
        return without(cut::covers).union(new Tally(List.of(), List.of(sum)));
    }

    private static <T> List<T> united(List<T> left, List<T> right, Comparator<T> order, BinaryOperator<T> choice) {
        if (left.isEmpty() || right.isEmpty()) {
            return left.isEmpty() ? right : left;
        }
        List<T> all = new ArrayList<>(Math.max(left.size(), right.size()) + 1);
        int i = 0;
        int j = 0;
        while (i < left.size() || j < right.size()) {
            int side = i == left.size() ? 1 : j == right.size() ? -1 : order.compare(left.get(i), right.get(j));
            if (side == 0) {
                all.add(choice.apply(left.get(i++), right.get(j++)));
            } else {
                all.add(side < 0 ? left.get(i++) : right.get(j++));
            }
        }
        return all;
    }

    void writeTo(ByteWriter out) {
        out.varint(shares.size());
        for (Share share : shares) {
            writeDot(out, share.name());
            out.varint(share.count());
            out.varint(zigzag(share.total()));
            out.varint(share.epoch());
            out.varint(share.expires() ? share.expirySeconds() : 0);
        }
        out.varint(sums.size());
        for (Sum sum : sums) {
            out.varint(sum.cluster());
            out.varint(sum.cut());
            out.varint(sum.count());
            out.varint(zigzag(sum.total()));
        }
    }

    static void writeDot(ByteWriter out, Dot dot) {
        out.varint(dot.actor().cluster());
        out.varint(dot.actor().node());
        out.varint(dot.actor().boot());
        out.varint(dot.sequence());
    }

    static Tally read(StrictReader reader) {
        return new Tally(ascending(reader, Tally::readShare, BY_NAME), ascending(reader, Tally::readSum, BY_CLUSTER));
    }

    private static <T> List<T> ascending(StrictReader reader, Function<StrictReader, T> element, Comparator<T> order) {
        int size = (int) reader.varintBetween(0, reader.remaining(), "number of shares or sums");
        List<T> all = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            all.add(element.apply(reader));
            if (i > 0 && order.compare(all.get(i - 1), all.get(i)) >= 0) {
                throw reader.malformed("shares or sums out of order");
            }
        }
        return all;
    }

    static Dot readDot(StrictReader reader) {
        Actor actor = new Actor(
                (int) reader.varintBetween(0, Integer.MAX_VALUE, "cluster number"),
                (int) reader.varintBetween(1, Integer.MAX_VALUE, "node number"),
                reader.varint());
        return new Dot(actor, reader.varintBetween(1, Long.MAX_VALUE, "sequence"));
    }

    static int readExpiry(StrictReader reader) {
        int expiry = (int) reader.varintBetween(0, Sibling.NO_EXPIRY - 1, "expiry");
        return expiry == 0 ? Sibling.NO_EXPIRY : expiry;
    }

    private static Share readShare(StrictReader reader) {
        Dot name = readDot(reader);
        long count = reader.varintBetween(1, Long.MAX_VALUE, "count");
        long total = signed(reader.varint());
        long epoch = reader.varintBetween(1, Long.MAX_VALUE, "epoch");
        return new Share(name, count, total, epoch, readExpiry(reader));
    }

    private static Sum readSum(StrictReader reader) {
        return new Sum(
                (int) reader.varintBetween(0, Integer.MAX_VALUE, "cluster number"),
                reader.varintBetween(1, Long.MAX_VALUE, "cut"),
                reader.varintBetween(0, Long.MAX_VALUE, "count"),
                signed(reader.varint()));
    }

    static long zigzag(long number) {
        return (number << 1) ^ (number >> 63);
    }

    static long signed(long zigzag) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
}
