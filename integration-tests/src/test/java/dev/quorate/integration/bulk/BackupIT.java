package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Script;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up a cluster under load as docs/operate/backup.md says, deletes it, and restores into one of another size. With {@code -Dbackup.full=true}, a
 * million keys go from three nodes into five.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class BackupIT {
    private static final boolean FULL = Boolean.getBoolean("backup.full");
    private static final int KEYS = Integer.getInteger("keys", FULL ? 1_000_000 : 2_000);
    private static final int CARTS = KEYS / 100;
    private static final Duration PATIENCE = FULL ? Duration.ofMinutes(40) : Patience.LIMIT;
    private static final Path GUIDE = Path.of(System.getProperty("repository"), "docs/operate/backup.md");

    @TempDir
    Path folder;

    private Path backup;

    @Test
    void everyAcknowledgedKeyComesBackInAnotherCluster() throws Exception {
        backup = folder.resolve("backup/friday");
        Overwrites load;
        long[] acknowledged;
        Instant expiry;
        try (Cluster source = start("source", FULL ? 3 : 1, 81);
                QuorateClient client = source.client()) {
            succeeds(source, "kvctl bucket create carts --blind-writes sibling");
            expiry = fill(client);
            succeeds(source, "kvctl bucket set carts --ttl 30d --blind-writes reject");
            load = new Overwrites(client);
            try (load) {
                await().atMost(PATIENCE).until(() -> load.acknowledged()[Overwrites.KEYS - 1] > 0);
                acknowledged = load.acknowledged();
                killWhenAPartIsWritten(source);
                assertThat(timed(source, documented("hints wait", "create /backup/friday", "verify /backup/friday"))
                                .err())
                        .contains("continuing the backup");
                assertThat(load.acknowledged()).as("writes during the backup").isNotEqualTo(acknowledged);

                Versioned<String> cart = carts(client, "carts").get("cart-0");
                carts(client, "carts").delete("cart-0", cart);
                timed(source, documented("--as carts-friday"));
                assertCarts(client, "carts-friday", expiry);
                assertThat(carts(client, "carts").get("cart-0").isPresent()).isFalse();
            }
        }
        succeeds(null, "rm -r source");
        if (shell(null, "command -v rclone").exitCode() == 0) {
            succeeds(
                    null,
                    documented("mkdir -m", "rclone copy", "verify /backup/fetched")
                                    .replace("remote:", "remote/")
                            + "\nrm -r backup/friday && mv backup/fetched backup/friday");
        } else {
            System.out.println(
                    "BackupIT: rclone is not installed, so the backup is restored from where it was written");
        }

        try (Cluster target = start("target", FULL ? 5 : 2, 82);
                QuorateClient client = target.client()) {
            Path part = backup.resolve("part-7-0000.zst");
            flipABit(part);
            assertThat(shell(target, "kvctl backup restore backup/friday").err())
                    .contains("part-7-0000.zst is damaged", "nothing was written");
            flipABit(part);
            timed(target, documented("restore /backup/friday$"));

            assertCarts(client, "carts", expiry);
            assertThat(succeeds(target, "kvctl bucket ls").out()).containsPattern("carts .* reject .* 30d");
            long[] found = new long[Overwrites.KEYS];
            BitSet filled = new BitSet();
            for (ScanEntry<String> entry : carts(client, "default").scan()) {
                int number = Integer.parseInt(entry.key().substring(2));
                if (entry.key().startsWith("k-")) {
                    assertThat(values(entry.versioned())).containsExactly(value(number));
                    filled.set(number);
                } else {
                    found[number] = values(entry.versioned()).stream()
                            .mapToLong(Long::parseLong)
                            .max()
                            .orElseThrow();
                }
            }
            assertThat(filled.cardinality()).isEqualTo(KEYS);
            for (int key = 0; key < found.length; key++) {
                assertThat(found[key]).as("w-%d", key).isGreaterThanOrEqualTo(acknowledged[key]);
            }
        }
    }

    private Cluster start(String name, int nodes, long seed) throws IOException {
        ClusterPlan plan = ClusterPlan.plaintext(nodes, seed);
        return Cluster.start(folder.resolve(name), FULL ? plan : plan.inThisJvm());
    }

    private static Bucket<String> carts(QuorateClient client, String name) {
        return client.bucket(name, Codec.utf8());
    }

    private static String value(int key) {
        Random random = new Random(key);
        return Stream.generate(() -> Long.toHexString(random.nextLong()))
                .limit(6)
                .collect(Collectors.joining());
    }

    /** @return a time shortly before the expiry of each cart's second value */
    private static Instant fill(QuorateClient client) {
        Bucket<String> plain = carts(client, "default");
        Starvation.outlastEach(
                KEYS,
                key -> plain.putAsync(
                        ("k-" + key).getBytes(StandardCharsets.UTF_8),
                        value(key),
                        WriteOptions.DEFAULT.withAllowDuplicates(true)));
        Instant expiry = Instant.now().plus(Duration.ofDays(1));
        Bucket<String> carts = carts(client, "carts");
        IntStream.range(0, CARTS).parallel().forEach(cart -> {
            Versioned<String> absent = carts.get("cart-" + cart);
            carts.put("cart-" + cart, absent.with("bread"));
            carts.put("cart-" + cart, absent.with("milk"), WriteOptions.DEFAULT.withExpireAfter(Duration.ofDays(1)));
        });
        return expiry;
    }

    private static void assertCarts(QuorateClient client, String bucket, Instant expiry) {
        int carts = 0;
        for (ScanEntry<String> entry : carts(client, bucket).scan()) {
            carts++;
            assertThat(values(entry.versioned())).containsExactly("bread", "milk");
            for (var sibling : entry.versioned().siblings()) {
                if (sibling.value().equals("milk")) {
                    assertThat(sibling.expireTime()).isBetween(expiry.minusSeconds(2), expiry.plus(PATIENCE));
                } else {
                    assertThat(sibling.expireTime()).isNull();
                }
            }
        }
        assertThat(carts).isEqualTo(CARTS);
    }

    private static List<String> values(Versioned<String> key) {
        return key.siblings().stream().map(sibling -> sibling.value()).sorted().toList();
    }

    private void killWhenAPartIsWritten(Cluster cluster) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Programs.kvctl());
        command.addAll(List.of(
                "backup",
                "create",
                backup.toString(),
                "-e",
                cluster.seeds(),
                "--timeout",
                "30s",
                "--parallel",
                "2",
                "--limit",
                Integer.toString(20 * KEYS)));
        Process create = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("killed.log").toFile())
                .start();
        Orphans.started(create);
        try {
            await().atMost(PATIENCE)
                    .until(() -> !create.isAlive()
                            // A stalled test could miss the time for which the part is unfinished.
                            || Files.exists(backup.resolve("part-2-0000.zst.tmp"))
                            || Files.exists(backup.resolve("part-2-0000.zst")));
        } finally {
            create.destroyForcibly().waitFor();
        }
        assertThat(backup.resolve("backup.json")).doesNotExist();
    }

    private static void flipABit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 4;
        Files.write(file, bytes);
    }

    /** The commands of the guide for full backups that contain one of these patterns, in its order. */
    private static String documented(String... patterns) throws IOException {
        List<String> lines = Files.readAllLines(GUIDE).stream()
                .takeWhile(line -> !line.equals("## Incremental backups"))
                .filter(Pattern.compile("^    .*(" + String.join("|", patterns) + ")")
                        .asPredicate())
                .toList();
        assertThat(lines).hasSizeGreaterThanOrEqualTo(patterns.length);
        return String.join("\n", lines).replace(" /backup/", " backup/");
    }

    private Programs.Ended timed(Cluster cluster, String script) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Programs.Ended ended = succeeds(cluster, script);
        System.out.printf("BackupIT: %.0f s for%n%s%n%s", (System.nanoTime() - startNanos) / 1e9, script, ended.said());
        return ended;
    }

    private Programs.Ended succeeds(@Nullable Cluster cluster, String script) throws IOException, InterruptedException {
        Programs.Ended ended = shell(cluster, script);
        assertThat(ended.exitCode()).as("%s%n%s", script, ended.said()).isZero();
        return ended;
    }

    private Programs.Ended shell(@Nullable Cluster cluster, String script) throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of("KVCTL_ENDPOINTS", cluster == null ? "" : cluster.seeds(), "KVCTL_TIMEOUT", "30s");
        return Script.run(script, folder, environment);
    }

    /** Writes growing numbers to a few keys, strictly, until it is closed. */
    private static final class Overwrites implements AutoCloseable {
        static final int KEYS = 32;

        /** Leaves the processor to the backup. */
        private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(50);

        private final AtomicLongArray acknowledged = new AtomicLongArray(KEYS);
        private final CompletableFuture<Void> writer;
        private volatile boolean closed;

        Overwrites(QuorateClient client) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            WriteOptions strict = WriteOptions.DEFAULT.withMode(Mode.STRICT).withAllowDuplicates(true);
            writer = CompletableFuture.runAsync(
                    () -> {
                        for (long round = 1; !closed; round++) {
                            long number = round;
                            Starvation.outlastEach(
                                    KEYS,
                                    key -> bucket.putAsync(
                                                    ("w-" + key).getBytes(StandardCharsets.UTF_8),
                                                    Long.toString(number),
                                                    strict)
                                            .thenRun(() -> acknowledged.set(key, number)));
                            LockSupport.parkNanos(BETWEEN_ROUNDS.toNanos());
                        }
                    },
                    task -> new Thread(task, "overwrites").start());
        }

        long[] acknowledged() {
            return IntStream.range(0, KEYS).mapToLong(acknowledged::get).toArray();
        }

        @Override
        public void close() {
            closed = true;
            writer.join();
        }
    }
}
