package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.cluster.FoundingFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InitLikeTest {
    private static final String SEED = "00000000000000000000000000000123";
    private static final String KEY = "ab".repeat(32);
    private static final String EAST = """
            cluster: {id: 3f0c1d1e-0000-4000-8000-000000000001, number: 7}
            hashSeed: %s
            clusterKey: {file: cluster.key}
            joinToken: the-token-of-the-east
            slots: 64
            storage: {dir: /disk, logSegment: 128MiB, logQueue: 2MiB}
            replication: {maxRecord: 1MiB, timeout: 9s}
            buckets:
              - {name: carts, id: 5, n: 3, w: 3, blindWrites: sibling}
              - {name: "007", id: 9, r: 1, compression: {dictionary: pages.dict}}
            """.formatted(SEED);

    @TempDir
    Path folder;

    private Path model;

    @BeforeEach
    void writeEast() throws IOException {
        Path east = Files.createDirectory(folder.resolve("east"));
        Files.writeString(east.resolve("cluster.key"), KEY + "\n");
        Files.write(east.resolve("pages.dict"), new byte[] {-1, 0, 1});
        model = Files.writeString(east.resolve("n1.yaml"), EAST);
    }

    private Run init(Map<String, String> environment, String options) {
        return Run.of(
                folder,
                environment,
                "",
                ("cluster init --like east/n1.yaml --name west --out west --own-hosts"
                                + " --founders 127.0.0.1:10,127.0.0.1:20,127.0.0.1:30" + options)
                        .split(" "));
    }

    private Path written() {
        return folder.resolve("west/kvnode-n2.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void copiesWhatLinkedClustersShareAndNothingElse(Charset charset) throws IOException {
        Files.writeString(model, "\ufeff" + EAST.replace("\n", "\r\n"), charset);
        assertThat(init(Map.of(), "").err())
                .contains("kvctl link add west --at 127.0.0.1:11,127.0.0.1:21,127.0.0.1:31")
                .contains("kvctl bucket create NAME --id ID");
        FoundingFile west = FoundingFile.read(written(), Map.of());
        assertThat(west.family()).isEqualTo(FoundingFile.read(model, Map.of()).family());
        assertThat(west.number()).isBetween(2, 16_383).isNotEqualTo(7);
        assertThat(Files.readString(written()))
                .contains(SEED, KEY, "slots: 64", "maxRecord: \"1MiB\"", "n: 3, w: 3, blindWrites")
                .doesNotContain("3f0c1d1e", "the-token", "/disk", "timeout");
        assertThat(folder.resolve("west/bucket-9.dict")).hasSameBinaryContentAs(folder.resolve("east/pages.dict"));
        assertThat(Files.readString(folder.resolve("west/kvnode-join.yaml")))
                .contains("128MiB", "logQueue")
                .doesNotContain(KEY);
    }

    /** As a shell leaves it when {@code kvctl cluster family} has failed. */
    @Test
    void anEmptyFileIsNamedAsSuch() throws IOException {
        Files.writeString(model, "");

        assertThat(init(Map.of(), "").err()).contains("n1.yaml is empty");
    }

    @Test
    void lowersOnlyTheQuorumsThatDoNotFit() throws IOException {
        assertThat(init(Map.of(), " --replicas 2 --slots 1024").err())
                .contains("bucket carts gets n 2")
                .doesNotContain("bucket 007");
        assertThat(Files.readString(written()))
                .contains("replicas: 2", "slots: 1024", "id: 5, n: 2, blindWrites", "id: 9, r: 1,");
    }

    @Test
    void takesAKeyFromTheEnvironmentAsTheNodeDoes() throws IOException {
        Files.writeString(model, EAST.replace("clusterKey", "#"));
        init(Map.of("QUORATE_CLUSTER_KEY", "cd".repeat(16)), "");
        assertThat(Files.readString(written())).contains("cd".repeat(16));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "slots: 64 | join: {} | the file of a node that joins",
                "slots: 64 | slots:\u00a064 | line 5 has a no-break space",
                "hashSeed | seed | hashSeed is missing",
                "0123 | 01234 | n1.yaml:2: hashSeed must be 16 bytes",
                "0123 | 0123: x | n1.yaml:2: not valid YAML",
                "cluster.key | gone.key | gone.key does not exist",
                "pages.dict | gone.dict | gone.dict does not exist",
                "id: 5 | id: five | n1.yaml:9: buckets[].id must be a whole number",
                "id: 5 | id: 9 | has an id twice",
                "slots: 64 | buckets: [] | buckets is written twice"
            })
    void refusesWithTheCauseAndWritesNothing(String right, String wrong, String message) throws IOException {
        Files.writeString(model, EAST.replace(right, wrong));
        Run run = init(Map.of(), "");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(message).doesNotContain(SEED, KEY);
        assertThat(folder.resolve("west")).doesNotExist();
    }

    @Test
    void warnsIfTheDefaultBucketHasFewerReplicasThanTheCluster() {
        assertThat(init(Map.of(), ",127.0.0.1:40 --replicas 4").err())
                .contains("'default' has 3 replicas, not 4", "{name: default, id: 1, n: 4}");
    }
}
