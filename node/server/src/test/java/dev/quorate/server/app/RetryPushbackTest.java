package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which refusals of a node without its peer forbid gRPC to repeat the call. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetryPushbackTest {
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);
    private static final ByteString KEY = get("k").getKey();

    private LocalNodes nodes;
    private ByteString context;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.withoutStarting(folder, 2, "");
        nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, "));
        nodes.awaitReady();
        List.of("latest", "counter", "linearizable").forEach(this::createBucket);
        context = LocalNodes.outlast(() -> nodes.kv(1).get(get("k"))).getContext();
        nodes.stop(2);
    }

    private void createBucket(String type) {
        var buckets = BucketServiceGrpc.newBlockingStub(nodes.admin(1));
        Bucket.Builder bucket = Bucket.newBuilder()
                .setName(type)
                .setType(BucketType.valueOf("BUCKET_TYPE_" + type.toUpperCase(Locale.ROOT)));
        awaitNodes()
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> buckets.listBuckets(ListBucketsRequest.getDefaultInstance()).getBucketsList().stream()
                                .anyMatch(known -> known.getName().equals(type))
                        || buckets.createBucket(CreateBucketRequest.newBuilder()
                                        .setBucket(bucket)
                                        .build())
                                != null);
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
    }

    List<KvServiceBlockingStub> withAndWithoutTheShortcut() {
        return List.of(nodes.kvInSingleFrames(1), nodes.kv(1).withCompression("gzip"));
    }

    @ParameterizedTest
    @MethodSource("withAndWithoutTheShortcut")
    void aWriteThatARetryWouldSpoilMustNotBeRepeated(KvServiceBlockingStub kv) {
        List<Runnable> calls = List.of(
                () -> kv.put(put("k", "v").build()),
                () -> kv.put(put("k", "v").setBucket("linearizable").build()),
                () -> kv.delete(DeleteRequest.newBuilder().setKey(KEY).build()),
                () -> kv.delete(DeleteRequest.newBuilder()
                        .setKey(KEY)
                        .setBucket("latest")
                        .build()),
                () -> kv.increment(IncrementRequest.newBuilder()
                        .setKey(KEY)
                        .setBucket("counter")
                        .setAmount(1)
                        .build()));

        assertThat(calls)
                .extracting(call -> trailersOf(call).getAll(PUSHBACK))
                .allSatisfy(sent -> assertThat(sent).containsExactly("-1"));
    }

    @ParameterizedTest
    @MethodSource("withAndWithoutTheShortcut")
    void readsAndOtherWritesAreLeftToTheClientsPolicy(KvServiceBlockingStub kv) {
        List<Runnable> calls = List.of(
                () -> kv.get(get("k")),
                () -> kv.put(put("k", "v").setContext(context).build()),
                () -> kv.put(put("k", "v").setBucket("latest").build()),
                () -> kv.delete(DeleteRequest.newBuilder()
                        .setKey(KEY)
                        .setContext(context)
                        .build()));

        assertThat(calls)
                .extracting(call -> trailersOf(call).keys())
                .allSatisfy(sent -> assertThat(sent).containsOnly("content-type", "grpc-status-details-bin"));
    }

    @ParameterizedTest
    @MethodSource("withAndWithoutTheShortcut")
    void aFinalRefusalCostsTheClientNoTokenForRetries(KvServiceBlockingStub kv) {
        assertThat(trailersOf(
                                "BUCKET_NOT_FOUND",
                                () -> kv.put(put("k", "v").setBucket("none").build()))
                        .get(PUSHBACK))
                .isNull();
    }

    private static Metadata trailersOf(Runnable call) {
        return trailersOf("NOT_ENOUGH_REPLICAS_ALIVE", call);
    }

    private static Metadata trailersOf(String reason, Runnable call) {
        return awaitNodes()
                .until(() -> refusal(call), refused -> reason(refused).equals(reason))
                .getTrailers();
    }
}
