package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.OfferRules;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Offers one copy of a write to its partner, and to the next owners if that is late or cannot store it (rules.md O8 to O10). It ends when an owner takes
 * the copy, or when all that got it have refused. Confined to the event loop.
 */
final class WriteOffer implements Runnable {
    /** Receives one of the first four results, unless it ends the offer itself. */
    interface OfferListener {
        void taken();

        /** The copy is stored nowhere, since it has missed something in these records. They make a majority with that of this node. */
        void missed(VersionedObject records);

        /** The copy is stored nowhere, and no owner has sent its record. {@code laterRing} is an owner with a later row of the key, or null. */
        void declined(Set<PeerReply.Refusal> refusals, @Nullable NodeId laterRing);

        /** An owner may have stored the copy, and will never say so. */
        void lost();

        /** No owner has taken the copy or objected to it, and all that may still answer seem to be away. It is called again while that lasts. */
        void stalled(boolean allUnreachable);

        /** The request as it leaves now. */
        PeerRequest.Offer aged(PeerRequest.Offer request);
    }

    private enum CallState {
        ASKED,
        TAKEN,
        REFUSED,
        /** The owner may have taken it. */
        LOST
    }

    private final WriteCoordinator coordinator;
    private final NodeContext node;
    private final Dot dot;
    private final long deadlineNanos;
    private final OfferListener listener;
    private final List<NodeId> untried;
    private final List<Call> calls = new ArrayList<>(2);

    private PeerRequest.Offer request;
    private @Nullable VersionedObject missed;
    private @Nullable Set<PeerReply.Refusal> refusals;
    private @Nullable NodeId laterRing;
    private boolean repeated;
    private boolean over;
    private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;

    /** @param partners the other owners, best first; not empty. The offer takes the list */
    WriteOffer(
            WriteCoordinator coordinator,
            PeerRequest.Offer request,
            Dot dot,
            List<NodeId> partners,
            long deadlineNanos,
            OfferListener listener) {
        this.coordinator = coordinator;
        this.node = coordinator.local.node();
        this.request = request;
        this.dot = dot;
        this.untried = partners;
        this.deadlineNanos = deadlineNanos;
        this.listener = listener;
    }

    void begin() {
        timer = node.timers().after(PeerTransport.DEFERRAL, this);
        askNext();
    }

    /** What this node has to store: the copy, and any later writes of its own that an owner has shown. */
    VersionedObject object() {
        return request.write().object();
    }

    /** Whether an owner has refused because the client has repeated the call. */
    boolean isRepeated() {
        return repeated;
    }

    /** Whether an owner has answered with a reason why this copy must not be stored without it. An overloaded one may hold what the copy has missed. */
    boolean hasObjection() {
        return missed != null
                || repeated
                || laterRing != null
                || refusals != null && refusals.contains(PeerReply.Refusal.OVERLOADED);
    }

    /** Whether an owner has stored the copy, or may have. */
    boolean mayBeStored() {
        return calls.stream().anyMatch(call -> call.state != CallState.REFUSED);
    }

    /** Asks no further owner, and tells the listener nothing more. */
    void end() {
        over = true;
        timer.cancel();
    }

