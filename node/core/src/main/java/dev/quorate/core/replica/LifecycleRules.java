package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/** The decisions about collection, expiry and conditions on which safety depends, each in one method without state. Overridden only by planted mistakes. */
public class LifecycleRules {
    /** The members that are asked before a key is collected: all, since any may keep an old value as a fallback (rules.md G1). */
    public List<NodeId> witnesses(SlotTable table, KeyHash hash) {
        return table.members().stream().map(Member::id).toList();
    }

    /** Whether they are asked again once the floor has risen (rules.md G2). */
    public boolean asksTwice() {
        return true;
    }

    /** The keys for which a member's second answer differs from its first (rules.md G3). */
    public BitSet changed(BitSet firstHolding, BitSet secondHolding) {
        BitSet changed = (BitSet) firstHolding.clone();
        changed.xor(secondHolding);
        return changed;
    }

    /** Whether one process gives both answers: a crash may have undone what the first one saw (rules.md G4). */
    public boolean isSameProcess(long firstBoot, long boot) {
        return firstBoot == boot;
    }

    /** Whether a member objects to the keys whose records it gave away between the questions (rules.md G5). */
    public boolean remembersRemovals() {
        return true;
    }

    /** Whether an object was read so long ago that its tombstone may be gone (rules.md G6). */
    public boolean isBelowFloor(long asOf, long floor) {
        return asOf < floor;
    }

    /** The floor that two nodes together enforce (rules.md G7). */
    public long commonFloor(long own, long other) {
        return Math.min(own, other);
    }

    /** The ring that the floor has to pass, given the leader's ring before the first question; 0 to read it from the voters after it (rules.md G8). */
    public long ringToPass(long beforeFirstQuestion) {
        return 0;
    }

    /** Whether a cluster had the same members at both questions, and no other in between (rules.md G9). */
    public boolean hasSameMembers(PeerReply.Vouched first, PeerReply.Vouched second) {
        return first.admitted() == second.admitted() && nodesOf(first).equals(nodesOf(second));
    }

    private static List<NodeId> nodesOf(PeerReply.Vouched vouched) {
        return vouched.testimonies().stream()
                .map(testimony -> testimony.moment().node())
                .toList();
    }

    /** The clusters that take part in a collection (rules.md L10). */
    public List<Integer> linksToAsk(List<Integer> links) {
        return links;
    }

    /** Whether a cluster that is asked has links only to others that are asked (rules.md L10). */
    public boolean asksAllOf(List<Integer> theirLinks, List<Integer> asked) {
        return asked.containsAll(theirLinks);
    }

    /** Whether clients see a sibling (rules.md E1). */
    public boolean isShown(Sibling sibling, int nowSeconds) {
        return sibling.isValue() && sibling.expirySeconds() > nowSeconds;
    }

    /** The object after a touch has changed the expiries. It keeps its dots: a new write would survive a concurrent delete (rules.md E3). */
    public VersionedObject touched(VersionedObject object, UnaryOperator<Sibling> extension) {
        return object.map(extension);
    }

    /** The latest expiry that a touch may give a value in a bucket with a longest life (rules.md E4). */
    public long latestExpiry(Bucket bucket, int writtenSeconds) {
        return writtenSeconds + 1L + bucket.longestLifeSeconds();
    }

    /**
     * When all that an object has ever superseded has expired, on every disk; {@link Sibling#NO_EXPIRY} if its bucket does not guarantee that
     * (rules.md G11). The context counts, since a clock that was ahead may have written what a right one replaced (E5).
     */
    public long pastEndsSeconds(Bucket bucket, VersionedObject object) {
        return bucket.longestLifeSeconds() == 0
                ? Sibling.NO_EXPIRY
                : object.context().latestSeconds() + 1L + bucket.longestLifeSeconds();
    }

    /** Whether a node sends and stores what it may forget. The others would give it back for as long as one has it (rules.md E7). */
    public boolean exchangesForgettable() {
        return false;
    }

    /** Whether the coordinator checks a condition again as it mints: another write may have come since it read (rules.md W1). */
    public boolean checksAtMint() {
        return true;
    }

    /** The owners on which a write must have met no other value. Any two such sets overlap (rules.md W2). */
    public int ownersForAlone(int owners) {
        return owners / 2 + 1;
    }

    /** Whether an owner, after the merge, holds a value that it was not sent (rules.md W3). */
    public boolean holdsAnother(List<Sibling> shown, List<Dot> sent) {
        return shown.stream().anyMatch(sibling -> !sent.contains(sibling.dot()));
    }

    /** Whether an owner can tell that there is no other value (rules.md W4). */
    public boolean canTellAlone(boolean mayLackWrites) {
        return !mayLackWrites;
    }
}
