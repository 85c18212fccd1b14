package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;

/** Tells the topology of a {@link FakeNode}'s cluster. */
final class FakeTopologyService extends TopologyServiceGrpc.TopologyServiceImplBase {
    private final FakeNode node;

    FakeTopologyService(FakeNode node) {
        this.node = node;
    }

    @Override
    public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> response) {
        GetTopologyResponse.Builder answer = GetTopologyResponse.newBuilder();
        if (node.greets && request.getKnownEpoch() != node.cluster.epoch) {
            answer.setTopology(node.cluster.topology());
        }
        node.topologiesAsked.incrementAndGet();
        if (node.starting) {
            response.onError(StatusProto.toStatusException(FakeNode.STARTING));
        } else if (node.greets) {
            var unused = node.tellsTopologyAfter.thenRun(() -> {
                response.onNext(answer.build());
                response.onCompleted();
            });
        }
    }
}
