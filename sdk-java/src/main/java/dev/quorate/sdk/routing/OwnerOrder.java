package dev.quorate.sdk.routing;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Orders the owners of one key, as nodes and the other SDKs do, so that all agree on its coordinator. The order depends on nothing but what was added. One
 * instance is cleared and filled again for each call, so that routing neither allocates nor sorts.
 */
public final class OwnerOrder {
    /** A lag up to this is noise, and never makes a node late. */
    public static final long HARMLESS_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    public static final int FULL_SHARE = 100;

    private static final class Owner {
        long lagNanos;
        int share;
        int tries;
        boolean far;
        double cost;
    }

    private Owner[] owners = {};
    private int count;
    private long leastLagNanos = Long.MAX_VALUE;

    /** A number from 0 to 99 that decides at which share the key returns to an owner that recovers. */
    public static int draw(byte[] key) {
        long sum = 0;
        for (byte each : key) {
            sum = (sum + Byte.toUnsignedInt(each)) * 40_493 % 65_521;
        }
        return (int) (sum * 100 / 65_521);
    }

    /** Lateness is relative, so that no node is late when all are slow. */
    public static boolean isLate(long lagNanos, long leastLagNanos) {
        return lagNanos > HARMLESS_LAG_NANOS + 2 * leastLagNanos;
    }

    public void clear() {
        count = 0;
        leastLagNanos = Long.MAX_VALUE;
    }

    /**
     * Adds the next owner of the row.
     *
     * @param tries the attempts that the call has made there
     * @param far whether it is in another datacenter
     * @param cost breaks ties before the place in the row does; low is better
     */
    public void add(long lagNanos, int share, int tries, boolean far, double cost) {
        if (count == owners.length) {
            owners = Arrays.copyOf(owners, count + 1);
            owners[count] = new Owner();
        }
        Owner owner = owners[count++];
        owner.lagNanos = lagNanos;
        owner.share = share;
        owner.tries = tries;
        owner.far = far;
        owner.cost = cost;
        leastLagNanos = Math.min(leastLagNanos, lagNanos);
    }

    /** Equal shares cancel, so the draw need not be computed for them. */
    public boolean needsDraw() {
        for (int place = 1; place < count; place++) {
            if (owners[place].share != owners[0].share) {
                return true;
            }
        }
        return false;
    }

    /** The place of the best owner, counted in the order of adding; -1 if there is none. */
    public int first(int draw, boolean linearizable) {
        int bestShare = bestShare();
        int first = count == 0 ? -1 : 0;
        for (int place = 1; place < count; place++) {
            if (compare(place, first, draw * bestShare, linearizable) < 0) {
                first = place;
            }
        }
        return first;
    }

    /** All places, the best first. */
    List<Integer> all(int draw, boolean linearizable) {
        return IntStream.range(0, count)
                .boxed()
                .sorted((place, other) -> compare(place, other, draw * bestShare(), linearizable))
                .toList();
    }

    private int compare(int place, int otherPlace, int threshold, boolean linearizable) {
        Owner one = owners[place];
        Owner other = owners[otherPlace];
        int order = Boolean.compare(isLate(one), isLate(other));
        if (order == 0) {
            order = Integer.compare(one.tries, other.tries);
        }
        if (order == 0) {
            order = Boolean.compare(threshold >= FULL_SHARE * one.share, threshold >= FULL_SHARE * other.share);
        }
        // A linearizable key has one coordinator for all clients, so nothing counts that differs between them.
        if (order == 0 && !linearizable) {
            order = one.far == other.far ? Double.compare(one.cost, other.cost) : Boolean.compare(one.far, other.far);
        }
        return order == 0 ? Integer.compare(place, otherPlace) : order;
    }

    private boolean isLate(Owner owner) {
        return isLate(owner.lagNanos, leastLagNanos);
    }

    private int bestShare() {
        int best = 0;
        for (int place = 0; place < count; place++) {
            if (!isLate(owners[place])) {
                best = Math.max(best, owners[place].share);
            }
        }
        return best;
    }

    /** Of the owners that were added, of which there must be one. */
    public long leastLagNanos() {
        return leastLagNanos;
    }
}
