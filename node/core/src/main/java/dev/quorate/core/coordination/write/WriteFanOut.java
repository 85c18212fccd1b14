package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.WriteQuorum;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.operation.Report;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.replica.HintKeeper;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends one write to every position of its row: to the owner there or, if the write is sloppy and the owner is
 * unreachable, refuses or does not answer, to a fallback. If no node stores the write for an owner, this node keeps the
 * hint. Confined to the event loop.
 */
final class WriteFanOut {
    /** With less time left, a deferred request could time out, and leave a needless hint. */
    private static final Duration LEAST_TIME_TO_DEFER = PeerTransport.DEFERRAL.multipliedBy(4);

    /** Receives each decision except to wait. */
    interface QuorumListener {
        void decided(WriteQuorum.WriteDecision decision);

        /** The owner of a position has answered, or will not. Called before the decision that follows from it. */
        default void heard(int position, Contest contest) {}

        /** An owner or a fallback has stored the write, or an owner has failed. Also called before the decision. */
        default void replicaEnded(NodeId replica, boolean stored) {}
    }

    /** Whose answer a position waits for. */
    private enum Awaited {
        NOBODY,
        OWNER,
        FALLBACK,
        BOTH;

        /** A request went to the {@link #OWNER} or to a {@link #FALLBACK}. */
        Awaited and(Awaited asked) {
            return this == NOBODY || this == asked ? asked : BOTH;
        }

        /** Such a request has ended. */
        Awaited without(Awaited ended) {
            if (this == BOTH) {
                return ended == OWNER ? FALLBACK : OWNER;
            }
            return this == ended ? NOBODY : this;
        }

        boolean includes(Awaited one) {
            return this == one || this == BOTH;
        }
    }

    /** The hint for the owner of a position. It only moves down this list. */
    private enum HintState {
        NONE,
        /** This node was to keep one; there may have been no room. */
        TRIED,
        /** It is in the batch that writes the object here. */
        COMMITTING,
        /** It is durable, here or on a fallback. */
        STORED
    }

    // Links of FallbackTimer, here so that watching a write needs no object.
    long lateAtNanos;
    boolean watched;

    @Nullable
    WriteFanOut watchedBefore;

    @Nullable
    WriteFanOut watchedAfter;

    private final WriteCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final HintKeeper keeper;
    private final Key key;
    private final KeyHash hash;
    // Changes when an owner refuses because another node has replaced it.
    private List<NodeId> owners;
    private long rowEpoch;
    private final boolean sloppy;
    private final long deadlineNanos;
    private final QuorumListener listener;
    // These change when the write continues under another phase of raising the replicas.
    private WriteQuorum quorum;
    private int ownPosition;
    private long phaseEpoch;
    private boolean otherPhase;
    private boolean durableHere;
    private PeerRequest.@Nullable Replicate sent;
    private @Nullable List<NodeId> asked;
    private Position @Nullable [] positions;
    /** A bit for each position whose request may still be deferred. */
    private int spare;

    private boolean over;

