package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.node.ClockRules;
import dev.quorate.core.node.GrowthRules;
import dev.quorate.core.node.LoopRules;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The decisions on which safety depends, each in one method without state.
 *
 * <p>They are in one class, and may be overridden, for one reason: the simulation replaces exactly one of them by a
 * plausible mistake, and a numbered invariant has to fail. Production uses them as they are here.
 */
public class SafetyRules {
    private final VersionRules versions;
    private final HintRules hints;
    private final ConsensusRules consensus = new ConsensusRules();
    private final LimpingRules limping = new LimpingRules();
    private final ChangeRules changes = new ChangeRules();
    private final ClockRules clocks = new ClockRules();
    private final LoopRules loops = new LoopRules();
    private final LinkRules links = new LinkRules();
    private final GrowthRules growth = new GrowthRules();
    private final LifecycleRules lifecycle = new LifecycleRules();
    private final PlainWriteRules plainWrites = new PlainWriteRules();

    public SafetyRules(VersionRules versions) {
        this(versions, new HintRules());
    }

    public SafetyRules(VersionRules versions, HintRules hints) {
        this.versions = versions;
        this.hints = hints;
    }

    public static SafetyRules production(Metrics metrics, Executor loopOfMetrics) {
        Metrics.Counter conflicts = metrics.counter(
                "dot_conflict_total",
                "Merges that found two values with one dot: a node was restored or copied (rules.md A14)");
        return new SafetyRules(new VersionRules((kept, dropped) -> loopOfMetrics.execute(conflicts::increment)));
    }

    public LimpingRules limping() {
        return limping;
    }

    public VersionRules versions() {
        return versions;
    }

    /** Whether an older copy of a disk answers no reads of a slot until it has completed an exchange with every other owner (rules.md A21). */
    public boolean oldCopiesRecover() {
        return true;
    }

    public HintRules hints() {
        return hints;
    }

    public GrowthRules growth() {
        return growth;
    }

    public ConsensusRules consensus() {
        return consensus;
    }

    public ChangeRules changes() {
        return changes;
    }

    public ClockRules clocks() {
        return clocks;
    }

    public LoopRules loops() {
        return loops;
    }

    public LifecycleRules lifecycle() {
        return lifecycle;
    }

    public PlainWriteRules plainWrites() {
        return plainWrites;
    }

    public LinkRules links() {
        return links;
    }

    /**
     * The context in the answer to a put or delete: what the write superseded, and the write itself. Where siblings
     * remain, it is never the whole stored context: the client's next write with that would remove values that were
     * never read (rules.md A1).
     *
     * <p>If the write is the only remaining sibling, the stored context covers only its history, and is the better
     * answer. Otherwise a client that writes a key repeatedly would get a longer context each time, since the node
     * mints dots for other keys in between.
     */
    public CausalContext answerContext(CausalContext effective, Dot dot, VersionedObject stored, int nowSeconds) {
        boolean alone = stored.siblingCount() == 1 && stored.dots().get(0).equals(dot);
        return alone ? versions.readContext(stored) : versions.answerContext(effective, dot, nowSeconds);
    }

    /**
     * Whether a dot is new. If this node's record or the client's context covers it already, another process has used
     * this node's identity (rules.md A2).
     */
    public boolean dotIsFree(@Nullable StoredRecord local, CausalContext seen, Dot dot) {
        return !versions.alreadyNames(local, seen, dot);
    }

    /** The first sequence number of a boot. */
    public long firstSequence(long boot) {
        return 1;
    }

    /** Whether an update waits while an earlier one of the same key waits for the stored record (rules.md A3). */
    public boolean queuesBehindReadForMerge() {
        return true;
    }

    /**
     * Whether the acknowledgement of a merge that changed nothing waits until the record it was compared with is
     * durable (rules.md A4).
     */
    public boolean noOpWaitsForBarrier() {
        return true;
    }

