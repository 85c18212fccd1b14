package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Filling;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Buckets, expiry, conditions, scans and collection on real nodes. {@code -Dlifecycle.full=true} runs them at full size on processes, for half an hour. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 45, unit = TimeUnit.MINUTES)
final class LifecycleIT {
    private static final String TEST = "LifecycleIT";
    private static final boolean FULL = Boolean.getBoolean("lifecycle.full");
    private static final String VALUE = "v".repeat(100);
    private static final int WRITERS = 8;
    private static final String TOKEN = "a-token-of-this-test";

    private Cluster cluster;
    private QuorateClient client;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        ClusterPlan plan = ClusterPlan.plaintext(3, Trial.SEED).withSettings("joinToken: " + TOKEN + "\n");
        cluster = Cluster.start(folder, FULL ? plan : plan.inThisJvm());
        client = cluster.client();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** One test, since a cluster takes longer to start than these steps do. */
    @Test
    void bucketsExpiryConditionsAndScansWork() throws Exception {
        aBucketCreatedUnderLoadIsUsableEverywhere();
        aValueExpiresAndATouchedOneLivesOn();
        atMostOneWriterIsAlone();
        aScanGivesEachKeyOnceWhileANodeJoinsAndOneLeaves();
    }

    private void aBucketCreatedUnderLoadIsUsableEverywhere() {
        CreateBucketRequest.Builder create = CreateBucketRequest.newBuilder();
        create.getBucketBuilder().setName("created");
        try (SteadyDeletes load = new SteadyDeletes(cluster, 200, Trial.IN_FLIGHT)) {
            await().until(() -> load.deleted() >= 100);
            cluster.node(1)
                    .askAdmin(channel -> BucketServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(Patience.LIMIT)
                            .createBucket(create.build()));
            long beganNanos = System.nanoTime();
            for (ClusterNode node : cluster.nodes()) {
                await().ignoreExceptions()
                        .until(() -> node.askClientPort(channel -> writesAndReads(channel, node.id())));
            }
            double seconds = secondsSince(beganNanos);
            long before = load.deleted();
            await().until(() -> load.deleted() >= before + 100);
            System.out.printf("%s: a new bucket was usable on all nodes after %.2f s; load: %s%n", TEST, seconds, load);
            load.judge();
        }
    }

    private static boolean writesAndReads(ManagedChannel channel, String key) {
        var kv = KvServiceGrpc.newBlockingStub(channel);
        ByteString bytes = ByteString.copyFromUtf8(key);
        kv.put(PutRequest.newBuilder().setBucket("created").setKey(bytes).build());
        return kv.get(GetRequest.newBuilder().setBucket("created").setKey(bytes).build())
                        .getSiblingsCount()
                > 0;
    }

