package dev.quorate.cli;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Levels;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.admin.v1.ListBucketsResponse;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.ListUsersResponse;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Plays a node with one bucket and one key for the {@link ArchiveRecording}. It stores nothing. */
final class FixedServices {
    static final String CLUSTER_ID = "recording";

    private static final String BUCKET = "default";
    private static final String NODE = "n1";
    private static final Report REPORT =
            Report.newBuilder().setCoordinator(NODE).addNodes(NODE).build();
    private static final PutResponse STORED =
            PutResponse.newBuilder().setReport(REPORT).build();
    private static final Sibling VALUE =
            Sibling.newBuilder().setValue(ByteString.copyFromUtf8("world")).build();

    private FixedServices() {}

    /** Clients and administrators share one port of the loopback address. */
    static Server start() throws IOException {
        FixedTopology topology = new FixedTopology();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FixedKeys())
                .addService(topology)
                .addService(new FixedBuckets())
                .addService(new NoUsers())
                .addService(new FixedCluster())
                .build()
                .start();
        topology.address = "localhost:" + server.getPort();
        return server;
    }

    private static <A> void send(StreamObserver<A> answer, A response) {
        answer.onNext(response);
        answer.onCompleted();
    }

    private static final class FixedKeys extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> answer) {
            send(
                    answer,
                    GetResponse.newBuilder()
                            .addSiblings(VALUE)
                            .setReport(REPORT)
                            .build());
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            send(answer, STORED);
        }

        @Override
        public void scan(ScanRequest request, StreamObserver<ScanResponse> answer) {
            ScanResponse.Builder page = ScanResponse.newBuilder();
            page.addEntriesBuilder()
                    .setBucket(BUCKET)
                    .setKey(ByteString.copyFromUtf8("hello"))
                    .addSiblings(VALUE);
            send(answer, page.build());
        }

        @Override
        public void pauseTransactions(
                PauseTransactionsRequest request, StreamObserver<PauseTransactionsResponse> answer) {
            send(answer, PauseTransactionsResponse.getDefaultInstance());
        }

        /** Its gets find nothing, so that an import goes on to write. */
        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> answers) {
            return new StreamObserver<>() {
                @Override
                public void onNext(PipelineRequest request) {
                    PipelineResponse.Builder response = PipelineResponse.newBuilder();
                    for (PipelineRequest.Operation operation : request.getOperationsList()) {
                        PipelineResponse.Outcome.Builder outcome =
                                response.addOutcomesBuilder().setId(operation.getId());
                        if (operation.hasGet()) {
                            outcome.getGetBuilder().setReport(REPORT);
                        } else {
                            outcome.setPut(STORED);
                        }
                    }
                    answers.onNext(response.build());
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    answers.onCompleted();
                }
            };
        }
    }

    private static final class FixedTopology extends TopologyServiceGrpc.TopologyServiceImplBase {
        private volatile String address = "";

        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            GetTopologyResponse.Builder response =
                    GetTopologyResponse.newBuilder().setAdmin(true);
            response.getLimitsBuilder().setMaxKeyBytes(1 << 10).setMaxRecordBytes(1 << 20);
            var topology =
                    response.getTopologyBuilder().setClusterId(CLUSTER_ID).setLevel(Levels.LATEST_LEVEL);
            topology.addNodesBuilder().setId(NODE).setAdminAddress(address).setReachable(true);
            topology.addBucketsBuilder()
                    .setName(BUCKET)
                    .setId(1)
                    .setN(1)
                    .setR(1)
                    .setW(1)
                    .setType(BucketType.BUCKET_TYPE_SIBLINGS);
            send(answer, response.build());
        }
    }

    private static final class FixedBuckets extends BucketServiceGrpc.BucketServiceImplBase {
        @Override
        public void listBuckets(ListBucketsRequest request, StreamObserver<ListBucketsResponse> answer) {
            ListBucketsResponse.Builder response = ListBucketsResponse.newBuilder();
            response.addBucketsBuilder()
                    .setName(BUCKET)
                    .setId(1)
                    .setN(1)
                    .setType(BucketType.BUCKET_TYPE_SIBLINGS)
                    .getSettingsBuilder()
                    .setR(1)
                    .setW(1);
            send(answer, response.build());
        }
    }

    private static final class NoUsers extends UserServiceGrpc.UserServiceImplBase {
        @Override
        public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> answer) {
            send(answer, ListUsersResponse.getDefaultInstance());
        }
    }

    private static final class FixedCluster extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> answer) {
            send(answer, GetClusterResponse.newBuilder().setReplicas(1).build());
        }
    }
}
