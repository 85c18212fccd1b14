package dev.quorate.core.founding;

import dev.quorate.core.model.Bytes;

/**
 * What a seed keeps on its disk until there is a cluster.
 *
 * @param charter all that the members of the new cluster have in common, with its first ring; empty if none was accepted
 */
public record SeedVotes(FoundingBallot promised, FoundingBallot accepted, Bytes charter) {
    public static final SeedVotes NONE = new SeedVotes(FoundingBallot.NONE, FoundingBallot.NONE, Bytes.EMPTY);
}
