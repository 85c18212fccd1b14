package dev.quorate.integration.storage;

import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Data directories on which a node must not start: in use, damaged, or of another node. It names the problem and the file, changes nothing, and
 * starts with all acknowledged writes once the problem is corrected. Only the refused starts are processes, for their output and exit code.
 */
@ExtendWith(NodeLogs.class)
final class BadDirectoryIT {
    private static final int KEYS = 50;
    private static final int FRAME_MAGIC = 0x514c4f47;
    private static final int FRAME_HEADER_BYTES = 48;
    private static final int META_BYTES = 512;
    private static final int THREE_PAGES = 3 * 4096;

    @TempDir
    private Path folder;

    private Cluster cluster;
    private ClusterNode node;
    private Path data;

    @BeforeEach
    void startWithData() throws IOException {
        // No flush during the test, so that a crashed node has to recover from its log.
        ClusterPlan plan = ClusterPlan.plaintext(1, 31).inThisJvm();
        cluster = Cluster.start(
                folder,
                plan.withStorage(
                        Path.of("data"),
                        "{dir: %s, memoryTable: 8MiB, logSegment: 4MiB, logQueue: 1MiB, flushAfter: 10m, reserve: 16MiB, reservePercent: 0}"));
        node = cluster.node(1);
        data = node.folder().resolve("data");
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int i = 0; i < KEYS; i++) {
                bucket.put("key" + i, "value" + i);
            }
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aSecondProcessIsRefusedAndTheFirstKeepsRunning() throws Exception {
        Ended second = run();

        assertComplains(second, 1, data.toString(), "in use by process", "one node at a time");
        assertEverythingIsThere();
    }

    @Test
    void aDamagedFrameIsRefusedWithFileOffsetAndLsn() throws Exception {
        stopWithTheFilesOfACrash();
        Path segment = segments().get(0);
        List<Integer> frames = framesOf(segment);
        assertThat(frames).as("frames in %s", segment).hasSizeGreaterThan(3);
        int damaged = frames.get(frames.size() / 2);
        flip(segment, damaged + FRAME_HEADER_BYTES + 5);

        assertComplains(
                run(),
                1,
                segment.getFileName().toString(),
                "at offset " + damaged,
                "LSN",
                "which was synced",
                "start the node with an empty one");

        flip(segment, damaged + FRAME_HEADER_BYTES + 5);
        assertStartsWithEverything();
    }

    @Test
    void theAdvisedSalvageOfADamagedLogKeepsTheWritesBeforeTheDamage() throws Exception {
        stopWithTheFilesOfACrash();
        Path segment = segments().get(0);
        String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
        flip(segment, content.indexOf("value" + KEYS / 2));
        assertComplains(run(), 1, "an empty file 'salvage' in storage.dir");

        Path salvage = Files.createFile(data.resolve("salvage"));
        node.start();
        cluster.awaitReady();

        assertThat(salvage).doesNotExist();
        assertFirstKeysAreThere(KEYS / 2);
    }

    @Test
    void aMissingLogDoesNotCountAsEmpty() throws Exception {
        stopWithTheFilesOfACrash();
        List<Path> segments = segments();
        Path aside = Files.createDirectory(folder.resolve("aside"));
        for (Path segment : segments) {
            Files.move(segment, aside.resolve(segment.getFileName()));
        }

        assertComplains(run(), 1, data.resolve("log").toString(), "the commit log is missing", "put it back");

        for (Path segment : segments) {
            Files.move(aside.resolve(segment.getFileName()), segment);
        }
        assertStartsWithEverything();
    }

    /** As after a start by another user, or in a copy. */
    @Test
    void aFileWithoutWritePermissionIsNotReportedAsDamaged() throws Exception {
        assertThat(node.stop()).isZero();
        // As in the root directory of an ext4 file system.
        Files.createDirectory(data.resolve("lost+found"), PosixFilePermissions.asFileAttribute(Set.of()));
        Path file = data.resolve("lmdb/data.mdb");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
        List<String> command = new ArrayList<>();
        if (Files.isWritable(file)) {
            // Root ignores permissions unless it gives up that capability.
            command.addAll(List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
        }
        command.addAll(Programs.kvnode("run", "--config", node.configuration().toString()));

        assertComplains(
                Programs.run(command, Map.of()), 1, file.toString(), "may not read and write", "Next: chown", "chmod");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertStartsWithEverything();
    }

    @Test
    void aTruncatedDataFileIsRefusedBeforeItIsMapped() throws Exception {
        assertThat(node.stop()).isZero();
        Path file = data.resolve("lmdb/data.mdb");
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, java.util.Arrays.copyOf(whole, THREE_PAGES));

        assertComplains(run(), 1, file.toString(), "is truncated", "start the node with an empty one");

        Files.write(file, whole);
        assertStartsWithEverything();
    }

