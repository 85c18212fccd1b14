package dev.quorate.core.founding;

import java.util.Comparator;

/**
 * Identifies one attempt to found a cluster.
 *
 * @param round greater than that of every ballot that the founder knows
 * @param lot random, since nodes have no numbers yet, and a founder does not remember its attempts after a crash
 */
public record FoundingBallot(long round, long lot) implements Comparable<FoundingBallot> {
    public static final FoundingBallot NONE = new FoundingBallot(0, 0);

    private static final Comparator<FoundingBallot> ORDER =
            Comparator.comparingLong(FoundingBallot::round).thenComparingLong(FoundingBallot::lot);

    @Override
    public int compareTo(FoundingBallot other) {
        return ORDER.compare(this, other);
    }
}
