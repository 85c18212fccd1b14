package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many operations at once by a client that does not take their outcomes: what it holds is bounded. */
class MultiCallsTest {
    private static final int KEYS = 600;
    /** Each loop has a bound of its own, and another client might reach another loop. */
    private static final String BOUNDS =
            "loops: 1\nlimits: {operationBytes: 1MiB}\nreplication: {timeout: 3m, maxTimeout: 3m}\n";

    private static final String CALLS = "quorate_admission_multi_bytes";
    private static final String OPERATIONS = "quorate_admission_bytes";

    private @Nullable ManagedChannel narrow;

    @Test
    @Tag("full")
    void unreadAnswersAreLimitedInBytesAndTime(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, BOUNDS)) {
            KvServiceGrpc.KvServiceBlockingStub kv = nodes.kv(1);
            ByteString value = ByteString.copyFrom(new byte[7_000]);
            for (int i = 0; i < KEYS / 2; i++) {
                PutRequest put =
                        PutRequest.newBuilder().setKey(key(i)).setValue(value).build();
                // Where the disk is slow, the log asks for patience now and then.
                awaitNodes()
                        .ignoreException(StatusRuntimeException.class)
                        .until(() -> kv.put(put).hasReport());
            }

            Unread cancelled = new Unread(nodes);
            awaitNodes().until(() -> nodes.metric(1, CALLS) > 1 << 20);
            assertThatThrownBy(() -> readOne(kv))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("RESOURCE_EXHAUSTED");
            cancelled.call.cancel("no longer wanted", null);
            awaitNodes().until(() -> nodes.metric(1, CALLS) == 0);
            readOne(kv);

            nodes.stop(1);
            nodes.startWith(
                    1, nodes.yaml(1).replace("timeout: 3m, maxTimeout: 3m", "timeout: 300ms, maxTimeout: 300ms"));
            Unread idle = new Unread(nodes);
            awaitNodes().until(() -> idle.begun && nodes.metric(1, CALLS) == 0);
            idle.call.request(KEYS);
            assertThat(idle.end)
                    .succeedsWithin(Patience.LIMIT)
                    .asString()
                    .contains("DEADLINE_EXCEEDED", "not read by the client");
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void unreadOutcomesOfAStreamCountAndLeaveRoomForOtherClients(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, BOUNDS)) {
            KvServiceGrpc.KvServiceBlockingStub kv = nodes.kv(1);
            ByteString name = ByteString.copyFromUtf8("k");
            GetRequest get = GetRequest.newBuilder().setKey(name).build();
            assertThat(kv.put(PutRequest.newBuilder()
                                    .setKey(name)
                                    .setValue(ByteString.copyFrom(new byte[7_000]))
                                    .build())
                            .hasReport())
                    .isTrue();
            ClientCall<PipelineRequest, PipelineResponse> stream =
                    narrow(nodes).newCall(KvServiceGrpc.getPipelineMethod(), CallOptions.DEFAULT);
            stream.start(new ClientCall.Listener<>() {}, new Metadata());
            PipelineRequest.Builder batch = PipelineRequest.newBuilder();
            for (int id = 0; id < KEYS; id++) {
                batch.addOperations(
                        PipelineRequest.Operation.newBuilder().setId(id).setGet(get));
            }
            // What the connection itself takes in, and then what nobody takes. Its reads wait once it holds half as
            // much as is free.
            awaitNodes().until(() -> {
                stream.sendMessage(batch.build());
                return nodes.metric(1, OPERATIONS) > (1 << 20) / 4;
            });
            assertThat(kv.get(get).getSiblingsCount()).isEqualTo(1);
            assertThat(nodes.metric(1, OPERATIONS)).isLessThan(1 << 20);
            stream.cancel("no longer wanted", null);
            awaitNodes().until(() -> nodes.metric(1, OPERATIONS) == 0);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static void readOne(KvServiceGrpc.KvServiceBlockingStub kv) {
        List<MultiGetResponse> taken = new java.util.ArrayList<>();
        kv.multiGet(MultiGetRequest.newBuilder().addKeys(key(0)).build()).forEachRemaining(taken::add);
        assertThat(taken).hasSize(1);
    }

    /** Asks, and takes nothing. */
    private final class Unread extends ClientCall.Listener<MultiGetResponse> {
        final ClientCall<MultiGetRequest, MultiGetResponse> call;
        final CompletableFuture<Status> end = new CompletableFuture<>();
        volatile boolean begun;

        Unread(LocalNodes nodes) {
            call = narrow(nodes).newCall(KvServiceGrpc.getMultiGetMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(MultiGetRequest.newBuilder()
                    .addAllKeys(IntStream.range(0, KEYS)
                            .mapToObj(MultiCallsTest::key)
                            .toList())
                    .build());
            call.halfClose();
        }

        @Override
        public void onHeaders(Metadata headers) {
            begun = true;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            begun = true;
            end.complete(status);
        }
    }

    /** A channel that takes 64 KiB unasked and no more. */
    private ManagedChannel narrow(LocalNodes nodes) {
        if (narrow == null) {
            narrow = NettyChannelBuilder.forAddress(
                            nodes.node(1).clientAddress().resolve())
                    .usePlaintext()
                    .flowControlWindow(64 << 10)
                    .build();
        }
        return narrow;
    }

    @AfterEach
    void close() {
        if (narrow != null) {
            narrow.shutdownNow();
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("%02000d".formatted(number));
    }
}
