package dev.quorate.core.replica;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import java.util.List;

/** The decisions on which linearizability depends (consensus.md), each in one method without state. Overridden only by planted mistakes. */
public class ConsensusRules {
    private static final int BITS_PER_EPOCH = 32;

    /** The votes that a round needs. Any two such sets of owners overlap. */
    public int majority(int owners) {
        return owners / 2 + 1;
    }

    /** Whether the vote for a prepare counts. An equal term does not, so only one coordinator wins it (P2). */
    public boolean promises(Ballots before, long term) {
        return before.highest() < term;
    }

    /** Whether a vote or a page of a scan waits until no crash can undo what it tells (P3). */
    public boolean waitsForDisk() {
        return true;
    }

    /** Whether an owner holds all votes of its position, and no other node can vote in that position (P3). */
    public boolean mayVote(boolean sameRow, boolean recovering, boolean flipping) {
        return sameRow && !recovering && !flipping;
    }

    /** Whether that is checked again after the wait for the disk (P3). */
    public boolean checksAgain() {
        return true;
    }

    /** Whether the coordinator stores a state before any other owner can, and needs its own vote for it (P4). */
    public boolean acceptsFirst() {
        return true;
    }

    /** Whether a round ends when the coordinator's record is lost (P4). */
    public boolean endsWithOwnRecord() {
        return true;
    }

    /** Whether a coordinator whose last accept had this ballot may skip the prepare (P5). */
    public boolean keepsTerm(Ballots own, long lastBallot) {
        return own.accepted() == lastBallot && own.promised() <= lastBallot;
    }

    /** Whether an owner's ballots count as a vote for the accepted ballot. Below a higher promise, the owner has only stored it (P6). */
    public boolean confirms(Ballots held, long accepted) {
        return held.accepted() == accepted && held.promised() <= accepted;
    }

    /** The owners that must confirm a state in a scan. No coordinator's record backs their votes, so a majority must remain if a minority is lost (P6). */
    public int confirmationsForScan(int owners) {
        return owners;
    }

    /** Whether a batch that changes nothing has its state accepted before it is answered (P6). */
    public boolean acceptsUnchanged() {
        return true;
    }

    /** Whether the state follows from the one that was proposed with this ballot (P8). */
    public boolean descendsFrom(RegisterState state, long ballot) {
        return state.lineage().contains(ballot);
    }

    /** Whether another owner's read proves that the change of this ballot was chosen. That the read succeeded does not (limping.md K5). */
    public boolean provesChosen(List<Long> lineage, long ballot) {
        return lineage.contains(ballot);
    }

    /** Whether the lineage would still list this ballot (P8). */
    public boolean reachesBackTo(RegisterState state, long ballot) {
        return state.lineage().size() < RegisterState.LINEAGE_LENGTH
                || state.lineage().get(0) <= ballot;
    }

    /** Whether an earlier attempt of a write may have been applied (P9). */
    public boolean isInDoubt(int attempt) {
        return attempt > 1;
    }

    /** Whether the deletion of an expired value is accepted before a read reports it as absent (P10). */
    public boolean writesExpiry() {
        return true;
    }

    /** The number that every term exceeds which begins under that ring. The ring is above its floor, and so above what was collected (P11). */
    public long termsAbove(Bucket bucket, long ringVersion) {
        return base(bucket, ringVersion);
    }

    /** Whether a batch that has proposed a change keeps its {@code asOf}, so that the floor stops it before its lineage can be collected (P11). */
    public boolean keepsAsOf() {
        return true;
    }

    /** Whether all later terms exceed these ballots, even without the record (P11). */
    public boolean mayCollect(Ballots held, Bucket bucket, long floor) {
        return held.highest() < base(bucket, floor);
    }

    private static long base(Bucket bucket, long ringVersion) {
        long epoch = ringVersion % RingVersion.EPOCHS;
        boolean fits = epoch <= (Long.MAX_VALUE - bucket.firstVersion()) >> BITS_PER_EPOCH;
        return fits ? bucket.firstVersion() + (epoch << BITS_PER_EPOCH) : Long.MAX_VALUE;
    }
}
