package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetConfigRequest;
import dev.quorate.proto.admin.v1.GetFamilyRequest;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetPlacementRequest;
import dev.quorate.proto.admin.v1.GetRingRequest;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.testing.Patience;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.grpc.testing.StreamRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a node reports about itself to clients, operators and tools. */
@SuppressWarnings("deprecation") // gRPC has no replacement for StreamRecorder.
class SingleNodeStatusTest extends SingleNodeFixture {
    @Test
    void theTopologyHasTheOwnersOfKeys() {
        Topology topology = TopologyServiceGrpc.newBlockingStub(
                        nodes.channel(nodes.node(1).clientAddress()))
                .getTopology(GetTopologyRequest.getDefaultInstance())
                .getTopology();

        assertThat(topology.getLog2Slots()).isEqualTo(6);
        assertThat(topology.getOwnersList()).hasSize(64).containsOnly(0);
        assertThat(topology.getNodes(0).getClientAddress())
                .isEqualTo(nodes.node(1).clientAddress().toString());
        assertThat(topology.getBucketsList())
                .extracting(Topology.Bucket::getName)
                .containsExactly("careful", "default", "side-by-side");
        assertThat(topology.getHashSeed().size()).isEqualTo(16);
        assertThat(TopologyServiceGrpc.newBlockingStub(
                                nodes.channel(nodes.node(1).clientAddress()))
                        .getTopology(GetTopologyRequest.newBuilder()
                                .setKnownEpoch(topology.getEpoch())
                                .build())
                        .hasTopology())
                .isFalse();
    }

    @Test
    void operatorsSeeTheNodeTheRingAndTheKey() {
        var admin = nodes.channel(nodes.node(1).adminAddress());
        kv.put(put("inspected", "secret value").build());

        var status = NodeServiceGrpc.newBlockingStub(admin).getNodeStatus(GetNodeStatusRequest.getDefaultInstance());
        assertThat(status.getState()).isEqualTo("READY");
        assertThat(status.getBoot() >>> 32).as("start number").isEqualTo(1);
        assertThat(status.getSyncedLsn()).isPositive();
        assertThat(status.getDurability()).isEqualTo("sync");

        var cluster = ClusterServiceGrpc.newBlockingStub(admin).getCluster(GetClusterRequest.getDefaultInstance());
        assertThat(cluster.getMembers(0).getReachable()).isTrue();
        assertThat(cluster.getMembers(0).getSlots()).isEqualTo(64);
        assertThat(ClusterServiceGrpc.newBlockingStub(admin)
                        .getRing(GetRingRequest.getDefaultInstance())
                        .getRowsList())
                .hasSize(64);

        var inspect = InspectServiceGrpc.newBlockingStub(admin);
        var placement = inspect.getPlacement(
                GetPlacementRequest.newBuilder().setKey(utf8("inspected")).build());
        assertThat(placement.getOwnersList()).containsExactly("n1");
        var replicas = inspect.inspectKey(
                InspectKeyRequest.newBuilder().setKey(utf8("inspected")).build());
        assertThat(replicas.getSlot()).isEqualTo(placement.getSlot());
        assertThat(replicas.getReplicas(0).getPresent()).isTrue();
        assertThat(replicas.getReplicas(0).getContextList()).isNotEmpty();
        assertThat(replicas.getReplicas(0).getSiblings(0).getValue().toStringUtf8())
                .isEqualTo("secret value");

        String metrics = NodeServiceGrpc.newBlockingStub(admin)
                .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                .getText();
        assertThat(metrics)
                .contains(
                        "quorate_client_write_seconds_bucket", "quorate_operations_in_flight", "jvm_memory_used_bytes");
        assertThat(NodeServiceGrpc.newBlockingStub(admin)
                        .getConfig(GetConfigRequest.getDefaultInstance())
                        .getYaml())
                .contains("clusterKey: \"***\"")
                .contains("replicas: 3");
    }

    @Test
    void healthReportsAliveAndReady() {
        var health = HealthGrpc.newBlockingStub(nodes.channel(nodes.node(1).clientAddress()));

        assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(ServingStatus.SERVING);
        assertThat(health.check(HealthCheckRequest.newBuilder()
                                .setService("quorate.kv.v1.KvService")
                                .build())
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void toolsFindTheServicesOfTheClientAndAdministrationPorts() {
        assertThat(services(nodes.node(1).clientAddress()))
                .contains(KvServiceGrpc.SERVICE_NAME, TopologyServiceGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME)
                .contains("grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection")
                .filteredOn(service -> !service.equals(FoundingServiceGrpc.SERVICE_NAME))
                .noneMatch(service -> service.contains("admin") || service.contains("channelz"));
        assertThat(services(nodes.node(1).adminAddress()))
                .contains(ClusterServiceGrpc.SERVICE_NAME, NodeServiceGrpc.SERVICE_NAME, "grpc.channelz.v1.Channelz")
                .doesNotContain(KvServiceGrpc.SERVICE_NAME);
        assertThat(reflection(nodes.node(1).peerAddress(), ServerReflectionRequest.getDefaultInstance()))
                .singleElement()
                .satisfies(event -> assertThat(
                                Status.fromThrowable((Throwable) event).getCode())
                        .isEqualTo(Status.Code.UNIMPLEMENTED));
    }

    @Test
    void onlyTheAdministrationPortTellsTheSecretsOfTheCluster() {
        GetFamilyRequest request = GetFamilyRequest.getDefaultInstance();
        var forClients =
                FoundingServiceGrpc.newBlockingStub(nodes.channel(nodes.node(1).clientAddress()));

        assertThat(FoundingServiceGrpc.newBlockingStub(nodes.admin(1))
                        .getFamily(request)
                        .getFamily())
                .isNotEmpty();
        assertThatThrownBy(() -> forClients.getFamily(request)).hasMessageContaining("UNIMPLEMENTED");
    }

    private List<String> services(Address address) {
        ServerReflectionRequest list =
                ServerReflectionRequest.newBuilder().setListServices("").build();
        return reflection(address, list).stream()
                .flatMap(
                        event -> ((ServerReflectionResponse) event).getListServicesResponse().getServiceList().stream())
                .map(ServiceResponse::getName)
                .toList();
    }

    /** What a reflection stream of one request gives, the error last if there is one. */
    private List<Object> reflection(Address address, ServerReflectionRequest request) {
        StreamRecorder<ServerReflectionResponse> recorder = StreamRecorder.create();
        StreamObserver<ServerReflectionRequest> requests =
                ServerReflectionGrpc.newStub(nodes.channel(address)).serverReflectionInfo(recorder);
        requests.onNext(request);
        requests.onCompleted();
        try {
            assertThat(recorder.awaitCompletion((int) Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } catch (Exception interrupted) {
            throw new AssertionError(interrupted);
        }
        List<Object> events = new ArrayList<>(recorder.getValues());
        if (recorder.getError() != null) {
            events.add(recorder.getError());
        }
        return events;
    }
}
