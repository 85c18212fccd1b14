package dev.quorate.core.ring;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Chooses which slots a finished assignment moves, so that the event loops of each node stay even (rules.md C10). A loop has a fixed range of hashes, so a node's
 * slots have to lie evenly around the ring.
 *
 * <p>It improves the assignment by trades between two nodes, after which each gives and gets as many slots as before. A giver may keep a slot and give the
 * receiver another one, two receivers may trade what they get, and two givers what they keep.
 *
 * <p>Nodes compare plans by their ids, so the result may change only with a new level.
 */
final class LoopBalancer {
    /** Later passes gain next to nothing. */
    private static final int MAX_PASSES = 8;

    /** The trades of each kind that a pass tries for one move. It keeps the time of a plan in proportion to its moves. */
    private static final int MAX_CANDIDATES = 128;

    private static final int NONE = -1;

    /** A kind of trade, for one move. */
    private interface Gain {
        /** What the trade with this place gains; at most {@code toBeat} if it is not allowed. */
        int with(int candidate, int toBeat);
    }

    private final SlotAssignment assignment;
    private final FaultDomains domains;
    private final int width;
    /** By place, the owner before the plan; vacant if that has to go, or the place is new. */
    private final int[] before;
    /** By place, the owner after the plan. */
    private final int[] after;

    private final LoopLoads loads;
    /** By move, the place whose new owner does not have the slot yet. */
    private final int[] arrivals;
    /** By node, the places that it keeps. */
    private final int[][] kept;
    /** By place that its owner keeps, its index in {@link #kept}. */
    private final int[] keptIndex;

    /** @param before {@link SlotAssignment#places} when it had only the present owners */
    LoopBalancer(SlotAssignment assignment, FaultDomains domains, int[] before) {
        this.assignment = assignment;
        this.domains = domains;
        this.width = domains.replicas();
        this.before = before;
        this.after = assignment.places();
        this.loads = new LoopLoads(
                IntStream.range(0, after.length / width)
                        .mapToObj(assignment::row)
                        .toArray(int[][]::new),
                domains.nodes());
        this.arrivals = IntStream.range(0, after.length)
                .filter(place -> !hadSlot(after[place], place))
                .toArray();
        int[] keptPlaces = IntStream.range(0, after.length)
                .filter(place -> before[place] == after[place])
                .toArray();
        int[] counts = new int[domains.nodes()];
        this.keptIndex = new int[after.length];
        for (int place : keptPlaces) {
            keptIndex[place] = counts[after[place]]++;
        }
        this.kept = Arrays.stream(counts).mapToObj(int[]::new).toArray(int[][]::new);
        for (int place : keptPlaces) {
            kept[after[place]][keptIndex[place]] = place;
        }
    }

    void balance() {
        boolean improved = true;
        for (int pass = 0; pass < MAX_PASSES && improved; pass++) {
            improved = false;
            for (int move = 0; move < arrivals.length; move++) {
                improved |= giveAnotherSlot(move, move + pass);
                improved |= tradeBetweenReceivers(move, move + pass);
                improved |= tradeBetweenGivers(move, move + pass);
            }
        }
    }

    private boolean giveAnotherSlot(int move, int turn) {
        int place = arrivals[move];
        int giver = before[place];
        if (giver == SlotAssignment.VACANT || !allows(place, giver)) {
            return false;
        }
        int best = best(
                kept[giver], turn, (other, toBeat) -> hadSlot(after[place], other) ? 0 : gain(place, other, toBeat));
        if (best == NONE) {
            return false;
        }
        int other = kept[giver][best];
        trade(place, other);
        keepInstead(place, other);
        arrivals[move] = other;
        return true;
    }

    private boolean tradeBetweenReceivers(int move, int turn) {
        int place = arrivals[move];
        int best = best(arrivals, turn, (other, toBeat) -> {
            int gain = areInOneDatacenter(place, other) ? gain(place, other, toBeat) : 0;
            return gain > toBeat && !hadSlot(after[place], other) && !hadSlot(after[other], place) ? gain : 0;
        });
        if (best == NONE) {
            return false;
        }
        trade(place, arrivals[best]);
        return true;
    }

    /** This is the only choice where the limits decide which slots a receiver gets, as when its rack has to be in every row. */
    private boolean tradeBetweenGivers(int move, int turn) {
        int place = arrivals[move];
        if (before[place] == SlotAssignment.VACANT) {
            return false;
        }
        int best = best(arrivals, turn, (other, toBeat) -> {
            int here = keptBeside(place, before[other]);
            int there = here == NONE ? NONE : keptBeside(other, before[place]);
            return there != NONE && areInOneDatacenter(place, other) ? gain(here, there, toBeat) : 0;
        });
        if (best == NONE) {
            return false;
        }
        int other = arrivals[best];
        int here = keptBeside(place, before[other]);
        int there = keptBeside(other, before[place]);
        trade(here, there);
        // Each giver returns to its own position, and the receivers take the positions that are given up.
        swap(place, here);
        swap(other, there);
        keepInstead(place, there);
        keepInstead(other, here);
        arrivals[move] = here;
        arrivals[best] = there;
        return true;
    }

    /**
     * The index of the candidate that gains most; {@link #NONE} if none gains anything.
     *
     * @param turn chooses the sample if there are too many candidates
     */
    private static int best(int[] candidates, int turn, Gain gains) {
        int stride = 1 + candidates.length / MAX_CANDIDATES;
        int best = NONE;
        int most = 0;
        for (int index = turn % stride; index < candidates.length; index += stride) {
            int gain = gains.with(candidates[index], most);
            if (gain > most) {
                best = index;
                most = gain;
            }
        }
        return best;
    }

    /** Trades within one row or one node gain nothing, so each row can be checked by itself. */
    private int gain(int place, int other, int toBeat) {
        int gain = loads.gainOfTrade(after[place], place / width, after[other], other / width, toBeat);
        return gain > toBeat && allows(other, after[place]) && allows(place, after[other]) ? gain : 0;
    }

    /** Of the receivers. Trades across datacenters could turn two near moves into two far ones. */
    private boolean areInOneDatacenter(int place, int other) {
        return domains.datacenterOf(after[place]) == domains.datacenterOf(after[other]);
    }

    private boolean allows(int place, int node) {
        return assignment.allowsTrade(place / width, place % width, node);
    }

    private void trade(int place, int other) {
        loads.trade(after[place], place / width, after[other], other / width);
        swap(place, other);
    }

    private void swap(int place, int other) {
        int node = after[place];
        after[place] = after[other];
        after[other] = node;
        assignment.put(place / width, place % width, after[place]);
        assignment.put(other / width, other % width, after[other]);
    }

    private void keepInstead(int place, int formerlyKept) {
        keptIndex[place] = keptIndex[formerlyKept];
        kept[after[place]][keptIndex[place]] = place;
    }

    /** The place that the node keeps in the row of this place; {@link #NONE} if it keeps none there. */
    private int keptBeside(int place, int node) {
        int found = find(after, place, node);
        return found != NONE && before[found] == node ? found : NONE;
    }

    private boolean hadSlot(int node, int place) {
        return find(before, place, node) != NONE;
    }

    private int find(int[] owners, int place, int node) {
        int first = place - place % width;
        for (int other = first; other < first + width; other++) {
            if (owners[other] == node) {
                return other;
            }
        }
        return NONE;
    }
}