    private void aValueExpiresAndATouchedOneLivesOn() {
        Bucket<String> bucket = client.bucket("created", Codec.utf8());
        bucket.put("touched", VALUE, WriteOptions.DEFAULT.withExpireAfter(Duration.ofMinutes(10)));
        Instant extended = bucket.get("touched", ReadOptions.DEFAULT.withTouch(Duration.ofHours(1)))
                .siblings()
                .get(0)
                .expireTime();
        assertThat(extended).isAfter(Instant.now().plus(Duration.ofMinutes(55)));
        assertThat(bucket.get("touched").siblings().get(0).expireTime()).isEqualTo(extended);

        Instant before = Instant.now();
        bucket.put("brief", VALUE, WriteOptions.DEFAULT.withExpireAfter(Duration.ofSeconds(2)));
        Instant latest = Instant.now().plusSeconds(3);
        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            Instant asked = Instant.now();
            boolean shown = bucket.get("brief").isPresent();
            assertThat(shown ? asked.isBefore(latest) : Instant.now().isAfter(before.plusSeconds(2)))
                    .as("shown: %s", shown)
                    .isTrue();
            return !shown;
        });
    }

    private void atMostOneWriterIsAlone() {
        List<ManagedChannel> channels = cluster.nodes().stream()
                .map(node -> ManagedChannelBuilder.forAddress("127.0.0.1", node.clientPort())
                        .usePlaintext()
                        .build())
                .toList();
        int races = FULL ? 1000 : 50;
        int won = 0;
        try {
            for (int race = 0; race < races; race++) {
                PutRequest.Builder put =
                        PutRequest.newBuilder().setBucket("created").setKey(ByteString.copyFromUtf8("race" + race));
                put.getOptionsBuilder().setIfAbsent(true);
                Set<Integer> lone = ConcurrentHashMap.newKeySet();
                Starvation.outlastEach(
                        WRITERS,
                        writer -> isAlone(channels.get(writer % channels.size()), put.build())
                                .thenAccept(isAlone -> {
                                    if (isAlone) {
                                        lone.add(writer);
                                    }
                                }));
                int alone = lone.size();
                assertThat(alone).as("writers that are alone in race %d", race).isLessThanOrEqualTo(1);
                won += alone;
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
        System.out.printf("%s: %d races of %d writers: one was alone in %d, never two%n", TEST, races, WRITERS, won);
        assertThat(Starvation.outlast(() -> client.bucket("created", Codec.utf8())
                                .putIfAbsent("no race", VALUE, WriteOptions.DEFAULT.withW(3)))
                        .report()
                        .alone())
                .isTrue();
    }

    /** Fails at any refusal but that of the condition. */
    private static CompletableFuture<Boolean> isAlone(ManagedChannel channel, PutRequest put) {
        CompletableFuture<Boolean> alone = new CompletableFuture<>();
        KvServiceGrpc.newStub(channel).withDeadlineAfter(Patience.LIMIT).put(put, new StreamObserver<>() {
            @Override
            public void onNext(PutResponse answer) {
                alone.complete(answer.getReport().getAlone());
            }

            @Override
            public void onError(Throwable refused) {
                if (Status.fromThrowable(refused).getCode() == Status.Code.FAILED_PRECONDITION) {
                    alone.complete(false);
                } else {
                    alone.completeExceptionally(refused);
                }
            }

            @Override
            public void onCompleted() {}
        });
        return alone;
    }

    private void aScanGivesEachKeyOnceWhileANodeJoinsAndOneLeaves() throws IOException {
        long beganNanos = System.nanoTime();
        assertThat(scan(1000)).isEmpty();
        double emptySeconds = secondsSince(beganNanos);
        System.out.printf("%s: a scan of an empty bucket took %.2f s%n", TEST, emptySeconds);
        List<String> keys = Filling.write(TEST, cluster, FULL ? 1_000_000 : 2_000, VALUE).stream()
                .sorted()
                .toList();
        beganNanos = System.nanoTime();
        assertThat(scan(1000).equals(keys)).as("each key once").isTrue();
        System.out.printf("%s: a scan of %d keys took %.1f s%n", TEST, keys.size(), secondsSince(beganNanos));

        cluster.join(1, TOKEN);
        Changes changes = new Changes(TEST, cluster);
        changes.commit(changes.plan(List.of(Changes.leave(cluster.node(3)))));
        assertThat(!FULL || cluster.node(1).cluster().getMoves() > 0)
                .as("slots move when the scans begin")
                .isTrue();
        int scans = 0;
        do {
            assertThat(scan(FULL ? 1000 : 100).equals(keys))
                    .as("each key once, while slots move")
                    .isTrue();
            scans++;
        } while (cluster.node(1).cluster().getMoves() > 0);
        System.out.printf("%s: %d scans while one node joined and one left%n", TEST, scans);
    }

    private List<String> scan(int pageSize) {
        List<String> keys = new ArrayList<>();
        client.bucket("default", Codec.utf8())
                .scan(ScanOptions.DEFAULT.withPageSize(pageSize))
                .forEach(entry -> keys.add(entry.key()));
        Collections.sort(keys);
        return keys;
    }

    /** At the real times; {@code CollectingNodesTest} has them shortened, and {@code WaitingRecordsTest} bounds them. */
    @Test
    @EnabledIfSystemProperty(named = "lifecycle.full", matches = "true")
    void deletedKeysAreCollectedOnAllNodes() {
        List<String> keys = Filling.write(TEST, cluster, 100_000, VALUE);
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        Starvation.outlastEach(keys, bucket::deleteAsync);
        long beganNanos = System.nanoTime();
        await().atMost(Duration.ofMinutes(40))
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> node.metric("tombstones_collected_total") >= keys.size()));
        System.out.printf(
                "%s: %d deleted keys were collected on all nodes after %.0f s%n",
                TEST, keys.size(), secondsSince(beganNanos));
        assertThat(cluster.nodes())
                .allSatisfy(node ->
                        assertThat(node.metric("objects_refused_old_total")).isZero());
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
