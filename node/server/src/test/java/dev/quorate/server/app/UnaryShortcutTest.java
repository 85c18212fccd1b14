package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.SingleNodeFixture.get;
import static dev.quorate.server.app.SingleNodeFixture.put;
import static dev.quorate.server.app.SingleNodeFixture.reason;
import static dev.quorate.server.app.SingleNodeFixture.refusal;
import static dev.quorate.server.app.SingleNodeFixture.values;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Which calls take the shortcut, and that their clients cannot tell. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnaryShortcutTest {
    private static final String SERVED = "quorate_client_shortcut_calls_total";
    private static final String PASSED_ON = "quorate_client_shortcut_misses_total";
    private static final String LARGE_RECORDS = "replication: {maxRecord: 64KiB}\n";

    private LocalNodes with;
    private LocalNodes without;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        with = LocalNodes.start(Files.createDirectory(folder.resolve("with")), 1, LARGE_RECORDS);
        without = LocalNodes.start(
                Files.createDirectory(folder.resolve("without")),
                1,
                LARGE_RECORDS + "limits: {unaryShortcut: false}\n");
    }

    @AfterAll
    void stop() throws Exception {
        with.close();
        without.close();
        assertThat(with.fatal).isEmpty();
    }

    @Test
    void plainCallsTakeItUnlessTheSettingForbidsThat() {
        for (LocalNodes nodes : List.of(with, without)) {
            double before = nodes.metric(1, SERVED) + nodes.metric(1, PASSED_ON);
            KvServiceBlockingStub kv = nodes.kv(1);

            kv.put(put("plain", "one").build());
            GetResponse read = kv.get(get("plain"));
            kv.delete(DeleteRequest.newBuilder()
                    .setKey(get("plain").getKey())
                    .setContext(read.getContext())
                    .build());

            assertThat(values(read)).containsExactly("one");
            assertThat(values(kv.get(get("plain")))).isEmpty();
            assertThat(nodes.metric(1, SERVED) + nodes.metric(1, PASSED_ON) - before)
                    .isEqualTo(nodes == with ? 4 : 0);
        }
        double served = with.metric(1, SERVED);
        assertThat(with.kvInSingleFrames(1).get(get("plain")).hasReport()).isTrue();
        assertThat(with.metric(1, SERVED)).isEqualTo(served + 1);
    }

    @Test
    void compressedRequestsAndThoseOfSeveralFramesGoToGrpc() {
        String large = "v".repeat(40_000);
        double before = with.metric(1, PASSED_ON);

        with.kv(1).withCompression("gzip").put(put("compressed", "small").build());
        with.kv(1).withDeadlineAfter(Patience.LIMIT).put(put("large", large).build());

        assertThat(with.metric(1, PASSED_ON) - before).isEqualTo(2);
        assertThat(values(with.kv(1).get(get("compressed")))).containsExactly("small");
        assertThat(values(with.kv(1).get(get("large")))).containsExactly(large);
    }

    @Test
    void anErrorIsTheSameAsFromGrpc() {
        GetRequest request = get("key").toBuilder().setBucket("100% Zürich~\n").build();

        double served = with.metric(1, SERVED);
        StatusRuntimeException ours = refusal(() -> with.kvInSingleFrames(1).get(request));
        assertThat(with.metric(1, SERVED)).isEqualTo(served + 1);
        StatusRuntimeException grpcs = refusal(() -> without.kv(1).get(request));

        assertThat(reason(ours)).isEqualTo("BUCKET_NOT_FOUND");
        assertThat(ours.getStatus().getDescription()).contains("100% Z");
        assertThat(ours.getStatus()).hasToString(grpcs.getStatus().toString());
        assertThat(StatusProto.fromThrowable(ours)).isEqualTo(StatusProto.fromThrowable(grpcs));
    }

    @Test
    void theLongestDeadlineDoesNotOverflow() {
        assertThat(values(with.kv(1).withDeadlineAfter(36_000, TimeUnit.DAYS).get(get("absent"))))
                .isEmpty();
    }

    /** Several windows of requests, so bytes that are not returned to the window would stop them. */
    @Test
    @Tag("full")
    void cancelledAndFailedCallsLeaveTheConnectionAndTheMemory(@TempDir Path folder) throws Exception {
        // A node of its own, since on a slow machine it goes on refusing calls for a moment.
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "")) {
            KvServiceGrpc.KvServiceFutureStub kv = KvServiceGrpc.newFutureStub(
                            nodes.kvInSingleFrames(1).getChannel())
                    .withDeadlineAfter(Patience.LIMIT);
            String value = "v".repeat(9_000);
            for (int round = 0; round < 20; round++) {
                List<ListenableFuture<PutResponse>> kept = new ArrayList<>();
                for (int call = 0; call < 20; call++) {
                    var unused = kv.put(put("", value).build());
                    ListenableFuture<PutResponse> cancelled =
                            kv.put(put("cancelled" + call, value).build());
                    kept.add(kv.put(put("kept" + call, value).build()));
                    cancelled.cancel(true);
                }
                for (ListenableFuture<PutResponse> answer : kept) {
                    awaitAnswerOrRefusal(answer);
                }
            }

            awaitNodes().until(() -> nodes.metric(1, "quorate_admission_bytes") == 0);
            assertThat(nodes.metric(1, SERVED)).isPositive();
            assertThat(nodes.metric(1, "quorate_defects_total")).isZero();
        }
    }

    private static void awaitAnswerOrRefusal(ListenableFuture<PutResponse> answer) throws InterruptedException {
        try {
            assertThat(answer.get().getReport().getAcknowledgements()).isEqualTo(1);
        } catch (ExecutionException failed) {
            assertThat(reason((StatusRuntimeException) failed.getCause())).isEqualTo("OVERLOADED");
        }
    }
}
