package dev.quorate.core.coordination.write;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.peer.PeerReply.CallVerdict;
import dev.quorate.core.peer.PeerReply.Refusal;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecentCalls;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link WriteAttempt} that settles what a write replaces before any node stores it, so that only one copy is ever stored (rules.md O8 to
 * O14). A repetition first asks the owners in a {@link CallSearch}. The built copy then goes to a second owner in a {@link WriteOffer}, and this node
 * stores it when that has taken it. Confined to the event loop.
 */
final class OfferedWrite implements CallSearch.SearchListener, WriteOffer.OfferListener {
    /** With more owners, the coordinator and its partner are no majority. */
    private static final int MAX_OWNERS_WITHOUT_READ = 3;

    /** What the next copy is built from. */
    private enum Basis {
        /** This node's record. The partner checks that the copy has missed nothing. */
        OWN_RECORD,
        /** The records of a majority. */
        MAJORITY,
        /** This node's record, although no majority could be read. */
        TOO_FEW,
        /** This node's record, although an earlier attempt may be stored. The copy is not offered, and replaces only what its client has seen. */
        REPETITION_IN_DOUBT
    }

    /** A copy that was offered, and that this node has not stored. */
    private record OfferedCopy(
            OpenOffers.OpenOffer entry, Dot dot, CausalContext effective, WriteOffer offer, long awakeNanos) {}

    private final WriteCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final WriteAttempt attempt;
    private final WriteTerms terms;
    private final WriteFanOut fanOut;
    private final WriteCommand command;
    private final KeyHash hash;
    private final WriteSemantics semantics;
    private final List<NodeId> owners;
    private final long call;
    private final boolean removes;

    private Basis basis = Basis.OWN_RECORD;
    private @Nullable OfferedCopy pending;

