package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Makes chains of backups of every bucket type, and restores them, also beside imports and copies. {@code -Dbackup.full=true} gives the sizes and rates for a million keys. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class IncrementalBackupIT {
    private static final boolean FULL = Boolean.getBoolean("backup.full");
    private static final int KEYS = Integer.getInteger("keys", FULL ? 1_000_000 : 5_000);
    private static final int IN_FLIGHT = FULL ? 1_000 : 64;
    private static final List<String> TYPES = List.of("siblings", "latest", "linearizable", "counter", "set");

    private Path folder;
    private Cluster cluster;
    private QuorateClient client;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        ClusterPlan plan = ClusterPlan.of(3, 132);
        cluster = Cluster.start(folder.resolve("cluster"), FULL ? plan : plan.inThisJvm());
        client = cluster.client();
    }

    @AfterAll
    void stop() {
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void onePercentOfTheKeysTakesUnderThreePercentOfTheBytes() throws Exception {
        kvctl("bucket create large");
        long startNanos = System.nanoTime();
        putEvery(1);
        double putSeconds = (System.nanoTime() - startNanos) / 1e9;
        // A replica that got a key only later would log it as a change.
        kvctl("hints wait");
        kvctl("bucket set large --changes 1d");
        kvctl("backup create @full --bucket large");
        putEvery(100);
        kvctl("backup create @increment --bucket large --since @full");
        assertThat(bytes("increment")).isLessThan(bytes("full") * 3 / 100);

        startNanos = System.nanoTime();
        kvctl("backup restore @full @increment --bucket large --as restored");
        double restoreSeconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                "IncrementalBackupIT: %,d keys; full %,d bytes, increment %,d; %,.0f puts/s, %,.0f keys/s restored, ratio %.2f%n",
                KEYS,
                bytes("full"),
                bytes("increment"),
                KEYS / putSeconds,
                KEYS / restoreSeconds,
                putSeconds / restoreSeconds);
        assertThat(checksum("restored")).isEqualTo(checksum("large"));
    }

    @Test
    void theRestoredChainEqualsItsSourceForEveryType() {
        TYPES.forEach(type -> kvctl("bucket create " + type + " --changes 1d --type " + type));
        String chosen = " --bucket " + String.join(",", TYPES);
        for (int day = 0; day < 3; day++) {
            for (String type : TYPES) {
                change(type, day);
            }
            Programs.Ended created =
                    kvctl("backup create @day" + day + chosen + (day == 0 ? "" : " --since @day" + (day - 1)));
            assertThat(created.err()).doesNotContain("in full");
        }
        List<Set<String>> source = TYPES.stream().map(this::content).toList();
        long version = bucket("linearizable").get("k63").version();
        TYPES.forEach(type -> kvctl("bucket drop --yes " + type));

        kvctl("backup restore @day0 @day1 @day2");
        assertThat(TYPES.stream().map(this::content)).isEqualTo(source).noneMatch(Set::isEmpty);
        assertThat(bucket("linearizable").get("k63").version()).isGreaterThan(version);
        // Like a run that was interrupted at its very end.
        kvctl("backup restore @day0 @day1 @day2 --resume");
        assertThat(TYPES.stream().map(this::content)).isEqualTo(source);
    }

    @Test
    void importsCopiesAndRestoresTreatEachEarlierStateAsTheModelSays() throws IOException {
        new BulkTable(new BulkData(cluster, client, folder.resolve("table"))).check();
    }

    @Test
    void importsCopiesAndRestoresEqualTheirSourceAlthoughANodeIsKilled() throws Exception {
        new BulkTrial(cluster, new BulkData(cluster, client, folder.resolve("trial")), Trial.SEED).check();
    }

    /** On each day a key stays, is deleted, or is written with or without an expiry. The 64 keys have every sequence of three days. */
    private void change(String type, int day) {
        Bucket<String> bucket = bucket(type);
        IntStream.range(0, 64)
                .parallel()
                .forEach(number -> patiently(() -> {
                    byte[] key = ("k" + number).getBytes(StandardCharsets.UTF_8);
                    int step = (number >> (2 * day)) & 3;
                    WriteOptions options = WriteOptions.DEFAULT.withMode(Mode.STRICT);
                    if (!type.equals("linearizable")) {
                        options = options.withConsistency(Consistency.ALL);
                    }
                    if (step == 1) {
                        bucket.delete(key, options);
                    } else if (step > 1) {
                        write(
                                type,
                                key,
                                day,
                                options.withExpireAfter(step == 2 ? Duration.ofSeconds(86_400 - 20 * day) : null));
                    }
                }));
    }

    /** Some values stay the same, so that only their expiry changes. */
    private void write(String type, byte[] key, int day, WriteOptions options) {
        Bucket<String> bucket = bucket(type);
        switch (type) {
            case "set" -> bucket.updateSet(key, List.of("always", "day" + day), List.of("day" + (day - 1)), options);
            case "siblings" -> {
                Versioned<String> seen = bucket.get(key, ReadOptions.DEFAULT);
                bucket.put(key, seen.with("always"), options);
                bucket.put(key, seen.with("day" + day), options);
            }
            default -> bucket.put(key, day == 0 ? "10" : "7", options);
        }
        if (type.equals("counter")) {
            bucket.increment(key, 5, options);
        }
    }

    /** On a busy machine, nodes avoid each other for moments, and then refuse strict writes. */
    private static void patiently(Runnable write) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreException(QuorateException.class)
                .untilAsserted(write::run);
    }

    private void putEvery(int step) throws InterruptedException {
        Bucket<String> bucket = bucket("large");
        WriteOptions options = WriteOptions.DEFAULT.withConsistency(Consistency.ALL);
        Random random = new Random(step);
        Semaphore room = new Semaphore(IN_FLIGHT);
        Queue<Runnable> again = new ConcurrentLinkedQueue<>();
        byte[] noise = new byte[75];
        for (int number = 0; number < KEYS; number += step) {
            random.nextBytes(noise);
            byte[] key = ("k" + number).getBytes(StandardCharsets.UTF_8);
            String value = Base64.getEncoder().encodeToString(noise);
            room.acquire();
            var unused = bucket.putAsync(key, value, options).whenComplete((written, failure) -> {
                if (failure != null) {
                    again.add(() -> bucket.put(key, value, options));
                }
                room.release();
            });
        }
        room.acquire(IN_FLIGHT);
        again.forEach(IncrementalBackupIT::patiently);
    }

    private Bucket<String> bucket(String name) {
        return client.bucket(name, Codec.utf8());
    }

    /** A write that this test has made again after an unknown outcome may be there twice, and a restore keeps the copy that lives longest. */
    private Stream<String> rows(String name) {
        return bucket(name).scan().stream().map(entry -> {
            Map<String, Instant> ends = new TreeMap<>();
            entry.versioned()
                    .siblings()
                    .forEach(value -> ends.merge(
                            value.value(),
                            Objects.requireNonNullElse(value.expireTime(), Instant.MAX),
                            (one, other) -> one.isAfter(other) ? one : other));
            return entry.key() + ends;
        });
    }

    private Set<String> content(String name) {
        return rows(name).collect(Collectors.toCollection(TreeSet::new));
    }

    private long checksum(String name) {
        LongSummaryStatistics hashes = rows(name).mapToLong(String::hashCode).summaryStatistics();
        assertThat(hashes.getCount()).isEqualTo(KEYS);
        return hashes.getSum();
    }

    private long bytes(String backup) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(backup))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** A word that begins with {@code @} names a folder of this test. */
    private Programs.Ended kvctl(String command) {
        Programs.Ended ended = cluster.operator()
                .succeeds(
                        cluster.seeds(),
                        Stream.of(command.split(" ", -1))
                                .map(word -> word.startsWith("@")
                                        ? folder.resolve(word.substring(1)).toString()
                                        : word)
                                .toArray(String[]::new));
        StalledPeers.awaitChanges(cluster);
        return ended;
    }
}