    /** The call that will say when the owner has synced the copy, or has said so; null if there is none. */
    @Nullable
    Call callTo(NodeId owner) {
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            if (call.owner.equals(owner) && (call.state == CallState.ASKED || call.state == CallState.TAKEN)) {
                return call;
            }
        }
        return null;
    }

    private void askNext() {
        // An owner that gets the offer and never answers prevents a second build, so a quiet one comes last.
        int next = node.peers().hasQuietPeer() ? Math.max(0, firstAnswering()) : 0;
        ask(untried.remove(next));
    }

    private int firstAnswering() {
        for (int i = 0; i < untried.size(); i++) {
            if (coordinator.answers(untried.get(i))) {
                return i;
            }
        }
        return -1;
    }

    private void ask(NodeId owner) {
        Call call = new Call(owner, request.write().conditional());
        request = calls.isEmpty() ? request : listener.aged(request);
        calls.add(call);
        node.peers().call(owner, request, node.timeUntil(deadlineNanos), call);
    }

    /** The owners are late. */
    @Override
    public void run() {
        timer = node.timers().after(ReadCoordinator.WATCH_INTERVAL, this);
        if (missed != null || repeated) {
            return;
        }
        boolean anyAnswers =
                calls.stream().anyMatch(call -> call.state == CallState.ASKED && coordinator.answers(call.owner));
        if (!untried.isEmpty() && (!anyAnswers || firstAnswering() >= 0)) {
            coordinator.offerMetrics.hedged().increment();
            askNext();
        } else if (!anyAnswers) {
            listener.stalled(
                    calls.stream().noneMatch(call -> call.state == CallState.ASKED && node.reachable(call.owner)));
        }
    }

    private void refused(Call call, PeerReply reply) {
        if (reply instanceof PeerReply.ReadReply read && read.object() != null && call.conditional) {
            refusedWithRecord(call.owner, read.object());
            return;
        }
        if (reply == PeerReply.Offered.REPEATED) {
            repeated = true;
        } else {
            laterRing = reply.refusal() == PeerReply.Refusal.STALE_RING ? call.owner : laterRing;
            refusals = refusals == null ? EnumSet.noneOf(PeerReply.Refusal.class) : refusals;
            refusals.add(reply instanceof PeerReply.Refused refusal ? refusal.refusal() : PeerReply.Refusal.MALFORMED);
        }
        decide();
    }

    private void refusedWithRecord(NodeId owner, VersionedObject record) {
        if (request.write().conditional()) {
            boolean isSet = coordinator.local.keyspace().isSet(request.key());
            if (OfferRules.hasMissedBefore(dot, object(), record, isSet)) {
                missed = coordinator.merge(missed, record);
                decide();
                return;
            }
            // This node and that owner are a majority, and hold no earlier write. So the copy needs no second build,
            // which a silent owner would prevent. The record has the traces of what its later writes have replaced.
            missed = null;
            request = request.unconditional(coordinator.local.versions().merge(object(), record));
        }
        ask(owner);
    }

    private void decide() {
        if (missed == null && !repeated && !untried.isEmpty()) {
            askNext();
            return;
        }
        if (calls.stream().anyMatch(call -> call.state == CallState.ASKED)) {
            return;
        }
        end();
        // A silent owner may have stored the copy and shown it. A second one could then replace its successor.
        if (mayBeStored()) {
            listener.lost();
        } else if (missed != null) {
            listener.missed(missed);
        } else {
            listener.declined(refusals == null ? EnumSet.noneOf(PeerReply.Refusal.class) : refusals, laterRing);
        }
    }

    /** The offer at one owner. Its last answer also counts for the quorum. */
    final class Call implements PeerCalls.Waiter {
        private final NodeId owner;
        private final boolean conditional;
        private CallState state = CallState.ASKED;
        private @Nullable PeerReply lastAnswer;
        private PeerCalls.@Nullable Waiter successor;

        private Call(NodeId owner, boolean conditional) {
            this.owner = owner;
            this.conditional = conditional;
        }

        /** That waiter gets the last answer or the failure, perhaps before this returns. */
        void passTo(PeerCalls.Waiter waiter) {
            successor = waiter;
            if (lastAnswer != null) {
                waiter.answered(lastAnswer);
            }
        }

        @Override
        public void answered(PeerReply reply) {
            // The first answer may be overtaken by the second.
            boolean stored = reply == PeerReply.Offered.TAKEN
                    || reply == PeerReply.Offered.TAKEN_UNDER_OLD_ROW
                    || reply instanceof PeerReply.Replicated;
            state = stored ? CallState.TAKEN : CallState.REFUSED;
            lastAnswer = reply.isLast() ? reply : null;
            if (successor != null && reply.isLast()) {
                successor.answered(reply);
            } else if (!over && stored) {
                end();
                listener.taken();
            } else if (!over) {
                refused(this, reply);
            }
        }

        @Override
        public void failed(PeerCalls.CallFailure failure) {
            state = failure == PeerCalls.CallFailure.NOT_SENT ? CallState.REFUSED : CallState.LOST;
            if (successor != null) {
                successor.failed(failure);
            } else if (!over) {
                decide();
            }
        }
    }
}
