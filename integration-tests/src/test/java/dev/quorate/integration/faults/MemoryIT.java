package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that ask for far more data than fits into the memory of the nodes, 160 MiB each. {@code kvctl bench memory} does the same for any duration.
 */
@ExtendWith(NodeLogs.class)
final class MemoryIT {
    private static final int SIBLINGS = 32;
    private static final int SIBLING_BYTES = 10_000;
    private static final int IN_FLIGHT = 1500;
    private static final int SMALL_GETS = 2;
    private static final int IDLE_CLIENTS = 3;
    private static final int GETS_OF_IDLE = 500;
    private static final int WINDOW_BYTES = 64 << 10;

    private static final Duration POLL = Duration.ofMillis(100);

    private static final GetRequest LARGE = get("large");
    private static final GetRequest SMALL = get("small");

    @TempDir
    private static Path folder;

    private static Cluster cluster;

    private final List<ManagedChannel> channels = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(folder, ClusterPlan.plaintext(3, 31));
        ManagedChannel channel = connect(1);
        try {
            KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel);
            put(kv, SMALL, 10, ByteString.EMPTY);
            ByteString context = put(kv, LARGE, 0, ByteString.EMPTY);
            for (int i = 0; i < SIBLINGS; i++) {
                put(kv, LARGE, SIBLING_BYTES, context);
            }
            assertThat(Starvation.outlast(
                                    () -> kv.withDeadlineAfter(Patience.LIMIT).get(LARGE))
                            .getSiblingsCount())
                    .isEqualTo(SIBLINGS);
        } finally {
            channel.shutdownNow();
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void oneClientWithManyLargeGetsInFlightNeitherEndsANodeNorBlocksOthers() {
        KvServiceGrpc.KvServiceStub greedy = KvServiceGrpc.newStub(open(1));
        KvServiceGrpc.KvServiceBlockingStub other = KvServiceGrpc.newBlockingStub(open(1));
        AtomicInteger left = new AtomicInteger(2 * IN_FLIGHT);
        AtomicInteger underWay = new AtomicInteger(IN_FLIGHT);
        AtomicInteger answered = new AtomicInteger();
        AtomicInteger small = new AtomicInteger();
        AtomicBoolean over = new AtomicBoolean();
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        // The flood lasts until both clients are served, so the other one cannot merely wait for its end.
        BooleanSupplier goesOn =
                () -> !over.get() && (left.decrementAndGet() >= 0 || small.get() < SMALL_GETS || answered.get() == 0);

        try {
            for (int i = 0; i < IN_FLIGHT; i++) {
                new Repeated(greedy, goesOn, underWay, answered, failures).ask();
            }
            do {
                assertThat(strictly(other).getSiblingsCount()).isEqualTo(1);
                small.incrementAndGet();
            } while (underWay.get() > 0);
        } finally {
            over.set(true);
        }

        assertThat(failures).isEmpty();
        assertThat(cluster.nodes()).allMatch(ClusterNode::alive);
        await().pollInterval(POLL).until(() -> cluster.node(1).metric("admission_bytes") == 0);
    }

    @Test
    void clientsThatReadNoAnswersAreDisconnectedAndDoNotBlockOthers() {
        double before = cluster.node(2).metric("clients_disconnected_total");
        for (int client = 0; client < IDLE_CLIENTS; client++) {
            // gRPC's default window grows to 8 MiB, so the client would buffer answers that it does not read.
            ManagedChannel idle = NettyChannelBuilder.forTarget(cluster.node(2).clientAddress())
                    .flowControlWindow(WINDOW_BYTES)
                    .usePlaintext()
                    .build();
            keep(idle);
            AtomicBoolean answered = new AtomicBoolean();
            for (int i = 0; i < GETS_OF_IDLE; i++) {
                askWithoutReading(idle, answered);
            }
        }
        await().pollInterval(POLL).until(() -> cluster.node(2).metric("admission_bytes") > SIBLINGS * SIBLING_BYTES);
        KvServiceGrpc.KvServiceBlockingStub other = KvServiceGrpc.newBlockingStub(open(2));
        await().pollInterval(POLL)
                .until(() -> strictly(other).getSiblingsCount() == 1
                        && cluster.node(2).metric("clients_disconnected_total") == before + IDLE_CLIENTS);
        await().pollInterval(POLL).until(() -> cluster.node(2).metric("admission_bytes") == 0);
        assertThat(strictly(other).getSiblingsCount()).isEqualTo(1);
        assertThat(cluster.nodes()).allMatch(ClusterNode::alive);
    }

    /** Until the client has an answer: all its first gets may be refused while those of another client are read. */
    private static void askWithoutReading(ManagedChannel idle, AtomicBoolean answered) {
        ClientCall<GetRequest, GetResponse> call = idle.newCall(KvServiceGrpc.getGetMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        answered.set(true);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        Throwable failure = status.asRuntimeException(trailers);
                        if (!answered.get() && (isRefusal(failure) || Starvation.explains(failure))) {
                            askWithoutReading(idle, answered);
                        }
                    }
                },
                new Metadata());
        call.sendMessage(LARGE);
        call.halfClose();
    }

    /** Starts one get after the other, and keeps the failures that neither its greed nor a busy machine explains. */
    private record Repeated(
            KvServiceGrpc.KvServiceStub kv,
            BooleanSupplier goesOn,
            AtomicInteger underWay,
            AtomicInteger answered,
            Queue<Throwable> failures)
            implements StreamObserver<GetResponse> {
        void ask() {
            kv.get(LARGE, this);
        }

        @Override
        public void onNext(GetResponse answer) {
            answered.incrementAndGet();
        }

        @Override
        public void onError(Throwable failure) {
            if (!isRefusal(failure) && !Starvation.explains(failure)) {
                failures.add(failure);
            }
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (goesOn.getAsBoolean()) {
                ask();
            } else {
                underWay.decrementAndGet();
            }
        }
    }

    private static GetRequest get(String key) {
        return GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setOptions(ReadOptions.newBuilder().setMode(Mode.MODE_STRICT))
                .build();
    }

    /** A starved node may lack the time or its peers, but the other clients must never leave it without memory for this one. */
    private static GetResponse strictly(KvServiceGrpc.KvServiceBlockingStub kv) {
        return await().pollInSameThread()
                .ignoreExceptionsMatching(failure -> isRefusal(failure)
                        ? failure.getMessage().contains("than the node has time for")
                        : Starvation.explains(failure))
                .until(() -> kv.withDeadlineAfter(Patience.LIMIT).get(SMALL), answer -> true);
    }

    private static ByteString put(
            KvServiceGrpc.KvServiceBlockingStub kv, GetRequest key, int bytes, ByteString context) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key.getKey())
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .setContext(context)
                .setOptions(WriteOptions.newBuilder()
                        .setRequestId(ByteString.copyFromUtf8(UUID.randomUUID().toString())))
                .build();
        // With the same id, a node applies the put once, also if it has timed out before.
        return Starvation.outlast(() -> kv.withDeadlineAfter(Patience.LIMIT).put(put))
                .getContext();
    }

    private static boolean isRefusal(Throwable thrown) {
        return thrown instanceof StatusRuntimeException refused
                && refused.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    private ManagedChannel open(int node) {
        ManagedChannel channel = connect(node);
        keep(channel);
        return channel;
    }

    /**
     * Keeps a stream open on the channel until the end of the test. A node that limps on a busy machine would otherwise send this client away, and gRPC
     * would fail the calls that wait in the client.
     */
    private void keep(ManagedChannel channel) {
        channels.add(channel);
        channel.newCall(KvServiceGrpc.getPipelineMethod(), CallOptions.DEFAULT)
                .start(new ClientCall.Listener<>() {}, new Metadata());
    }

    private static ManagedChannel connect(int node) {
        return NettyChannelBuilder.forTarget(cluster.node(node).clientAddress())
                .usePlaintext()
                .build();
    }
}
