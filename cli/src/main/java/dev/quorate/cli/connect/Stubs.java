package dev.quorate.cli.connect;

import dev.quorate.proto.admin.v1.AutoscaleServiceGrpc;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetAutoscaleRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.HintServiceGrpc;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.admin.v1.LinkServiceGrpc;
import dev.quorate.proto.admin.v1.ListLinksRequest;
import dev.quorate.proto.admin.v1.ListLinksResponse;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.ListUsersResponse;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.admin.v1.RescueServiceGrpc;
import dev.quorate.proto.admin.v1.SecurityServiceGrpc;
import dev.quorate.proto.admin.v1.SnapshotServiceGrpc;
import dev.quorate.proto.admin.v1.SnapshotStoreServiceGrpc;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;

/** The services of one node, with the deadline of one call. */
public record Stubs(ManagedChannel channel, Deadline deadline) {
    public KvServiceGrpc.KvServiceBlockingStub kv() {
        return KvServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    /** Every scan of kvctl resumes by its page token alone, so it can read buckets with a separator. */
    public ScanResponse scan(ScanRequest request) {
        return kv().scan(request.toBuilder().setKnowsGroups(true).build());
    }

    public ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public NodeServiceGrpc.NodeServiceBlockingStub node() {
        return NodeServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public InspectServiceGrpc.InspectServiceBlockingStub inspect() {
        return InspectServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public HintServiceGrpc.HintServiceBlockingStub hints() {
        return HintServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public RepairServiceGrpc.RepairServiceBlockingStub repair() {
        return RepairServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public RescueServiceGrpc.RescueServiceBlockingStub rescue() {
        return RescueServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public LinkServiceGrpc.LinkServiceBlockingStub links() {
        return LinkServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public BucketServiceGrpc.BucketServiceBlockingStub buckets() {
        return BucketServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public FoundingServiceGrpc.FoundingServiceBlockingStub founding() {
        return FoundingServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public UserServiceGrpc.UserServiceBlockingStub users() {
        return UserServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public SecurityServiceGrpc.SecurityServiceBlockingStub security() {
        return SecurityServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public AutoscaleServiceGrpc.AutoscaleServiceBlockingStub autoscale() {
        return AutoscaleServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public MonitoringServiceGrpc.MonitoringServiceBlockingStub monitoring() {
        return MonitoringServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public SnapshotServiceGrpc.SnapshotServiceBlockingStub snapshots() {
        return SnapshotServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public SnapshotStoreServiceGrpc.SnapshotStoreServiceBlockingStub snapshotStore() {
        return SnapshotStoreServiceGrpc.newBlockingStub(channel).withDeadline(deadline);
    }

    public GetAutoscaleResponse getAutoscale() {
        return autoscale().getAutoscale(GetAutoscaleRequest.getDefaultInstance());
    }

    public ListUsersResponse listUsers() {
        return users().listUsers(ListUsersRequest.getDefaultInstance());
    }

    public ListLinksResponse listLinks() {
        return links().listLinks(ListLinksRequest.getDefaultInstance());
    }

    public GetTopologyResponse getTopology() {
        return TopologyServiceGrpc.newBlockingStub(channel)
                .withDeadline(deadline)
                .getTopology(GetTopologyRequest.getDefaultInstance());
    }

    public GetClusterResponse getCluster() {
        return cluster().getCluster(GetClusterRequest.getDefaultInstance());
    }

    public GetNodeStatusResponse getNodeStatus() {
        return node().getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
    }

    /** By the standard health service: whether the node takes client operations now. */
    boolean serving() {
        return isHealthy(KvServiceGrpc.SERVICE_NAME);
    }

    /** Whether it also answers reads of all its slots. */
    public boolean ready() {
        return isHealthy("quorate.ready");
    }

    private boolean isHealthy(String service) {
        HealthCheckRequest request =
                HealthCheckRequest.newBuilder().setService(service).build();
        HealthGrpc.HealthBlockingStub health =
                HealthGrpc.newBlockingStub(channel).withDeadline(deadline);
        return health.check(request).getStatus() == ServingStatus.SERVING;
    }
}
