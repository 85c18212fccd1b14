package dev.quorate.integration.faults;

import static dev.quorate.integration.cluster.BucketStub.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.faults.Disturbance;
import dev.quorate.integration.cluster.BucketStub;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.GetResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients at different nodes of a healthy cluster make plain writes of the same keys, while the earlier writes are still on their way to some owners. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RacingWritesIT {
    /** Each choice of nodes for the three clients of a job, ten times. */
    private static final int JOBS = 10 * 27;

    private static final int RACES_AT_ONCE = 3;

    /** Long enough for a worker to read and write a key at the other two nodes. */
    private static final Duration DELAY = Duration.ofMillis(25);

    private static final ExecutorService RACES = Executors.newFixedThreadPool(RACES_AT_ONCE);
    private static final ExecutorService RIVALS = Executors.newCachedThreadPool();
    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = Cluster.start(
                folder, ClusterPlan.of(3, Trial.SEED).withPeersProxied().inThisJvm());
        cluster.createBucket("latest", "--type", "latest");
        cluster.createBucket("counter", "--type", "counter");
    }

    @AfterAll
    static void stop() {
        RACES.shutdownNow();
        RIVALS.shutdownNow();
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void heal() {
        cluster.links().heal();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "latest"})
    void aWriteThatFollowsAReadStays(String bucket) {
        assertEachRaceLeaves(
                "done", JOBS, job -> runJob("job" + job, at(job, bucket), at(job / 3, bucket), at(job / 9, bucket)));
    }

    /** The delay makes the rare order frequent: n3 has not received the draft yet, and learns of it only after the worker has written. */
    @Test
    void aWriteThatFollowsAReadStaysIfTheCoordinatorIsBehind() {
        cluster.links().disturb(Disturbance.delayedBy(DELAY), List.of(3), List.of(1, 2));
        BucketStub behind = new BucketStub(cluster.node(3), "default");
        assertEachRaceLeaves(
                "done", 20, job -> runJob("late" + job, at(job % 2, "default"), behind, at(job / 2 % 2, "default")));
    }

    @Test
    void concurrentPutsOfACounterDoNotAddUp() {
        assertEachRaceLeaves("100", 30, race -> {
            String key = "stock" + race;
            BucketStub one = at(race, "counter");
            one.increment(key, 7);
            CompletableFuture<?> rival =
                    CompletableFuture.runAsync(() -> at(race + 1, "counter").put(key, "100"), RIVALS);
            one.put(key, "100");
            rival.join();
            return one.valuesOfAllOwners(key);
        });
    }

    /** The worker writes as soon as it has read the second put, which mostly has no answer yet. Returns what the key holds in the end. */
    private static List<String> runJob(String key, BucketStub author, BucketStub scheduler, BucketStub worker) {
        author.put(key, "draft");
        CompletableFuture<?> queueing = CompletableFuture.runAsync(() -> scheduler.put(key, "queued"), RIVALS);
        GetResponse seen;
        do {
            seen = worker.get(key);
        } while (!valuesOf(seen).contains("queued") && !queueing.isCompletedExceptionally());
        worker.withContextOf(seen).put(key, "done");
        queueing.join();
        return worker.valuesOfAllOwners(key);
    }

    /** Counts round the three nodes. */
    private static BucketStub at(int number, String bucket) {
        return new BucketStub(cluster.node(1 + number % 3), bucket);
    }

    /** A race in which a starved node has failed a call has no result. */
    private static void assertEachRaceLeaves(String value, int races, IntFunction<List<String>> race) {
        List<CompletableFuture<List<String>>> running = IntStream.range(0, races)
                .mapToObj(number -> CompletableFuture.supplyAsync(() -> race.apply(number), RACES))
                .toList();
        List<List<String>> results = running.stream()
                .map(Starvation::answerOf)
                .flatMap(Optional::stream)
                .toList();
        List<List<String>> wrong =
                results.stream().filter(left -> !left.equals(List.of(value))).toList();
        assertThat(wrong)
                .as("%d of %d keys do not hold just '%s'", wrong.size(), results.size(), value)
                .isEmpty();
        assertThat(results).isNotEmpty();
        Budget.judgeShare("races with a failed call", races - results.size(), races);
    }
}
