package dev.quorate.server.grpc.join;

import com.google.protobuf.ByteString;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import dev.quorate.proto.admin.v1.GetFamilyResponse;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.peer.ClusterSettings;
import io.grpc.stub.StreamObserver;

/** What a member says about founding: that it is done, and what a cluster needs that is to be linked with this one. Runs on the event loop. */
public final class FoundingGrpcService extends FoundingServiceGrpc.FoundingServiceImplBase {
    private final ClusterSettings cluster;
    private final CurrentRing ring;
    private final boolean forOperators;

    /** @param forOperators false on the port for clients, which a cluster without users opens to callers who must not have its secrets */
    public FoundingGrpcService(ClusterSettings cluster, CurrentRing ring, boolean forOperators) {
        this.forOperators = forOperators;
        this.cluster = cluster;
        this.ring = ring;
    }

    @Override
    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> observer) {
        Answers.fail(
                observer,
                StatusMapping.alreadyFounded(
                        "Node " + cluster.node() + " is a member of cluster " + cluster.clusterName() + " ("
                                + cluster.clusterId() + "). Nothing was changed.",
                        ring.state().isFoundedByFiles()));
    }

    @Override
    public void getFamily(GetFamilyRequest request, StreamObserver<GetFamilyResponse> observer) {
        if (!forOperators) {
            Answers.fail(
                    observer,
                    StatusMapping.unknownMethod(
                            FoundingServiceGrpc.getGetFamilyMethod().getFullMethodName()));
            return;
        }
        ByteString family = ByteString.copyFrom(NewCharter.familyOf(cluster, ring.state()));
        Answers.send(observer, GetFamilyResponse.newBuilder().setFamily(family).build());
    }
}
