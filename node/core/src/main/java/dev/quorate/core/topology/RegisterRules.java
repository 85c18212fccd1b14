package dev.quorate.core.topology;

import dev.quorate.core.node.GrowthRules;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.runtime.RandomSource;

/**
 * The decisions of the register on which its safety rests, each in one method, each without state; see {@code SafetyRules} for why they stand
 * together. Production uses them as they are here.
 */
public class RegisterRules {
    /** Whether a disk that has records and this ring is a copy from before the floor (rules.md G10). Both are packed versions. */
    public boolean isOldCopy(long ringOnDisk, long floor) {
        return ringOnDisk < floor;
    }

    private static final int TICKS_FOR_EACH_VOTER = 3;

    /**
     * Whether an acceptor that has promised a ballot may promise another one: only a greater one, so that no two
     * proposers share one.
     */
    public boolean mayPromise(int orderToPromised) {
        return orderToPromised > 0;
    }

    /**
     * The rounds that a new ballot has to exceed when a voter of the same node has promised this one, perhaps before a
     * restart.
     */
    public long roundsToPass(long promised) {
        return promised;
    }

    /** Whether an acceptor answers only after the answer is durable, so that the node knows it after a restart. */
    public boolean answersOnlyDurable() {
        return true;
    }

    /** Whether a node uses a ring only once it is durable: a crash may keep what another loop wrote later, and lose the ring (rules.md C4). */
    public boolean adoptsOnlyDurable() {
        return true;
    }

    /** Whether a voter that may have lost its memory abstains until it has learned from the others what it may have promised and accepted. */
    public boolean forgetfulVotersAbstain() {
        return true;
    }

    /** Whether majorities of both the former and the new voters accept a change of voters, in two steps. */
    public boolean changesVotersJointly() {
        return true;
    }

    /** Whether a value needs the majorities that its ballot was prepared with, and not only that of the new voters. */
    public boolean acceptsByQuorumsOfPrepare() {
        return true;
    }

    /**
     * Whether voters that a change removes do not count when it is prepared, so that the remaining ones can go on
     * without them.
     */
    public boolean keepsAMajority() {
        return true;
    }

    /** Whether a value found in a prepare may be used at once, though it may not have been accepted by a majority. */
    public boolean adoptsBeforeAccept() {
        return false;
    }

    /** Whether a value found with other voters than expected is written back to both sets before it is changed. */
    public boolean writesBackWhatItFinds() {
        return true;
    }

    /**
     * Whether a process may change the addresses of a member: only with the data directory that the member joined with. The ring holds no uuid for
     * founding members.
     */
    public boolean mayMoveWithDisk(String uuidInRing, String uuid) {
        return uuidInRing.isEmpty() || uuidInRing.equals(uuid);
    }

    /**
     * Whether a voter proposes the new addresses of a member that it reaches. The first voter does so at once. The
     * others wait for those before them, but not for ever: one of those may not reach the member.
     *
     * @param votersBefore reachable voters with lower ids, without the member itself
     * @param ticks how often the ring has been found out of date before
     */
    public boolean mayProposeAddresses(int votersBefore, int ticks) {
        return ticks >= votersBefore * TICKS_FOR_EACH_VOTER;
    }

    /**
     * Whether voters wait for a voter that has new addresses itself. It may not reach another member that moved before
     * the ring has both addresses.
     */
    public boolean waitsForMovedVoters() {
        return false;
    }

    /**
     * A new counter bucket draws its share group. The cluster's number would not do: a cluster that is founded again has the same, and its shares
     * would fall below the cut of a sum that a linked cluster has kept (rules.md N7).
     */
    public Bucket asCreated(Bucket asked, RandomSource random) {
        return asked.withNewShareGroup(random::nextInt);
    }

    /** The feed of a bucket that has lost keys, in the ring that follows {@code ring}. No log names those keys, so all cursors must expire (changes.md X12). */
    public ChangeFeed afterLoss(ChangeFeed feed, RingVersion ring) {
        return feed.restartedAfter(ring);
    }

    /** Whether the loss of one disk takes keys of the bucket with it (changes.md X12). */
    public boolean losesKeysWithOneDisk(Bucket bucket) {
        return bucket.n() == 1;
    }

    public GrowthRules growth() {
        return new GrowthRules();
    }
}
