package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.grpc.testing.StreamRecorder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes that wait in the sockets of an idle node for longer than their timeout, on each way by which they arrive. */
@SuppressWarnings("deprecation") // gRPC has no replacement for StreamRecorder.
@Tag("full")
class StandingLoopTest {
    private static final int TIMEOUT_MILLIS = 500;
    private static final String YAML =
            "loops: 1\nbuckets:\n  - {name: single, id: 2, n: 1, r: 1, w: 1, writeMode: strict}\n";

    @TempDir
    Path folder;

    @Test
    void theNodeBeginsNoneOfThem() throws Exception {
        NettyEventLoop clientLoop = new NettyEventLoop("client", defect -> {});
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        try (LocalNodes nodes = LocalNodes.start(folder, 2, YAML)) {
            List<String> keys = keysOfFirstNode(nodes);
            String spare = keys.remove(4);
            putThroughSecondNode(nodes, spare);
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            nodes.node(1).clientAddress().resolve())
                    .usePlaintext()
                    .disableRetry()
                    .eventLoopGroup(clientLoop.group())
                    .channelType(clientLoop.channel())
                    .build();
            try {
                StreamRecorder<PipelineResponse> direct = StreamRecorder.create();
                StreamObserver<PipelineRequest> stream =
                        KvServiceGrpc.newStub(channel).pipeline(direct);
                awaitNodes().until(() -> !direct.getValues().isEmpty());
                stopLoopUntil(goOn, nodes.node(1));
                long stoppedNanos = System.nanoTime();

                StreamRecorder<PutResponse> unary = StreamRecorder.create();
                StreamRecorder<MultiWriteResponse> multi = StreamRecorder.create();
                MultiWriteRequest.Builder batch = MultiWriteRequest.newBuilder();
                batch.addWritesBuilder().setPut(late(keys.get(0)));
                withTimeoutAtNode(channel).multiWrite(batch.build(), multi);
                withTimeoutAtNode(channel).put(late(keys.get(1)), unary);
                stream.onNext(streamed(keys.get(2)));
                stream.onCompleted();
                clientLoop.ask(Patience.LIMIT, () -> "all is in the socket");
                assertThat(forwardedBySecondNode(nodes, keys.get(3)).hasError()).isTrue();
                awaitNodes()
                        .until(() -> System.nanoTime() - stoppedNanos
                                > Duration.ofMillis(TIMEOUT_MILLIS).toNanos());
                goOn.complete(null);

                direct.awaitCompletion();
                unary.awaitCompletion();
                multi.awaitCompletion();
                // This write follows the others through the log.
                putThroughSecondNode(nodes, spare);
                assertThat(keys.stream().filter(key -> isStored(nodes, key))).isEmpty();
                assertThat(reason(onlyOutcome(direct).getError())).isEqualTo("OVERLOADED");
            } finally {
                goOn.complete(null);
                channel.shutdownNow();
            }
        } finally {
            clientLoop.stop();
        }
    }

    private static void putThroughSecondNode(LocalNodes nodes, String key) {
        awaitNodes("forwarding").ignoreExceptions().until(() -> nodes.kv(2).put(late(key)) != null);
    }

    private static List<String> keysOfFirstNode(LocalNodes nodes) throws InterruptedException {
        List<String> keys = new ArrayList<>();
        nodes.node(1)
                .withCore(core -> IntStream.range(0, 1000)
                        .mapToObj(number -> "k" + number)
                        .filter(key -> core.shard()
                                .placement("single", Bytes.utf8(key))
                                .match(
                                        placement -> placement
                                                .owners()
                                                .contains(nodes.node(1).node()),
                                        failure -> false))
                        .limit(5)
                        .forEach(keys::add));
        return keys;
    }

    private static void stopLoopUntil(CompletableFuture<Void> goOn, NodeProcess node) throws InterruptedException {
        CompletableFuture<Void> stands = new CompletableFuture<>();
        node.withCore(core -> core.shard().replica().node().loop().after(Duration.ofMillis(10), () -> {
            stands.complete(null);
            goOn.join();
        }));
        stands.join();
    }

    /** With a deadline, the client would cancel the call, and the test would not know when the node has read it. */
    private static KvServiceGrpc.KvServiceStub withTimeoutAtNode(ManagedChannel channel) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER), TIMEOUT_MILLIS + "m");
        return KvServiceGrpc.newStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static PipelineResponse.Outcome forwardedBySecondNode(LocalNodes nodes, String key) throws Exception {
        StreamRecorder<PipelineResponse> answers = StreamRecorder.create();
        StreamObserver<PipelineRequest> stream = KvServiceGrpc.newStub(
                        nodes.shared(nodes.node(2).clientAddress()))
                .pipeline(answers);
        stream.onNext(streamed(key));
        stream.onCompleted();
        answers.awaitCompletion();
        return onlyOutcome(answers);
    }

    private static PipelineResponse.Outcome onlyOutcome(StreamRecorder<PipelineResponse> answers) {
        return answers.getValues().stream()
                .flatMap(message -> message.getOutcomesList().stream())
                .findFirst()
                .orElseThrow();
    }

    /** Through the second node, which may take the first for unreachable for a while. */
    private static boolean isStored(LocalNodes nodes, String key) {
        GetRequest read = get(key).toBuilder().setBucket("single").build();
        return awaitNodes()
                        .ignoreExceptions()
                        .until(() -> nodes.kv(2).get(read), answer -> true)
                        .getSiblingsCount()
                > 0;
    }

    private static PutRequest late(String key) {
        return put(key, "late").setBucket("single").build();
    }

    private static PipelineRequest streamed(String key) {
        PipelineRequest.Builder request = PipelineRequest.newBuilder();
        request.addOperationsBuilder().setPut(late(key)).getTimeoutBuilder().setNanos(TIMEOUT_MILLIS * 1_000_000);
        return request.build();
    }
}
