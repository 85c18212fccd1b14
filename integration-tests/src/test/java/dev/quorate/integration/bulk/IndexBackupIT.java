package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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

/** Backups, copies and imports of buckets with indexes, on three nodes. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class IndexBackupIT {
    private static final int KEYS = 600;
    private static final int BUSY_KEYS = 32;
    private static final int CITIES = 5;
    private static final String BY_CITY = "--index=by-city partition=city sort=age:number";
    private static final String TOO_MANY_CITIES = IntStream.range(0, 300)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(",", "{\"age\":1,\"city\":[", "]}"));

    private Path folder;
    private Cluster cluster;
    private QuorateClient client;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster =
                Cluster.start(folder.resolve("cluster"), ClusterPlan.of(3, 187).inThisJvm());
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
    void backupsUnderLoadAndACopyHaveCompleteIndexes() {
        succeeds("bucket create users --type linearizable --changes 1d", BY_CITY);
        Bucket<String> users = client.bucket("users", Codec.utf8());
        write(users, KEYS, 0);
        AtomicBoolean ended = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    for (int round = 1; !ended.get(); round++) {
                        write(users, BUSY_KEYS, round);
                    }
                },
                task -> new Thread(task, "moves").start());
        try {
            succeeds("backup create @full --bucket users");
            assertThat(succeeds("index create by-name -b users --partition name")
                            .err())
                    .contains("skipped 600 keys");
            succeeds("backup create @increment --bucket users --since @full");
        } finally {
            ended.set(true);
            load.join();
        }

        succeeds("backup restore @full --bucket users --as from-full");
        assertComplete("from-full");
        succeeds("backup restore @full @increment --bucket users --as from-chain");
        assertComplete("from-chain");
        succeeds("bucket copy users copied");
        assertComplete("copied");
        succeeds("index rebuild by-city -b copied");
        assertComplete("copied");

        assertThat(succeeds("index ls -b from-full").out()).doesNotContain("by-name");
        assertThat(succeeds("index ls -b from-chain").out()).containsPattern("by-name .* ready .* 600");
        succeeds("index drop by-name -b copied");
        assertThat(succeeds("index ls -b copied").out()).contains("by-city").doesNotContain("by-name");
    }

    @Test
    void aValueThatIsOlderThanItsIndexIsRestoredAndNamedAsTheObstacle() {
        succeeds("bucket create old --type linearizable");
        succeeds("put crowded -b old", TOO_MANY_CITIES);
        succeeds("index create by-city -b old --partition city --no-wait");
        succeeds("backup create @old --bucket old");

        Ended restored = kvctl("backup restore @old --bucket old --as older --retries 3");

        assertThat(restored.exitCode()).as(restored.said()).isEqualTo(9);
        assertThat(restored.err()).contains("stands still", "'crowded'");
        assertThat(succeeds("get crowded -b older").out()).contains(TOO_MANY_CITIES);
        assertThat(kvctl("index query by-city 7 -b older").exitCode()).isEqualTo(6);
        assertThat(kvctl("index query by-town 7 -b older").exitCode()).isEqualTo(4);
        succeeds("put crowded -b older", "{\"city\":7}");
        succeeds("index create by-city -b older --partition city");
        assertThat(succeeds("index query by-city 7 -b older --keys-only").out()).isEqualTo("crowded\n");
    }

    @Test
    void anImportACopyAndARestoreNameTheValueThatAnIndexRefuses() throws IOException {
        succeeds("bucket create raw --type linearizable");
        succeeds("put crowded -b raw", TOO_MANY_CITIES);
        succeeds("put fine -b raw", user(0, 0));
        succeeds("backup create @raw --bucket raw");
        Files.writeString(folder.resolve("raw.jsonl"), succeeds("export -b raw").out());

        for (String line : List.of(
                "import @raw.jsonl -b strict",
                "bucket copy raw strict",
                "backup restore @raw --bucket raw --as strict")) {
            // Its versions are above those of the original.
            succeeds("bucket copy raw strict --prefix none");
            succeeds("index create by-city -b strict --partition city");

            Ended partial = kvctl(line);

            assertThat(partial.exitCode()).as(partial.said()).isEqualTo(9);
            assertThat(partial.err()).contains("crowded", "by-city", "256");
            assertThat(succeeds("index query by-city c0 -b strict --keys-only").out())
                    .isEqualTo("fine\n");
            succeeds("bucket drop strict --yes");
        }
    }

    private static void write(Bucket<String> users, int keys, int round) {
        Starvation.outlastEach(
                keys, key -> users.putAsync(("u" + key).getBytes(StandardCharsets.UTF_8), user(key, round)));
    }

    private static String user(int key, int round) {
        return "{\"city\":\"c" + (key + round) % CITIES + "\",\"age\":" + (key - 7 * round - 300) + "}";
    }

    /** Each node is asked, directly after the command that has waited for the index. */
    private void assertComplete(String bucket) {
        List<String> nodes = List.of(cluster.seeds().split(","));
        List<String> found = new ArrayList<>();
        for (int city = 0; city < CITIES; city++) {
            List<String> lines = succeeds(
                            "index query by-city c" + city + " -b " + bucket + " -e " + nodes.get(city % nodes.size()))
                    .out()
                    .lines()
                    .toList();
            String field = "\"c" + city + "\"";
            assertThat(lines).allMatch(line -> line.contains(field));
            assertThat(lines.stream().map(line -> Integer.parseInt(line.replaceAll(".*:|}", ""))))
                    .isSorted();
            found.addAll(lines);
        }
        assertThat(found)
                .hasSize(KEYS)
                .containsExactlyInAnyOrderElementsOf(
                        succeeds("scan -b " + bucket).out().lines().toList());
        assertThat(succeeds("index query by-city c1 --end -0.5 --count -b " + bucket)
                        .out()
                        .strip())
                .isEqualTo(Long.toString(found.stream()
                        .filter(line -> line.contains("\"c1\",\"age\":-"))
                        .count()));
    }

    private Ended succeeds(String line, String... more) {
        Ended ended = kvctl(line, more);
        assertThat(ended.exitCode()).as("%s%n%s", line, ended.said()).isZero();
        return ended;
    }

    /** A word with a leading @ is a file. */
    private Ended kvctl(String line, String... more) {
        return cluster.kvctl(Stream.concat(Stream.of(line.split(" ")), Stream.of(more))
                .map(word ->
                        word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }
}