    WriteFanOut(
            WriteCoordinator coordinator,
            Key key,
            KeyHash hash,
            List<NodeId> owners,
            Mode mode,
            long deadlineNanos,
            WriteQuorum quorum,
            QuorumListener listener) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.keeper = coordinator.replicaSide.keeper();
        this.key = key;
        this.hash = hash;
        this.owners = owners;
        this.rowEpoch = ownership.rowEpoch(hash);
        this.sloppy = mode == Mode.SLOPPY;
        this.deadlineNanos = deadlineNanos;
        this.quorum = quorum;
        this.phaseEpoch = ownership.phaseEpoch();
        this.listener = listener;
        int own = owners.indexOf(node.self());
        this.ownPosition = own >= 0 ? own : positionAsFallback();
    }

    WriteQuorum quorum() {
        return quorum;
    }

    /**
     * Whether this node counts for a position of the row. It does unless it owns nothing of the key and has no room for
     * more hints.
     */
    boolean hasOwnPosition() {
        followPhaseBeforeSending();
        return ownPosition >= 0;
    }

    /**
     * Whether this node may hold the object: as an owner, or with a hint for one. Checked again right before the write.
     */
    boolean mayHoldHere(@Nullable StoredRecord held) {
        if (!hasOwnPosition()) {
            return false;
        }
        if (owns()) {
            return true;
        }
        if (!ownership.mayBeFallback(hash)) {
            return false;
        }
        NodeId owner = owners.get(ownPosition);
        return held != null && held.hintFor(owner) != null || keeper.hasRoomFor(owner);
    }

    /**
     * The position at which this node counts as a fallback, preferably that of an unreachable owner; -1 if there is no
     * room for a hint.
     */
    private int positionAsFallback() {
        int best = -1;
        for (int position = 0; position < owners.size(); position++) {
            NodeId owner = owners.get(position);
            if (quorum.counts(position) && keeper.hasRoomFor(owner) && (best < 0 || !node.reachable(owner))) {
                best = position;
                if (!node.reachable(owner)) {
                    break;
                }
            }
        }
        return best;
    }

    /** Number of reachable fallbacks, at most {@code most}. */
    int othersReachable(int most) {
        if (!sloppy) {
            return 0;
        }
        int found = 0;
        for (NodeId other : coordinator.fallbacks.of(hash, owners.size(), owners.get(0))) {
            if (found < most
                    && node.reachable(other)
                    && (!quorum.isLocal() || coordinator.datacenter.contains(other))) {
                found++;
            }
        }
        return found;
    }

    /**
     * Chooses a fallback for each unreachable owner. If there is none, this node keeps the hint, in the same commit
     * that writes the object.
     */
    StoredRecord plan(StoredRecord record) {
        StoredRecord hinted = record;
        for (Position position : positions()) {
            hinted = position.plan(hinted);
        }
        return hinted;
    }

    /** Made right before the object is written and sent: both steps must take the same owners for reachable. */
    private Position[] positions() {
        Position[] all = positions;
        if (all == null) {
            followPhaseBeforeSending();
            all = new Position[owners.size()];
            for (int index = 0; index < all.length; index++) {
                all[index] = new Position(index);
            }
            positions = all;
        }
        return all;
    }

    private boolean isOfFormerPhase() {
        return phaseEpoch != ownership.phaseEpoch();
    }

    /** A new owner may have copied the slot from here while the write waited for its record (rules.md H3). */
    private void followPhaseBeforeSending() {
        if (positions == null && isOfFormerPhase()) {
            enterPresentPhase();
            ownPosition = ownPosition >= 0 ? ownPosition : positionAsFallback();
        }
    }

    private void enterPresentPhase() {
        phaseEpoch = ownership.phaseEpoch();
        otherPhase = true;
        rowEpoch = ownership.rowEpoch(hash);
        owners = ownership.writeOwners(key, hash);
        ownPosition = owners.indexOf(node.self());
        quorum.supersede();
        quorum = quorum.successor(coordinator.quorums, key, owners);
        asked = null;
        positions = null;
    }

    /** Sends the same object to the owners of the present phase. Of all earlier copies, only that of this node as an owner counts (rules.md H3). */
    private void sendUnderPresentPhase() {
        coordinator.fallbackTimer.forget(this);
        enterPresentPhase();

        send(Objects.requireNonNull(sent).underRow(rowEpoch), null);
        if (durableHere) {
            countOwnCopy();
        }
    }

    /** Sends the object. Peers first, before this node's own sync: their network and disk time overlaps with ours. */
    void start(VersionedObject written, long asOf, boolean conditional) {
        followPhaseBeforeSending();
        start(PeerRequest.Replicate.toOwner(key, written, rowEpoch, asOf, conditional), null);
    }

    /** @param offer its owners have the write already, and their answers count; null if the write was not offered */
    void start(PeerRequest.Replicate request, @Nullable WriteOffer offer) {
        Check.state(sent == null, "a write is sent once");
        followPhaseBeforeSending();
        send(request.rowEpoch() == rowEpoch ? request : request.underRow(rowEpoch), otherPhase ? null : offer);
    }

    long rowEpoch() {
        return rowEpoch;
    }

    private void send(PeerRequest.Replicate request, @Nullable WriteOffer offer) {
        sent = request;
        Duration left = left();
        // A majority judges plain and conditional writes, and a write with W=1 should not stay on one disk for longer.
        int needed = Math.max(quorum.required(), owners.size() / 2 + 1);
        // A joint quorum needs certain owners (rules.md H1).
        boolean mayDefer = owns() && ownership.raiseOf(key) == null && left.compareTo(LEAST_TIME_TO_DEFER) >= 0;
        spare = mayDefer ? coordinator.reads.spareOwners(key, owners, needed) : 0;
        spare = spare == 0 || offer == null ? spare : spareBeside(offer);
        boolean waits = false;
        for (Position position : positions()) {
            if (position.index != ownPosition) {
                position.start(request, left, offer == null ? null : offer.callTo(position.owner()));
                waits |= position.awaited.includes(Awaited.OWNER);
            }
        }
        boolean canBeReplaced = sloppy && owners.size() < node.table().members().size();
        if (canBeReplaced && waits && !over) {
            coordinator.fallbackTimer.watch(this);
        }
    }

    /** The order of the owners may have changed since the offer. Each spare owner that has got it frees one of the needed ones. */
    private int spareBeside(WriteOffer offer) {
        int without = 0;
        for (int position = 0; position < owners.size(); position++) {
            without |= position != ownPosition && offer.callTo(owners.get(position)) == null ? 1 << position : 0;
        }
        int chosen = spare & without;
        while (Integer.bitCount(chosen) < Integer.bitCount(spare) && chosen != without) {
            chosen |= Integer.highestOneBit(without & ~chosen);
        }
        return chosen;
    }

    /** The needed owners have not all stored the write, or cannot tell whether it is alone. */
    void hurrySpareOwners() {
        int deferred = spare;
        spare = 0;
        for (int position = 0; position < owners.size(); position++) {
            if ((deferred & 1 << position) != 0) {
                node.peers().hurry(owners.get(position));
            }
        }
    }

    /** This node holds the object durably. */
    void heldHere() {
        for (Position position : positions()) {
            if (position.hint == HintState.COMMITTING) {
                position.hint = HintState.STORED;
            }
        }
        listener.replicaEnded(node.self(), true);
        durableHere = true;
        countOwnCopy();
    }

    private void countOwnCopy() {
        if (ownPosition >= 0) {
            tell(quorum.acknowledged(ownPosition, node.self(), owns()));
        }
    }

    /**
     * The client has its answer, or the write has failed. Answers still count for hints, but no further fallback is
     * asked.
     */
    void over() {
        over = true;
        coordinator.fallbackTimer.forget(this);
    }

    int ownPosition() {
        return ownPosition;
    }

    Report report(int required, Contest contest, Overwrite overwrite) {
        List<NodeId> keptFor = List.of();
        for (Position position : positions()) {
            if (position.hint == HintState.STORED) {
                keptFor = new ArrayList<>(keptFor);
                keptFor.add(position.owner());
            }
        }
        return new Report(
                node.self(),
                List.copyOf(quorum.acknowledged()),
                otherPhase ? quorum.required() : required,
                quorum.primaries(),
                keptFor,
                contest,
                overwrite);
    }

    /**
     * Owners have not answered for so long that fallbacks are asked as well. An owner with a busy line is still receiving, and a copy for a fallback and
     * its hint would only triple that traffic.
     *
     * @return whether such an owner needs another look later
     */
    boolean ownersAreLate() {
        boolean lookAgain = false;
        for (Position position : positions()) {
            boolean late = !over && position.awaited == Awaited.OWNER && !quorum.isHeld(position.index);
            if (late
                    && node.peers()
                            .wasLineBusyWithin(position.owner(), local.config().standInAfter())) {
                lookAgain = true;
            } else if (late && coordinator.fallbackTimer.mayAsk()) {
                position.askNextFallback();
            }
        }
        return lookAgain && !over;
    }

    private boolean owns() {
        return ownPosition >= 0 && owners.get(ownPosition).equals(node.self());
    }

    private Duration left() {
        return node.timeUntil(deadlineNanos);
    }

    /** The best fallback that was not asked yet, so that no node counts for two positions. */
    private @Nullable NodeId nextFallback(int position) {
        if (!sloppy) {
            return null;
        }
        for (NodeId other : coordinator.fallbacks.of(hash, owners.size(), owners.get(position))) {
            boolean used = asked != null && asked.contains(other);
            if (!used && !other.equals(node.self()) && node.reachable(other) && mayStandAt(position, other)) {
                if (asked == null) {
                    asked = new ArrayList<>(4);
                }
                asked.add(other);
                return other;
            }
        }
        return null;
    }

    /** A node counts for one position only, also if it was the fallback of another owner before. */
    private boolean mayCountAt(int position, NodeId owner) {
        boolean elsewhere = owners.contains(owner) && owners.indexOf(owner) != position;
        boolean wasFallback = asked != null && asked.contains(owner);
        return !elsewhere
                && !wasFallback
                && !owner.equals(node.self())
                && node.reachable(owner)
                && (!quorum.counts(position) || mayStandAt(position, owner));
    }

    /** In a local quorum only near nodes count, and none of them is spent on a position that does not count. */
    private boolean mayStandAt(int position, NodeId other) {
        return !quorum.isLocal() || quorum.counts(position) == coordinator.datacenter.contains(other);
    }

    private void tell(WriteQuorum.WriteDecision decision) {
        if (decision != WriteQuorum.WriteDecision.WAIT) {
            listener.decided(decision);
        }
    }

    /** One position of the row. It receives the answers of its owner. */
    private final class Position implements PeerCalls.Waiter {
        private final int index;
        private final boolean ownerReachable;
        private Awaited awaited = Awaited.NOBODY;
        private HintState hint = HintState.NONE;
        private @Nullable NodeId plannedFallback;
        private boolean askedUnderNewRow;
        private boolean awaitsOffer;

        Position(int index) {
            this.index = index;
            this.ownerReachable = node.reachable(owner());
        }

        /** Whether the write was sent anew under another phase, so that answers to this position no longer count. */
        private boolean isAbandoned() {
            return index >= positions().length || positions()[index] != this;
        }

        NodeId owner() {
            return owners.get(index);
        }

        StoredRecord plan(StoredRecord record) {
            boolean fallbackIsHere = index == ownPosition && !owns();
            if (ownerReachable && !fallbackIsHere) {
                return record;
            }
            plannedFallback = fallbackIsHere ? null : nextFallback(index);
            if (plannedFallback != null) {
                return record;
            }
            // An owner would drop a hint for a vacant member at once.
            StoredRecord hinted =
                    owns() && node.ring().state().isVacant(owner()) ? record : keeper.withHint(record, owner());
            hint = hinted.hintFor(owner()) == null ? HintState.TRIED : HintState.COMMITTING;
            if (hinted != record) {
                keeper.kept();
            }
            return hinted;
        }

        void start(PeerRequest.Replicate request, Duration left, WriteOffer.@Nullable Call offered) {
            NodeId fallback = plannedFallback;
            if (fallback != null) {
                listener.heard(index, Contest.UNKNOWN);
                tell(quorum.ownerFailed(index));
                ask(fallback);
            } else if (ownerReachable && offered != null) {
                awaited = awaited.and(Awaited.OWNER);
                awaitsOffer = true;
                offered.passTo(this);
            } else if (ownerReachable) {
                askOwner(request, left, (spare & 1 << index) != 0);
            } else {
                // A write that is replicated again is stored already, so no fallback was chosen for it.
                ownerFailed(true);
            }
        }

        private void askOwner(PeerRequest.Replicate request, Duration left, boolean deferred) {
            awaited = awaited.and(Awaited.OWNER);
            node.peers().call(owner(), quorum.counts(index) ? request : request.beyondQuorum(), left, deferred, this);
        }

        @Override
        public void answered(PeerReply reply) {
            if (isAbandoned()) {
                return;
            }
            awaited = awaited.without(Awaited.OWNER);
            if (reply instanceof PeerReply.Replicated stored) {
                listener.replicaEnded(owner(), true);
                listener.heard(index, stored.contest());
                tell(quorum.acknowledged(index, owner(), true));
            } else if (awaitsOffer) {
                // The copy is settled by now, so the reasons against its offer no longer hold.
                awaitsOffer = false;
                hurrySpareOwners();
                askOwner(Objects.requireNonNull(sent), left(), false);
            } else if (!askUnderNewRow(owner(), reply)) {
                ownerFailed(reply.refusal() != PeerReply.Refusal.NOT_OWNER);
            }
        }

        @Override
        public void failed(PeerCalls.CallFailure failure) {
            if (isAbandoned()) {
                return;
            }
            awaited = awaited.without(Awaited.OWNER);
            ownerFailed(true);
        }

        private void ownerFailed(boolean mayHaveItLater) {
            hurrySpareOwners();
            listener.replicaEnded(owner(), false);
            listener.heard(index, Contest.UNKNOWN);
            tell(quorum.ownerFailed(index));
            if (!quorum.isHeld(index) && !awaited.includes(Awaited.FALLBACK) && !askNextFallback()) {
                lose(mayHaveItLater);
            }
        }

        /** Returns false if there is none, or the write is over. */
        boolean askNextFallback() {
            NodeId fallback = over ? null : nextFallback(index);
            if (fallback != null) {
                ask(fallback);
            }
            return fallback != null;
        }

        private void ask(NodeId fallback) {
            keeper.asked();
            awaited = awaited.and(Awaited.FALLBACK);
            PeerRequest request =
                    Objects.requireNonNull(sent).underRow(rowEpoch).keptFor(owner());
            node.peers()
                    .call(fallback, request, left(), reply -> answered(fallback, reply), failure -> fallbackFailed());
        }

        private void answered(NodeId fallback, PeerReply reply) {
            if (isAbandoned()) {
                return;
            }
            awaited = awaited.without(Awaited.FALLBACK);
            if (reply instanceof PeerReply.Replicated) {
                listener.replicaEnded(fallback, true);
                hint = HintState.STORED;
                tell(quorum.acknowledged(index, fallback, false));
            } else if (!askUnderNewRow(fallback, reply)) {
                fallbackFailed();
            }
        }

        private void fallbackFailed() {
            if (isAbandoned()) {
                return;
            }
            awaited = awaited.without(Awaited.FALLBACK);
            if (!quorum.isHeld(index) && !askNextFallback() && !awaited.includes(Awaited.OWNER)) {
                lose(true);
            }
        }

        /**
         * The row has changed during this write: sends the write to the present owner of the position, once.
         *
         * @return false if the node refused for another reason, or this was tried before
         */
        private boolean askUnderNewRow(NodeId refusing, PeerReply reply) {
            if (reply.refusal() != PeerReply.Refusal.STALE_RING || askedUnderNewRow) {
                return false;
            }
            askedUnderNewRow = true;
            hurrySpareOwners();
            // Until the new row is known, this position counts as waiting for its owner.
            awaited = awaited.and(Awaited.OWNER);
            local.whole().fetchRing(refusing, this::askNewOwner);
            return true;
        }

        private void askNewOwner() {
            if (isAbandoned()) {
                return;
            }
            if (isOfFormerPhase()) {
                if (!over && !quorum.isSettled()) {
                    if (owns()) {
                        sendUnderPresentPhase();
                    } else {
                        // The copy of a fallback may have been delivered and deleted, so it cannot count at another
                        // position.
                        tell(quorum.lost(index));
                    }
                    return;
                }
                quorum.supersede();
            }
            awaited = awaited.without(Awaited.OWNER);
            List<NodeId> row = ownership.writeOwners(key, hash);
            if (index >= row.size() || !mayCountAt(index, row.get(index))) {
                ownerFailed(false);
                return;
            }
            rowEpoch = ownership.rowEpoch(hash);
            owners = new ArrayList<>(owners);
            owners.set(index, row.get(index));
            askOwner(Objects.requireNonNull(sent).underRow(rowEpoch), left(), false);
        }

        private void lose(boolean mayHaveItLater) {
            tell(quorum.lost(index));
            if (mayHaveItLater && hint == HintState.NONE) {
                hint = HintState.TRIED;
                keeper.keep(key, hash, owner());
            }
        }
    }
}
