package dev.quorate.core.coordination.read;

import dev.quorate.core.coordination.quorum.WriteQuorum;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocking repair of a read while the replicas are raised: stores what the read found on a quorum of the old owners and on one of all (rules.md
 * H1). The owners that answered are not enough, since the next read may belong to another phase. Confined to the event loop.
 */
final class JointRepair {
    private final ReadCoordinator coordinator;
    private final LocalReplica local;
    private final NodeContext node;
    private final GetCommand read;
    private final KeyHash hash;
    private final long deadlineNanos;
    private final Consumer<Boolean> done;
    private @Nullable WriteQuorum current;

    /** @param done called at most once, with whether both quorums hold the object */
    JointRepair(
            ReadCoordinator coordinator, GetCommand read, KeyHash hash, long deadlineNanos, Consumer<Boolean> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.read = read;
        this.hash = hash;
        this.deadlineNanos = deadlineNanos;
        this.done = done;
    }

    void send(PeerRequest.Replicate repair) {
        List<NodeId> owners = local.ownership().writeOwners(read.key(), hash);
        WriteQuorum quorum = coordinator.quorums.forRepair(read, owners);
        current = quorum;
        PeerRequest.Replicate request = repair.underRow(local.ownership().rowEpoch(hash));
        for (NodeId owner : owners) {
            Consumer<PeerReply> answered = reply -> answered(request, quorum, owners.indexOf(owner), owner, reply);
            if (owner.equals(node.self())) {
                coordinator.replicaSide.replicate(request, hash, answered);
            } else if (node.reachable(owner)) {
                node.peers()
                        .call(
                                owner,
                                request,
                                node.timeUntil(deadlineNanos),
                                answered,
                                failure -> answered.accept(PeerReply.Refused.NOT_READY));
            } else {
                answered.accept(PeerReply.Refused.NOT_READY);
            }
        }
    }

    private void answered(
            PeerRequest.Replicate request, WriteQuorum quorum, int position, NodeId owner, PeerReply reply) {
        if (ReadRepair.isSettled(reply)) {
            decide(quorum, quorum.acknowledged(position, owner, true));
        } else if (reply.refusal() == PeerReply.Refusal.STALE_RING && !owner.equals(node.self())) {
            local.whole().fetchRing(owner, () -> refused(request, quorum, position));
        } else {
            refused(request, quorum, position);
        }
    }

    private void refused(PeerRequest.Replicate request, WriteQuorum quorum, int position) {
        if (quorum == current
                && request.rowEpoch() != local.ownership().rowEpoch(hash)
                && !node.timeUntil(deadlineNanos).isZero()) {
            send(request);
        } else {
            decide(quorum, quorum.lost(position));
        }
    }

    private void decide(WriteQuorum quorum, WriteQuorum.WriteDecision decision) {
        if (quorum == current && decision != WriteQuorum.WriteDecision.WAIT) {
            current = null;
            done.accept(decision == WriteQuorum.WriteDecision.MET);
        }
    }
}