    OfferedWrite(WriteCoordinator coordinator, WriteAttempt attempt, WriteTerms terms, WriteFanOut fanOut) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.attempt = attempt;
        this.terms = terms;
        this.fanOut = fanOut;
        this.command = terms.command();
        this.hash = terms.hash();
        this.semantics = terms.semantics();
        this.owners = terms.readers();
        this.call = terms.call();
        this.removes = terms.removes();
    }

    /** @param repeats whether an earlier attempt may have been applied */
    void begin(boolean repeats) {
        if (repeats && call != PeerRequest.Replicate.NO_CALL) {
            search();
        } else if (semantics.readsFirst(command) || !partnerCompletesMajority()) {
            readMajority();
        } else {
            attempt.write(null);
        }
    }

    private boolean partnerCompletesMajority() {
        return owners.size() <= MAX_OWNERS_WITHOUT_READ
                && local.ownership().raiseOf(command.key()) == null
                && node.ring().state().currentMove(local.ownership().slot(hash)) == null
                && local.hasAllWrites(command.key(), hash);
    }

    /** Whether the next copy may stand beside one of an earlier attempt. */
    boolean mayDuplicate() {
        return basis == Basis.REPETITION_IN_DOUBT;
    }

    /** Whether the copy replaces all that a majority had acknowledged, if a partner takes it or none is needed. */
    boolean overwrites() {
        return basis == Basis.OWN_RECORD || basis == Basis.MAJORITY;
    }

    /** Whether the client has sent a later attempt, which has asked this node. */
    boolean isRepeated() {
        return local.fences().stops(call, command.attempt());
    }

    private void search() {
        attempt.enter(WritePhase.SEARCHING);
        int ageMillis = command.callAgeMillis() != 0
                ? command.callAgeMillis()
                : (int) RecentCalls.assumedAge(local.config().maxTimeout()).toMillis();
        PeerRequest.FindCall question =
                new PeerRequest.FindCall(command.key(), fanOut.rowEpoch(), call, command.attempt(), ageMillis);
        // While the replicas are raised, an added owner may have coordinated the earlier attempt under a later ring.
        new CallSearch(coordinator, terms.counting(), owners, this).begin(question, hash, halfOfTimeLeft());
    }

    @Override
    public void callStored(VersionedObject record, boolean overwrote) {
        if (mayBeSloppy()
                && node.table().members().size() > terms.owners().size()
                && semantics.mayMissLaterCopy(command)) {
            coordinator.offerMetrics.repetitionsInDoubt().increment();
            // No further attempt could tell more, and no SDK repeats this failure.
            attempt.refused(
                    Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                            .with("node", node.self())
                            .with(
                                    "cause",
                                    "an attempt of this add is stored, but a later one may still wait in hints, and would add the items once more"));
            return;
        }
        coordinator.offerMetrics.repetitionsFound().increment();
        basis = overwrote ? Basis.MAJORITY : Basis.TOO_FEW;
        attempt.storeEarlierAttempt(record);
    }

    @Override
    public void callNotStored(@Nullable VersionedObject records) {
        if (mayMeanEmptyContext()) {
            writeInDoubt();
        } else {
            basis = Basis.MAJORITY;
            attempt.write(new RemovalReads.Observed(records));
        }
    }

    @Override
    public void callInDoubt(boolean majorityIsAway, @Nullable NodeId laterRing) {
        Failure unknown = unknown("too few owners can tell whether an earlier attempt is stored");
        if (laterRing != null) {
            attempt.beginUnderRingOf(laterRing, unknown);
        } else if (mayMeanEmptyContext() || majorityIsAway && mayStoreAlone() && !wasOfferedHere()) {
            writeInDoubt();
        } else {
            coordinator.offerMetrics.repetitionsInDoubt().increment();
            attempt.refused(unknown);
        }
    }

    /** A write with an empty context is never offered. */
    private boolean mayMeanEmptyContext() {
        return semantics.mayMeanEmptyContext(command) && !wasOfferedHere();
    }

    /** The owners on the other side may have taken that offer, and shown it. */
    private boolean wasOfferedHere() {
        return coordinator.offers.hasCall(hash, call) || local.calls().isInDoubt(call);
    }

    private void writeInDoubt() {
        basis = Basis.REPETITION_IN_DOUBT;
        attempt.write(null);
    }

    void readMajority() {
        attempt.enter(WritePhase.READING);
        Duration timeout = halfOfTimeLeft();
        long deadlineNanos = node.clock().nanos() + timeout.toNanos();
        coordinator.removalReads.readMajority(command, hash, owners, timeout, result -> {
            if (result instanceof Result.Answered<GetAnswer> read) {
                basis = basis == Basis.REPETITION_IN_DOUBT ? basis : Basis.MAJORITY;
                attempt.write(new RemovalReads.Observed(read.answer().object()));
            } else if (removes || semantics.needsMajority(command) || majorityMayAnswerLater(result, deadlineNanos)) {
                attempt.refused(coordinator.removalReads.refusal(owners));
            } else {
                basis = basis == Basis.REPETITION_IN_DOUBT ? basis : Basis.TOO_FEW;
                attempt.write(new RemovalReads.Observed(null));
            }
        });
    }

    /** Whether a read has failed although a majority answers. Another attempt may then succeed. */
    private boolean majorityMayAnswerLater(Result<GetAnswer> read, long deadlineNanos) {
        boolean overloaded = read.match(answer -> false, failure -> failure.kind() == Failure.Kind.OVERLOADED);
        return (overloaded || coordinator.reads.mayBeAtFault(deadlineNanos))
                && 2 * owners.stream().filter(coordinator::answers).count() > owners.size();
    }

    /**
     * Offers the copy that was built from that record.
     *
     * @param first the first of the dots that were minted for it, and {@code dot} the last
     * @return false if this node has to store it at once
     */
    boolean offer(@Nullable StoredRecord from, VersionedObject built, Dot first, Dot dot, CausalContext effective) {
        if (owners.size() == 1 || basis == Basis.REPETITION_IN_DOUBT) {
            return false;
        }
        List<NodeId> partners = coordinator.reads.reachableInOrder(command.key(), owners);
        partners.remove(node.self());
        if (partners.isEmpty()) {
            if (mayStoreAlone()) {
                withoutPartner();
                return false;
            }
            attempt.refused(fanOut.quorum().explain(refusal(EnumSet.noneOf(Refusal.class))));
            return true;
        }
        OpenOffers.OpenOffer entry = new OpenOffers.OpenOffer(
                first,
                call,
                built,
                Math.max(
                        0,
                        built.siblingCount() - (from == null ? 0 : from.object().siblingCount())),
                Math.max(
                        0,
                        built.valueBytes() - (from == null ? 0 : from.object().valueBytes())));
        PeerRequest.Replicate write =
                terms.requestFor(built, fanOut.rowEpoch(), basis == Basis.OWN_RECORD, overwrites());
        WriteOffer offer = new WriteOffer(
                coordinator,
                new PeerRequest.Offer(write, command.attempt(), ageMillis()),
                dot,
                partners,
                terms.deadlineNanos(),
                this);
        coordinator.offers.open(hash, entry);
        pending = new OfferedCopy(
                entry, dot, effective, offer, node.peers().awakeClock().nanos());
        attempt.enter(WritePhase.OFFERING);
        offer.begin();
        return true;
    }

    private int ageMillis() {
        return (int) ((node.clock().nanos() - terms.begunNanos() + 999_999) / 1_000_000);
    }

    @Override
    public PeerRequest.Offer aged(PeerRequest.Offer request) {
        return new PeerRequest.Offer(request.write(), request.attempt(), ageMillis());
    }

    @Override
    public void taken() {
        OfferedCopy copy = Objects.requireNonNull(pending);
        attempt.storeOffered(copy.offer, copy.dot, copy.effective);
    }

    /** This node commits the offered copy in that record. Returns it with its own interval. */
    StoredRecord stored(StoredRecord record) {
        OfferedCopy copy = Objects.requireNonNull(pending);
        pending = null;
        StoredRecord.OwnInterval own = coordinator.offers.stored(hash, copy.entry, record.own());
        return own == record.own() ? record : new StoredRecord(record.key(), record.object(), own, record.hints());
    }

    @Override
    public void missed(VersionedObject records) {
        withdraw();
        coordinator.offerMetrics.rebuilt().increment();
        basis = Basis.MAJORITY;
        attempt.write(new RemovalReads.Observed(records));
    }

    @Override
    public void declined(Set<Refusal> refusals, @Nullable NodeId laterRing) {
        if (Objects.requireNonNull(pending).offer.isRepeated()) {
            attempt.refused(repeated());
        } else if (laterRing != null) {
            withdraw();
            attempt.beginUnderRingOf(laterRing, refusal(refusals));
        } else if (basis == Basis.OWN_RECORD
                && (refusals.contains(Refusal.NOT_READY) || refusals.contains(Refusal.RECORD_TOO_LARGE))) {
            // An owner that cannot judge the copy may still store it.
            withdraw();
            readMajority();
        } else if (!storeAlone()) {
            attempt.refused(refusal(refusals));
        }
    }

    @Override
    public void lost() {
        if (!storeAlone()) {
            attempt.refused(attempt.unanswered());
        }
    }

    /** A put of siblings that is stored alone may leave an older value, so it waits for its owners as long as it can. A window would close meanwhile. */
    @Override
    public void stalled(boolean allUnreachable) {
        long waitedNanos = node.peers().awakeClock().nanos() - Objects.requireNonNull(pending).awakeNanos;
        boolean waitedEnough = waitedNanos >= local.config().standInAfter().toNanos()
                && (command.window() != null || 2 * waitedNanos >= terms.deadlineNanos() - terms.begunNanos());
        if (allUnreachable || waitedEnough) {
            storeAlone();
        }
    }

    /** Stores the offered copy without a partner, if the write may be sloppy (rules.md O12). */
    private boolean storeAlone() {
        WriteOffer offer = Objects.requireNonNull(pending).offer;
        if (offer.hasObjection() || isRepeated() || !mayStoreAlone() || !isInTime()) {
            return false;
        }
        offer.end();
        withoutPartner();
        taken();
        return true;
    }

    private void withoutPartner() {
        coordinator.offerMetrics.withoutPartner().increment();
        basis = Basis.TOO_FEW;
    }

    private boolean mayStoreAlone() {
        return mayBeSloppy() && fanOut.othersReachable(1) > 0;
    }

    private boolean mayBeSloppy() {
        return command.mode() == Mode.SLOPPY && !removes && command.pw() <= 1;
    }

    /** After its window or its deadline, the client may have repeated the call. */
    private boolean isInTime() {
        AttemptWindow window = command.window();
        return node.clock().nanos() < terms.deadlineNanos()
                && (window == null || HybridClock.millisOf(local.hybridClock().next()) <= window.untilMillis());
    }

    private void withdraw() {
        coordinator.offers.refused(hash, Objects.requireNonNull(pending).entry);
        pending = null;
    }

    /** The attempt ends. Returns true if an owner may hold a copy that this node has not stored. */
    boolean giveUp() {
        OfferedCopy copy = pending;
        if (copy == null) {
            return false;
        }
        copy.offer.end();
        if (!copy.offer.mayBeStored()) {
            withdraw();
            return false;
        }
        pending = null;
        coordinator.offerMetrics.givenUp().increment();
        coordinator.offers.givenUp(hash, copy.entry);
        local.calls().note(call, CallVerdict.UNKNOWN);
        return true;
    }

    Failure repeated() {
        return unknown("the client has repeated this write");
    }

    private Failure unknown(String cause) {
        return Failure.of(Failure.Kind.QUORUM_NOT_MET)
                .with("node", node.self())
                .with("replicas", owners)
                .with("cause", cause);
    }

    /** No other owner stores the write, for these reasons. */
    private Failure refusal(Set<Refusal> refusals) {
        Failure.Kind kind = refusals.contains(Refusal.OVERLOADED)
                ? Failure.Kind.OVERLOADED
                : refusals.contains(Refusal.STORAGE_FULL)
                        ? Failure.Kind.STORAGE_FULL
                        : refusals.contains(Refusal.RECORD_TOO_LARGE)
                                ? Failure.Kind.TOO_MANY_SIBLINGS
                                : Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE;
        return Failure.of(kind)
                .with("node", node.self())
                .with("required", command.w())
                .with("replicas", owners)
                .with(
                        "cause",
                        refusals.isEmpty()
                                ? "no other owner is reachable"
                                : "the other owners have refused the write: " + refusals);
    }

    private Duration halfOfTimeLeft() {
        return node.timeUntil(terms.deadlineNanos()).dividedBy(2);
    }
}