    @Test
    void aZeroedMetaPageIsRefused() throws Exception {
        assertThat(node.stop()).isZero();
        Path file = data.resolve("lmdb/data.mdb");
        byte[] whole = Files.readAllBytes(file);
        byte[] zeroed = whole.clone();
        java.util.Arrays.fill(zeroed, 0, META_BYTES, (byte) 0);
        Files.write(file, zeroed);

        assertComplains(run(), 1, file.toString(), "meta page at offset 0", "start the node with an empty one");

        Files.write(file, whole);
        assertStartsWithEverything();
    }

    @Test
    void dataOfAnotherClusterOrNodeIsNotChanged() throws Exception {
        assertThat(node.stop()).isZero();
        String ours = Files.readString(node.configuration());
        Files.writeString(
                node.configuration(), ours.replace(cluster.plan().clusterId(), "6c3f8a52-0000-4000-8000-00000000c0de"));
        assertComplains(run(), 1, data.toString(), cluster.plan().clusterId(), "6c3f8a52-0000-4000-8000-00000000c0de");

        Files.writeString(
                node.configuration(), ours.replace("node: n1", "node: n9").replace("{id: n1,", "{id: n9,"));
        assertComplains(run(), 1, data.toString(), "n1", "n9");

        Files.writeString(node.configuration(), ours);
        assertStartsWithEverything();
    }

    @Test
    void anUnknownSettingIsReportedWithItsLineAndASuggestion() throws Exception {
        String ours = Files.readString(node.configuration());
        long line = ours.lines().count() + 1;
        Path wrong = node.folder().resolve("wrong.yaml");
        Files.copy(node.configuration(), wrong, java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(wrong, ours + "replicaton: {timeout: 3s}\n");

        for (String[] command :
                new String[][] {{"config", "check", wrong.toString()}, {"run", "--config", wrong.toString()}}) {
            assertComplains(
                    Programs.run(Programs.kvnode(command), Map.of()),
                    2,
                    wrong + ":" + line + ":",
                    "replicaton",
                    "did you mean",
                    "replication");
        }
        Ended overridden = Programs.run(
                Programs.kvnode("config", "check", node.configuration().toString()),
                Map.of("QUORATE_STORAGE_DRI", "/nowhere"));
        assertThat(overridden.exitCode()).isZero();
        assertThat(overridden.said()).contains("QUORATE_STORAGE_DRI", "QUORATE_STORAGE_DIR");
        assertEverythingIsThere();
    }

    /** An idle node writes nothing, so a copy of its files is what a kill would leave. */
    private void stopWithTheFilesOfACrash() throws IOException, InterruptedException {
        Path copy = folder.resolve("crashed");
        Ended copied = Programs.run(List.of("cp", "-Rp", data.toString(), copy.toString()), Map.of());
        assertThat(copied.exitCode()).as("%s", copied).isZero();
        assertThat(node.stop()).isZero();
        node.wipe();
        Files.move(copy, data);
    }

    private Ended run() throws IOException, InterruptedException {
        return Programs.run(
                Programs.kvnode("run", "--config", node.configuration().toString()), Map.of());
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.getFileName().toString().matches("log-[0-9a-f]{16}"))
                    .sorted()
                    .toList();
        }
    }

    private static List<Integer> framesOf(Path segment) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(segment));
        List<Integer> offsets = new ArrayList<>();
        for (int offset = 0; offset + FRAME_HEADER_BYTES <= content.limit(); offset += 8) {
            if (content.getInt(offset) == FRAME_MAGIC) {
                offsets.add(offset);
            }
        }
        return offsets;
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[offset] ^= 0x10;
        Files.write(file, content);
    }

    private void assertStartsWithEverything() throws IOException {
        node.start();
        cluster.awaitReady();
        assertEverythingIsThere();
    }

    private void assertEverythingIsThere() {
        assertFirstKeysAreThere(KEYS);
    }

    private void assertFirstKeysAreThere(int keys) {
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int i = 0; i < keys; i++) {
                assertThat(bucket.get("key" + i).value()).isEqualTo("value" + i);
            }
        }
    }
}
