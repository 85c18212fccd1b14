package dev.quorate.integration.api;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Watch;
import dev.quorate.sdk.WatchOptions;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A thousand waiting watches on three processes, whose heaps are small. */
@ExtendWith(NodeLogs.class)
final class ManyWatchesIT {
    private static final int WATCHES = 1000;
    private static final int PREFIXES = 10;
    private static final String BUCKET = "fed";

    /** The node shortens such a wait to half of its longest deadline. */
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private static Path folder;

    private static Cluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(folder, ClusterPlan.of(3, Trial.SEED).withSettings("replication: {maxTimeout: 5m}\n"));
        cluster.createBucket(BUCKET, "--type", "latest", "--changes", "1h");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void eachWatchOfOneClientGetsItsChange() {
        ExecutorService threads = Executors.newFixedThreadPool(WATCHES);
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket(BUCKET, Codec.utf8());
            AtomicInteger waiting = new AtomicInteger();
            List<CompletableFuture<String>> keys = IntStream.range(0, WATCHES)
                    .mapToObj(i -> bucket.watch(WatchOptions.DEFAULT.withPrefix(i % PREFIXES + "/")))
                    .map(watch -> CompletableFuture.supplyAsync(() -> firstKey(watch, waiting), threads))
                    .toList();
            sparingly("all watches wait")
                    .until(() -> waiting.get() == WATCHES || keys.stream().anyMatch(Future::isDone));

            IntStream.range(0, PREFIXES).forEach(prefix -> bucket.put(prefix + "/key", "v"));

            sparingly("all watches have a change").until(() -> keys.stream().allMatch(Future::isDone));
            IntStream.range(0, WATCHES)
                    .forEach(i -> assertThat(keys.get(i)).isCompletedWithValue(i % PREFIXES + "/key"));
        } finally {
            threads.shutdownNow();
        }
        assertNothingIsRefused();
    }

    /** The second page has waited in vain, so the calls after it are the long ones. */
    private static String firstKey(Watch<String> watch, AtomicInteger waiting) {
        for (int pages = 1; ; pages++) {
            var entries = watch.next().entries();
            if (!entries.isEmpty()) {
                return entries.get(0).key();
            }
            if (pages == 2) {
                waiting.incrementAndGet();
            }
        }
    }

    @Test
    void cancelledCallsEndOnTheirNode() {
        ClusterNode node = cluster.node(1);
        awaitCalls(node, 0);
        node.askClientPort(channel -> {
            ChangesRequest.Builder request =
                    ChangesRequest.newBuilder().setBucket(BUCKET).setPrefix(ByteString.copyFromUtf8("quiet/"));
            request.setCursor(KvServiceGrpc.newBlockingStub(channel)
                    .changes(request.build())
                    .getCursor());
            request.getWaitBuilder().setSeconds(HOUR.toSeconds());
            // The wait of this call would end before those of the others.
            Future<ChangesResponse> first = ask(channel, request.build());
            awaitCalls(node, 1);
            List<Future<ChangesResponse>> calls = IntStream.range(1, WATCHES)
                    .mapToObj(i -> ask(channel, request.build()))
                    .toList();
            awaitCalls(node, WATCHES);
            assertThat(calls).noneMatch(Future::isDone);

            calls.forEach(call -> call.cancel(true));

            awaitCalls(node, 1);
            assertThat(first.cancel(true)).as("the first call still waits").isTrue();
            return calls;
        });
        assertNothingIsRefused();
    }

    private static Future<ChangesResponse> ask(ManagedChannel channel, ChangesRequest request) {
        return KvServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(HOUR.toSeconds(), TimeUnit.SECONDS)
                .changes(request);
    }

    private static void awaitCalls(ClusterNode node, int calls) {
        sparingly("the calls on " + node.id())
                .untilAsserted(() -> assertThat(node.metric("changes_calls")).isEqualTo(calls));
    }

    private static void assertNothingIsRefused() {
        for (ClusterNode node : cluster.nodes()) {
            for (String what : List.of("calls", "pages", "notes")) {
                assertThat(node.metric("changes_" + what + "_refused_total"))
                        .as("the %s that %s has refused", what, node.id())
                        .isZero();
            }
        }
    }
}
