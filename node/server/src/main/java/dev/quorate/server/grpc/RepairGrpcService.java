package dev.quorate.server.grpc;

import dev.quorate.core.NodeCore;
import dev.quorate.core.antientropy.RepairStatus;
import dev.quorate.core.model.NodeId;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.admin.v1.StartRepairRequest;
import dev.quorate.proto.admin.v1.StartRepairResponse;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Starts anti-entropy and shows its state. */
public final class RepairGrpcService extends RepairServiceGrpc.RepairServiceImplBase {
    private final NodeId self;
    private final NodeCore core;

    public RepairGrpcService(NodeId self, NodeCore core) {
        this.self = self;
        this.core = core;
    }

    @Override
    public void startRepair(StartRepairRequest request, StreamObserver<StartRepairResponse> observer) {
        @Nullable NodeId peer;
        try {
            peer = request.getPeer().isEmpty() ? null : NodeId.parse(request.getPeer());
        } catch (IllegalArgumentException malformed) {
            Answers.invalid(observer, "peer", malformed.getMessage());
            return;
        }
        if (peer == null) {
            core.shard().links().compare();
        }
        int peers = core.shard().antiEntropy().repair(peer);
        if (peer != null && peers == 0) {
            Answers.invalid(observer, "peer", peer + " owns no slot together with " + self);
            return;
        }
        var answer = StartRepairResponse.newBuilder().setNode(self.toString()).setPeers(peers);
        Answers.send(observer, answer.build());
    }

    @Override
    public void getRepairStatus(GetRepairStatusRequest request, StreamObserver<GetRepairStatusResponse> observer) {
        RepairStatus status = core.shard().antiEntropy().status();
        GetRepairStatusResponse.Builder response = GetRepairStatusResponse.newBuilder()
                .setNode(self.toString())
                .setRecoveringSlots(status.recoveringSlots())
                .setSuspectLeaves(status.suspectLeaves())
                .setScrubbedLeaves(status.scrubbedLeaves())
                .setDamagedRecords(status.damagedRecords());
        for (RepairStatus.PeerStatus peer : status.peers()) {
            response.addPeers(GetRepairStatusResponse.Peer.newBuilder()
                    .setNode(peer.node().toString())
                    .setState(peer.state().name())
                    .setSharedSlots(peer.sharedSlots())
                    .setRecoveringSlots(peer.recoveringSlots())
                    .setLastCompleteMillisAgo(peer.lastCompleteMillisAgo())
                    .setSlotsDone(peer.slotsDone())
                    .setSlotsInExchange(peer.slotsInExchange())
                    .setKeysLeft(peer.keysLeft())
                    .setMillisLeft(peer.millisLeft())
                    .setComparedKeys(peer.comparedKeys())
                    .setPulledKeys(peer.pulled())
                    .setPushedKeys(peer.pushed())
                    .setCompletedExchanges(peer.completedExchanges())
                    .setProblem(peer.problem()));
        }
        Answers.send(observer, response.build());
    }
}
