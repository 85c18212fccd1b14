package dev.quorate.server.grpc.join;

import com.google.protobuf.ByteString;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import dev.quorate.proto.admin.v1.GetFamilyResponse;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsRequest;
import dev.quorate.proto.admin.v1.ListStoredSnapshotsResponse;
import dev.quorate.proto.admin.v1.RestoreClusterRequest;
import dev.quorate.proto.admin.v1.RestoreClusterResponse;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.Optional;

/** What a member says about founding: that it is done, and what a cluster needs that is to be linked with this one. Runs on the event loop. */
public final class FoundingGrpcService extends FoundingServiceGrpc.FoundingServiceImplBase {
    private final ClusterSettings cluster;
    private final CurrentRing ring;
    private final TransportSecurity security;
    private final boolean forOperators;
    private final Optional<RestorePlan> restoredBy;

    /** @param forOperators false on the port for clients, which a cluster without users opens to callers who must not have its secrets */
    public FoundingGrpcService(
            ClusterSettings cluster,
            CurrentRing ring,
            TransportSecurity security,
            Path directory,
            boolean forOperators) {
        this.restoredBy = RestoreAnswers.completedIn(directory)
                .filter(plan -> plan.getClusterId().equals(cluster.clusterId()));
        this.forOperators = forOperators;
        this.cluster = cluster;
        this.ring = ring;
        this.security = security;
    }

    /** The request that has bootstrapped this cluster comes again if its answer was late or lost. */
    @Override
    public void initCluster(InitClusterRequest request, StreamObserver<InitClusterResponse> observer) {
        if (!NewCharter.clusterIdOf(request).equals(Optional.of(cluster.clusterId()))) {
            refuse(observer);
            return;
        }
        NewCharter charter;
        try {
            charter = new NewCharter(request, cluster.replication(), security);
        } catch (IllegalArgumentException invalid) {
            Answers.invalid(observer, "request", invalid.getMessage());
            return;
        }
        Answers.send(observer, charter.response(cluster.of(cluster.node(), ring.state())));
    }

    @Override
    public void listStoredSnapshots(
            ListStoredSnapshotsRequest request, StreamObserver<ListStoredSnapshotsResponse> observer) {
        refuse(observer);
    }

    @Override
    public void restoreCluster(RestoreClusterRequest request, StreamObserver<RestoreClusterResponse> observer) {
        restoredBy
                .filter(plan -> RestoreAnswers.fulfils(plan, request))
                .ifPresentOrElse(
                        plan -> Answers.send(
                                observer,
                                RestoreAnswers.response(plan).setRestored(true).build()),
                        () -> refuse(observer));
    }

    private void refuse(StreamObserver<?> observer) {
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