    /** Whether an acknowledgement waits until the write is durable. */
    public boolean acknowledgesOnlyDurable() {
        return true;
    }

    /**
     * Whether a write counts as durable though the log failed to sync it. Its outcome is unknown, and the process must
     * end.
     */
    public boolean failedCommitIsDurable() {
        return false;
    }

    /** Whether a retry finds the write that its first attempt made at this coordinator. */
    public boolean remembersRequests() {
        return true;
    }

    /** Whether a replica that holds {@code theirs}, null for nothing, differs from {@code merged}. */
    public boolean isStale(@Nullable VersionedObject theirs, VersionedObject merged) {
        return theirs == null || !versions.sameDots(theirs, merged);
    }

    /** Whether fallbacks may take the place of unreachable owners. */
    public boolean usesFallbacks(Mode mode) {
        return mode == Mode.SLOPPY;
    }

    /** Whether all nodes can bear the feature (rules.md U1). */
    public boolean allows(RingState ring, Feature feature) {
        return ring.allows(feature);
    }

    /** R and W of a local quorum, for so many owners in the datacenter: any two such quorums overlap (rules.md D3). */
    public int localQuorum(int owners) {
        return Consistency.LOCAL_QUORUM.of(owners, 0);
    }

    /** The positions of a row that count for a local quorum, as bits, given those of the coordinator's datacenter. */
    public int positionsOfLocalQuorum(int near) {
        return near;
    }

    /** Whether the answer of a node counts as an owner's. */
    public boolean countsAsOwner(boolean owner) {
        return owner;
    }

    /** Acknowledgements that a write needs if the client asked for {@code w}. */
    public int acknowledgementsFor(int w) {
        return w;
    }

    /**
     * Whether the context of a write tells what the client has read. An empty context does too: it belongs to an absent
     * key and supersedes nothing. So if two clients both found the key absent, neither overwrites the other's value.
     */
    public boolean tellsWhatWasSeen(CausalContext seen) {
        return true;
    }

    /**
     * What a write without a context supersedes. A retry whose first attempt this coordinator does not know supersedes
     * nothing: another client may have read and replaced the value of that attempt meanwhile (rules.md A11).
     */
    public CausalContext blindContext(Bucket.BlindWrites policy, CausalContext local, boolean retryOfUnknown) {
        boolean supersedes = policy == Bucket.BlindWrites.OVERWRITE_SEEN && !retryOfUnknown;
        return supersedes ? local : CausalContext.EMPTY;
    }

    /** What read repair sends to a replica that holds {@code stale} when the answers merged to {@code merged}. */
    public VersionedObject repairOf(VersionedObject merged, VersionedObject stale) {
        return merged;
    }

    /**
     * Whether a member is DOWN. A single node's bad connections must not be enough.
     *
     * @param sources distinct hosts whose members got no answer from it, neither directly nor through other nodes
     * @param needed two, or the number of hosts besides that of the member if there are fewer (docs/membership.md)
     */
    public boolean declaresDown(int sources, int needed) {
        return sources >= needed;
    }

    /** Encodes and decodes records, and detects damaged ones. */
    public RecordCodec recordCodec() {
        return new RecordCodec();
    }

    /** The digest by which replicas compare records: the same on every node that has the same siblings. */
    public ObjectDigest objectDigest(Bytes hashSeed) {
        return new ObjectDigest(hashSeed);
    }

    /**
     * Whether a peer uses a row that has changed since. {@code theirs} may be {@link PeerRequest.Keyed#ANY_ROW}, which
     * is never stale.
     */
    public boolean rowIsStale(long theirs, long ours) {
        return theirs < ours;
    }

    /** Whether a node that may have lost acknowledged writes answers reads all the same (rules.md A7). */
    public boolean recoveringAnswersReads() {
        return false;
    }

    public boolean takes(ErasureStep step) {
        return true;
    }

    /** Whether a damaged record is treated as an absent one. */
    public boolean damageIsAbsence() {
        return false;
    }
}
