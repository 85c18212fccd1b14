package dev.quorate.server.grpc;

import com.google.protobuf.ByteString;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import dev.quorate.proto.admin.v1.GetFamilyResponse;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import io.grpc.stub.StreamObserver;

/** What a member says about founding: that it is done, and what a cluster needs that is to be linked with this one. Runs on the event loop. */
public final class FoundingGrpcService extends FoundingServiceGrpc.FoundingServiceImplBase {
    private final ClusterSettings cluster;
    private final CurrentRing ring;

    public FoundingGrpcService(ClusterSettings cluster, CurrentRing ring) {
        this.cluster = cluster;
        this.ring = ring;
    }

    @Override
    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> observer) {
        boolean byFiles = ring.state().nodes().values().stream()
                .anyMatch(node -> node.uuid().isEmpty());
        Answers.fail(
                observer,
                StatusMapping.alreadyFounded(
                        "Node " + cluster.node() + " is a member of cluster " + cluster.clusterName() + " ("
                                + cluster.clusterId() + "). Nothing was changed.",
                        byFiles));
    }

    @Override
    public void getFamily(GetFamilyRequest request, StreamObserver<GetFamilyResponse> observer) {
        ByteString family = ByteString.copyFrom(NewCharter.familyOf(cluster, ring.state()));
        Answers.send(observer, GetFamilyResponse.newBuilder().setFamily(family).build());
    }
}
