package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The program of {@code examples/sqlite-copy} and {@code kvctl watch} follow a bucket that two clients change, while they and nodes are killed and a node joins. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SqliteCopyIT {
    private static final int KEYS = Integer.getInteger("keys", Boolean.getBoolean("changes.full") ? 100_000 : 3_000);
    private static final String DUMP = """
            import sqlite3
            database = sqlite3.connect("copy.db", timeout=60)
            if database.execute("SELECT 1 FROM sqlite_master WHERE name = 'entries'").fetchone():
                for key, value in database.execute("SELECT key, value FROM entries"):
                    print(key.decode(), value.decode())
            """;

    @TempDir
    Path work;

    private final Random random = new Random(Trial.SEED);
    private final List<Path> printed = new ArrayList<>();
    private List<Bucket<String>> writers;
    private Consumers consumers;

    @Test
    void bothCopiesEqualAScan() throws Exception {
        PythonEnvironment.withSdk(work.resolve("shop"));
        System.out.println("SqliteCopyIT: seed " + Trial.SEED + "; repeat it with -Dseed=" + Trial.SEED);
        try (Cluster cluster = Cluster.start(
                        work.resolve("cluster"), ClusterPlan.of(3, 131).inThisJvmExcept(1, 2));
                QuorateClient one = cluster.client();
                QuorateClient other = cluster.client();
                Consumers started = new Consumers(cluster, work)) {
            consumers = started;
            writers = List.of(one.bucket("default", Codec.utf8()), other.bucket("default", Codec.utf8()));
            change(KEYS).join();
            cluster.administer("bucket", "set", "default", "--changes", "1h");
            startBoth();
            patiently().until(() -> !inSqlite().isEmpty() && Files.exists(work.resolve("watch.cursor")));

            for (int node = 1; node <= 2; node++) {
                CompletableFuture<?> changes = change(KEYS / 10);
                consumers.kill();
                cluster.node(node).kill();
                changes.join();
                startBoth();
                change(KEYS / 10).join();
                cluster.node(node).moveIntoThisJvm();
                cluster.node(node).start();
                cluster.awaitReady();
            }
            cluster.join(1);
            Changes join = new Changes("SqliteCopyIT", cluster);
            join.commit(join.plan(List.of()));
            change(KEYS / 10).join();
            join.awaitDone(Patience.LIMIT);
            change(KEYS / 10).join();
            patiently()
                    .untilAsserted(() -> assertThat(scanned())
                            .hasSizeGreaterThan(KEYS / 10)
                            .isEqualTo(inSqlite())
                            .isEqualTo(inOutput()));
            assertThat(consumers.log()).doesNotContain("CURSOR_EXPIRED");

            consumers.kill();
            cluster.administer("bucket", "set", "default", "--changes", "0");
            change(KEYS / 10).join();
            cluster.administer("bucket", "set", "default", "--changes", "1h");
            startExample();
            patiently().untilAsserted(() -> {
                assertThat(consumers.log()).contains("copying the bucket again");
                assertThat(inSqlite()).isEqualTo(scanned());
            });
        }
    }

    /** A poll starts a process, and most also scan the bucket. */
    private ConditionFactory patiently() {
        return await().pollInterval(Duration.ofMillis(500))
                .ignoreException(QuorateException.class)
                .failFast(consumers::assertRunning);
    }

    private String python() {
        return work.resolve("shop/venv/bin/python").toString();
    }

    private void startExample() throws IOException {
        consumers.start(List.of(
                python(),
                Sdk.REPOSITORY.resolve("examples/sqlite-copy/sqlite_copy.py").toString(),
                "default",
                "copy.db"));
    }

    private void startBoth() throws IOException {
        startExample();
        List<String> watch = new ArrayList<>(Programs.kvctl());
        watch.addAll(List.of("watch", "--existing", "--cursor-file", "watch.cursor", "-o", "json"));
        printed.add(consumers.start(watch));
    }

    /** Puts, deletes and short-lived values. A write that fails may have been applied or not; the copies must be right in both cases. */
    private CompletableFuture<?> change(int count) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (int batch = 0; batch < count; batch += 100) {
            done.join();
            done = CompletableFuture.allOf(
                            Stream.generate(this::changeOne).limit(100).toArray(CompletableFuture[]::new))
                    .exceptionally(failed -> null);
        }
        return done;
    }

    private CompletableFuture<?> changeOne() {
        Bucket<String> bucket = writers.get(random.nextInt(writers.size()));
        byte[] key = ("k" + random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8);
        WriteOptions options = WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(30));
        return switch (random.nextInt(5)) {
            case 0 -> bucket.deleteAsync(key, options);
            case 1 -> bucket.putAsync(key, "brief", options.withExpireAfter(Duration.ofSeconds(1)));
            default -> bucket.putAsync(key, "v" + random.nextInt(), options);
        };
    }

    private Set<String> scanned() {
        return writers.get(0).scan().stream()
                .flatMap(entry -> entry.versioned().siblings().stream().map(value -> entry.key() + " " + value.value()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<String> inSqlite() throws IOException, InterruptedException {
        if (Files.notExists(work.resolve("copy.db-wal"))) {
            return Set.of();
        }
        Programs.Ended dump = Programs.run(List.of(python(), "-c", DUMP), Map.of(), work, Patience.LIMIT);
        assertThat(dump.exitCode()).as("%s", dump).isZero();
        return new TreeSet<>(dump.out().lines().toList());
    }

    /** A kill may have cut the last line of a file. */
    private Set<String> inOutput() throws IOException {
        Map<String, JsonArray> last = new HashMap<>();
        for (Path file : printed) {
            String text = Files.readString(file);
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(line -> JsonParser.parseString(line).getAsJsonObject())
                    .forEach(event -> last.put(event.get("key").getAsString(), event.getAsJsonArray("siblings")));
        }
        Set<String> rows = new TreeSet<>();
        last.forEach((key, values) -> values.forEach(value ->
                rows.add(key + " " + value.getAsJsonObject().get("value").getAsString())));
        return rows;
    }
}
