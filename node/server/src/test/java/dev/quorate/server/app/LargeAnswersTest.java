package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.server.TestSize;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Three nodes that are asked for many times the bytes that they may hold. */
@Isolated("its load takes all processors, and nodes that are starved further find each other silent")
class LargeAnswersTest {
    private static final int SIBLINGS = 32;

    /** For each node. The answers to 50 fill its limit. */
    private static final int IN_FLIGHT = TestSize.of(150, 600);

    private static final InspectKeyRequest INSPECT = InspectKeyRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("large"))
            .build();

    private final AtomicInteger underWay = new AtomicInteger(3 * IN_FLIGHT);
    private final AtomicInteger answered = new AtomicInteger();
    private final Set<Status.Code> failures = ConcurrentHashMap.newKeySet();

    @Test
    @Tag("full")
    void someLargeReadsAreRefusedAndSmallOnesAreServed(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 3, "limits: {operationBytes: 16MiB}\n")) {
            KvServiceGrpc.KvServiceBlockingStub kv = nodes.kv(1);
            assertThat(nodes.metric(1, "quorate_admission_limit_bytes"))
                    .as("of all loops together")
                    .isBetween(15.0 * (1 << 20), 16.0 * (1 << 20));
            put(kv, "small", 10, ByteString.EMPTY);
            fillWithSiblings(kv);
            for (String key : List.of("small", "large")) {
                GetRequest all = get(key).toBuilder()
                        .setOptions(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_ALL))
                        .build();
                awaitNodes().ignoreExceptions().until(() -> kv.get(all).getSiblingsCount() > 0);
            }
            for (int node = 1; node <= 3; node++) {
                keep(nodes.kv(node).getChannel());
            }
            KvServiceGrpc.KvServiceBlockingStub other =
                    KvServiceGrpc.newBlockingStub(nodes.channel(nodes.node(1).clientAddress()));
            keep(other.getChannel());

            for (int i = 0; i < IN_FLIGHT; i++) {
                for (int node = 1; node <= 3; node++) {
                    KvServiceGrpc.newStub(nodes.kv(node).getChannel())
                            .withDeadlineAfter(Patience.LIMIT)
                            .get(get("large"), new Counting());
                }
            }
            do {
                GetResponse small = awaitNodes()
                        .pollInSameThread()
                        .ignoreExceptionsMatching(LargeAnswersTest::isOfAStarvedNode)
                        .until(() -> other.withDeadlineAfter(Patience.LIMIT).get(get("small")), answer -> true);
                assertThat(small.getSiblingsCount()).isEqualTo(1);
            } while (underWay.get() > 0);
            assertThat(answered.get()).isGreaterThan(3);
            assertThat(failures).isSubsetOf(Set.of(Status.Code.RESOURCE_EXHAUSTED));
            for (int node = 1; node <= 3; node++) {
                int number = node;
                awaitNodes().until(() -> nodes.metric(number, "quorate_admission_bytes") == 0);
                awaitNodes().until(() -> nodes.metric(number, "quorate_peer_answer_bytes") == 0);
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** Opens a stream that lasts. A node that limps on a busy machine would otherwise send the client away, and gRPC would fail the calls that wait in it. */
    private static void keep(Channel channel) {
        channel.newCall(KvServiceGrpc.getPipelineMethod(), CallOptions.DEFAULT)
                .start(new ClientCall.Listener<>() {}, new Metadata());
    }

    /** It lacks the time, or its peers are silent. A lack of memory is another matter. */
    private static boolean isOfAStarvedNode(Throwable failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(failure);
        return status != null
                && status.getDetailsCount() > 0
                && (status.getMessage().contains("than the node has time for")
                        || Set.of("NOT_ENOUGH_REPLICAS_ALIVE", "QUORUM_NOT_MET")
                                .contains(SingleNodeFixture.reason(status)));
    }

    /** Answers to operators do not count towards the limits for clients, so without a limit they could use up the memory. */
    @Test
    void theNumberOfConcurrentInspectionsIsLimited(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "")) {
            fillWithSiblings(nodes.kv(1));
            ManagedChannel narrow = NettyChannelBuilder.forAddress(
                            nodes.node(1).adminAddress().resolve())
                    .usePlaintext()
                    .flowControlWindow(65_535)
                    .build();
            try {
                BlockingQueue<Status> ended = new LinkedBlockingQueue<>();
                List<ClientCall<InspectKeyRequest, InspectKeyResponse>> untaken = new ArrayList<>();
                for (int i = 0; i <= 16; i++) {
                    untaken.add(inspect(narrow, ended));
                }
                Status refused = ended.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
                assertThat(refused).isNotNull();
                assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                assertThat(refused.getDescription()).contains("already inspects 16 keys");

                untaken.forEach(call -> call.cancel("enough", null));
                InspectServiceGrpc.InspectServiceBlockingStub other =
                        InspectServiceGrpc.newBlockingStub(nodes.admin(1));
                awaitNodes()
                        .ignoreExceptions()
                        .until(() -> other.inspectKey(INSPECT).getReplicas(0).getSiblingsCount() == SIBLINGS);
            } finally {
                narrow.shutdownNow();
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** Asks, and takes no answer. */
    private static ClientCall<InspectKeyRequest, InspectKeyResponse> inspect(
            ManagedChannel channel, BlockingQueue<Status> ended) {
        ClientCall<InspectKeyRequest, InspectKeyResponse> call =
                channel.newCall(InspectServiceGrpc.getInspectKeyMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.add(status);
                    }
                },
                new Metadata());
        call.sendMessage(INSPECT);
        call.halfClose();
        return call;
    }

    private final class Counting implements StreamObserver<GetResponse> {
        @Override
        public void onNext(GetResponse answer) {
            answered.incrementAndGet();
        }

        @Override
        public void onError(Throwable failure) {
            if (!isOfAStarvedNode(failure)) {
                failures.add(Status.fromThrowable(failure).getCode());
            }
            underWay.decrementAndGet();
        }

        @Override
        public void onCompleted() {
            underWay.decrementAndGet();
        }
    }

    private static GetRequest get(String key) {
        return GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    /** A put that has failed on a starved node may have added its sibling, so only the node knows when the key is full. */
    private static void fillWithSiblings(KvServiceGrpc.KvServiceBlockingStub kv) {
        PutRequest sibling = request("large", 10_000, put(kv, "large", 0, ByteString.EMPTY));
        await().pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertThatThrownBy(() -> kv.put(sibling))
                        .hasMessageContaining("more than " + SIBLINGS + " concurrent values"));
    }

    private static PutRequest request(String key, int bytes, ByteString context) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .setContext(context)
                .build();
    }

    private static ByteString put(KvServiceGrpc.KvServiceBlockingStub kv, String key, int bytes, ByteString context) {
        PutRequest put = request(key, bytes, context);
        // Where the disk is slow, the log asks for patience now and then.
        return awaitNodes()
                .ignoreException(StatusRuntimeException.class)
                .until(() -> kv.put(put).getContext(), written -> true);
    }
}
