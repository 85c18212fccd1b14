package dev.quorate.core.peer;

import dev.quorate.core.model.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The order in which the owners of a key are asked. Nodes and all SDKs compute the same function, so that they agree on a key's coordinator while
 * they avoid a slow node (limping.md K4). The order never changes a quorum, so a wrong judgement costs time but no data.
 */
public final class OwnerOrder {
    /** The share of a node that wants all its calls. */
    public static final int FULL_SHARE = 100;

    /** Shorter lags and delays are noise. */
    public static final long FLOOR_NANOS = Duration.ofMillis(20).toNanos();

    private static final int DRAW_MULTIPLIER = 40_493;
    private static final int DRAW_MODULUS = 65_521;

    /**
     * What a caller knows about one connected owner.
     *
     * @param lagNanos the time of its last or its unanswered ping, less the lowest of the connection
     * @param share from 0 to {@link #FULL_SHARE}, as the owner has announced
     * @param tries of this call at the owner
     * @param far whether it is in another datacenter
     */
    public record Owner(long lagNanos, int share, int tries, boolean far) {}

    private OwnerOrder() {}

    /** From 0 to 99. A node on its ramp gets the keys whose draw is below its share. */
    public static int draw(Bytes key) {
        long sum = 0;
        for (byte each : key.unsafeArray()) {
            sum = (sum + Byte.toUnsignedInt(each)) * DRAW_MULTIPLIER % DRAW_MODULUS;
        }
        return (int) (sum * FULL_SHARE / DRAW_MODULUS);
    }

    /** Lateness is relative, so no owner is late if all lag alike, as they do for a caller that was paused itself. */
    public static boolean isLate(Owner owner, List<Owner> owners) {
        long least = owner.lagNanos;
        for (int i = 0; i < owners.size(); i++) {
            least = Math.min(least, owners.get(i).lagNanos);
        }
        return owner.lagNanos > FLOOR_NANOS + 2 * least;
    }

    /**
     * Returns the indexes of the owners, best first. Shares count relative to the best one, so no owner is left out when all limp.
     *
     * @param owners in the order of the row
     * @param linearizable such a key has one coordinator for all datacenters
     */
    public static List<Integer> order(List<Owner> owners, int draw, boolean linearizable) {
        int best = bestShare(owners);
        List<Integer> places = new ArrayList<>(owners.size());
        long[] ranks = new long[owners.size()];
        for (int place = 0; place < ranks.length; place++) {
            Owner owner = owners.get(place);
            // From the highest bits to the lowest, the reasons against an owner by their weight.
            ranks[place] = (isLate(owner, owners) ? 1L << (Integer.SIZE + 2) : 0)
                    + ((long) owner.tries << 2)
                    + (draw * best >= FULL_SHARE * owner.share ? 2 : 0)
                    + (owner.far && !linearizable ? 1 : 0);
            int at = place;
            while (at > 0 && ranks[places.get(at - 1)] > ranks[place]) {
                at--;
            }
            places.add(at, place);
        }
        return places;
    }

    /** Whether a call that waits at one owner is worth a second attempt at the other (limping.md K6). */
    public static boolean isWorthHedging(Owner waiting, Owner other, List<Owner> owners) {
        return !isLate(other, owners) && (isLate(waiting, owners) || waiting.share == 0 && other.share > 0);
    }

    private static int bestShare(List<Owner> owners) {
        int best = 0;
        for (int i = 0; i < owners.size(); i++) {
            Owner owner = owners.get(i);
            best = isLate(owner, owners) ? best : Math.max(best, owner.share);
        }
        return best;
    }
}
