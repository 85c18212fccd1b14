package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.core.ring.Feature;
import dev.quorate.proto.admin.v1.AwaitSnapshotRequest;
import dev.quorate.proto.admin.v1.AwaitSnapshotResponse;
import dev.quorate.proto.admin.v1.BeginSnapshotRequest;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.FinishSnapshotRequest;
import dev.quorate.proto.admin.v1.FinishSnapshotResponse;
import dev.quorate.proto.admin.v1.PartReport;
import dev.quorate.proto.admin.v1.PauseTransfersRequest;
import dev.quorate.proto.admin.v1.SnapshotServiceGrpc;
import dev.quorate.proto.admin.v1.SnapshotVerdict;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.migration.OldDirectory;
import dev.quorate.server.storage.snapshot.PartFolder;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** One snapshot of three nodes, and what {@code kvnode restore} makes of its parts. */
class RestoreCommandTest {
    private static final String ID = "0123456789abcdef";
    private static final int KEYS = 20;

    @TempDir
    static Path original;

    private static String foundingFile;

    @TempDir
    Path folder;

    private final int firstPort = FreePorts.firstOf(9);
    private StringWriter printed = new StringWriter();

    @BeforeAll
    static void takeSnapshot() throws Exception {
        try (LocalNodes nodes = LocalNodes.withoutStarting(original, 3, "")) {
            nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, "));
            nodes.awaitReady();
            foundingFile = nodes.yaml(1);
            for (int number = 1; number <= 3; number++) {
                int node = number;
                awaitNodes().until(() -> nodes.metric(node, "quorate_ring_levels_behind") == 0);
            }
            for (int key = 0; key < KEYS; key++) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(key(key))
                        .setValue(key(key))
                        .build();
                outlast(() -> nodes.kv(1).put(put));
            }
            List<PartReport> reports = new ArrayList<>();
            for (int number = 1; number <= 3; number++) {
                reports.add(take(nodes, number));
            }
            FinishSnapshotResponse alone = service(nodes, 1).finishSnapshot(finish(reports.subList(0, 1)));
            assertThat(alone.getVerdict()).isEqualTo(SnapshotVerdict.SNAPSHOT_VERDICT_TOO_FEW_PARTS);
            assertThat(alone.getMissingList()).containsExactly("n2", "n3");
            assertThat(alone.getIncompleteBucketsList()).containsExactly("default");
            assertThat(alone.hasFinished()).isFalse();
            for (int number : List.of(1, 2, 3, 1)) {
                FinishSnapshotResponse response = service(nodes, number).finishSnapshot(finish(reports));
                assertThat(response.getVerdict()).isEqualTo(SnapshotVerdict.SNAPSHOT_VERDICT_SOUND);
                assertThat(response.getFinished().getFolder())
                        .isEqualTo(part(number).toString());
            }
            assertThatThrownBy(() -> take(nodes, 1))
                    .hasMessageContaining("FAILED_PRECONDITION: Node n1 refused: it has a snapshot of that name");
            assertThatThrownBy(() -> service(nodes, 1)
                            .beginSnapshot(BeginSnapshotRequest.newBuilder()
                                    .setName("../lmdb")
                                    .setId(ID)
                                    .build()))
                    .hasMessageContaining("INVALID_ARGUMENT");
            assertThat(nodes.metric(1, "quorate_storage_snapshots")).isOne();
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void twoPartsAndAnEmptyNodeServeAllKeysAndChangeTheirRing() throws Exception {
        Path plan = plan(ID, 2);
        assertThat(restore(1, plan, part(1))).isZero();
        assertThat(restore(2, plan, part(2))).isZero();
        assertThat(restore(3, plan, "--node", "n3")).isZero();
        assertThat(printed.toString()).contains("without data", "next: kvnode run --dir ");

        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 3, "")) {
            nodes.startAll(this::joiningFile);
            assertServesAllKeys(nodes);
            nodes.awaitReady();
            ClusterServiceGrpc.newBlockingStub(nodes.admin(3))
                    .pauseTransfers(PauseTransfersRequest.getDefaultInstance());
            assertThat(nodes.metric(3, "quorate_ring_generation")).isOne();
            assertThat(restore(1, plan, part(1))).isZero();
            assertThat(printed.toString()).contains("is restored already");

            nodes.stop(1);
            assertServesAllKeys(nodes);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    /** Never write the archive anew: it stands for the snapshots that users have. */
    @Test
    @Tag("full")
    void restoresASnapshotOfTheFirstFormat() throws Exception {
        Path archive = Path.of(getClass().getResource("/snapshots/format-1.zip").toURI());
        try (FileSystem zip = FileSystems.newFileSystem(archive)) {
            copy(zip.getPath("/"), folder.resolve("archived"));
        }
        Path first = folder.resolve("archived/n1/data/snapshots/friday");
        Path plan = plan(listIn(first), ID, 2);

        assertThat(restore(1, plan, first)).isZero();
        assertThat(restore(2, plan, folder.resolve("archived/n2/data/snapshots/friday")))
                .isZero();
        assertThat(restore(3, plan, "--node", "n3")).isZero();
        for (int number = 1; number <= 3; number++) {
            assertThat(OldDirectory.formatOf(folder.resolve("n" + number + "/data")))
                    .as("earlier releases refuse n%d", number)
                    .isEqualTo(Feature.LATEST_LEVEL);
        }

        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 3, "")) {
            nodes.startAll(this::joiningFile);
            assertServesAllKeys(nodes);
        }
    }

    @Test
    void aPartHasNoKeyOfTheCluster() throws IOException {
        // Both secrets of these nodes are the same, and the hash seed is needed.
        String settings = HexFormat.of().formatHex(list(1).getSettings().toByteArray());
        assertThat(settings).containsOnlyOnce(LocalNodes.SEED);
    }

    @Test
    @Tag("full")
    void aDamagedPartIsRefusedBeforeAnythingIsWrittenAndCanBeSalvaged() throws Exception {
        Path plan = plan(ID, 3);
        Path copy = copyOf(part(1));
        Path run = copy.resolve(list(1).getRuns(0).getPath());
        byte[] bytes = Files.readAllBytes(run);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("key-")] ^= 1;
        Files.write(run, bytes);

        assertRefused(restore(1, plan, copy), run + " is damaged", "--salvage");
        Files.delete(run);
        assertRefused(restore(1, plan, copy), run + " is missing");

        assertThat(restore(1, plan, copy, "--salvage")).isZero();
        assertThat(restore(2, plan, part(2))).isZero();
        assertThat(restore(3, plan, part(3))).isZero();
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 3, "")) {
            nodes.startAll(this::joiningFile);
            assertServesAllKeys(nodes);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    @Test
    void refusesPartsThatDoNotFitThePlan() throws IOException {
        Path plan = plan(ID, 3);
        Path copy = copyOf(part(1));
        Path list = new PartFolder(copy).lists().get(0);

        assertRefused(restore(1, plan("fedcba9876543210", 3), copy), list + " is of snapshot friday");
        assertRefused(restore(1, plan, copy, "--node", "n2"), "has the part of n1");
        assertRefused(restore(1, plan, "--node", "n1"), "restores n1 from its part");
        Path ofOther = new PartFolder(part(2)).lists().get(0);
        Files.copy(ofOther, copy.resolve(ofOther.getFileName()));
        assertRefused(restore(1, plan, copy), "choose one with --node");
        assertRefused(
                restore(1, plan, copy, "--node", "n2"), list(2).getTables().getPath() + " is missing");
        Files.writeString(list, Files.readString(list).replace("friday", "monday"));
        assertRefused(restore(1, plan, list), list + " is damaged or edited");
        assertRefused(restore(1, plan, folder), "has no list of a part");
        assertRefused(restore(1, plan, folder.resolve("nowhere")), "nowhere");
    }

    @Test
    void aFileThatIsNoPlanIsAUsageError() throws IOException {
        Path edited = plan(ID, 3);
        Files.writeString(edited, Files.readString(edited).replace("friday", "monday"));

        assertIsNoPlan(new PartFolder(part(1)).lists().get(0), "has the format 'quorate.snapshot.v1'");
        assertIsNoPlan(Files.writeString(folder.resolve("kvnode.yaml"), foundingFile), "does not end with its SHA-256");
        assertIsNoPlan(edited, "is damaged or edited");
        assertIsNoPlan(folder, "is a folder");
        assertIsNoPlan(folder.resolve("nowhere"), "does not exist");
    }

    private void assertIsNoPlan(Path file, String cause) {
        assertThat(restore(1, file, part(1))).as("%s", printed).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(printed.toString()).contains(file.toString(), cause, "Next: ");
        assertThat(folder.resolve("n1")).doesNotExist();
    }

    @Test
    void refusesAFoundingFileAndTheDirectoryOfANode() throws IOException {
        Path plan = plan(ID, 3);
        Path file = Files.writeString(folder.resolve("kvnode.yaml"), foundingFile);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(restore(1, plan, part(1), "--config", file)).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(printed.toString()).contains("is a bootstrap file");

        Path live = original.resolve("n1/data");
        var before = FileTree.sizes(live);
        assertRefused(kvnode("restore", part(1), "--plan", plan, "--dir", live), "has the files of a node");
        assertThat(FileTree.sizes(live)).isEqualTo(before);
    }

    private void assertRefused(int exitCode, String... words) {
        assertThat(printed.toString()).contains(words);
        assertThat(exitCode).isEqualTo(Kvnode.EXIT_FAILURE);
        assertThat(folder.resolve("n1")).doesNotExist();
    }

    private static void assertServesAllKeys(LocalNodes nodes) {
        for (int key = 0; key < KEYS; key++) {
            GetRequest get = GetRequest.newBuilder().setKey(key(key)).build();
            GetResponse first =
                    awaitNodes().ignoreExceptions().until(() -> nodes.kv(3).get(get), answer -> true);
            assertThat(first.getSiblingsList()).extracting(Sibling::getValue).containsOnly(get.getKey());
        }
    }

    private static SnapshotServiceGrpc.SnapshotServiceBlockingStub service(LocalNodes nodes, int number) {
        return SnapshotServiceGrpc.newBlockingStub(nodes.admin(number));
    }

    private static PartReport take(LocalNodes nodes, int number) {
        service(nodes, number)
                .beginSnapshot(BeginSnapshotRequest.newBuilder()
                        .setName("friday")
                        .setId(ID)
                        .build());
        AwaitSnapshotRequest request =
                AwaitSnapshotRequest.newBuilder().setId(ID).build();
        return awaitNodes()
                .until(() -> service(nodes, number).awaitSnapshot(request), AwaitSnapshotResponse::hasReport)
                .getReport();
    }

    private static FinishSnapshotRequest finish(List<PartReport> reports) {
        return FinishSnapshotRequest.newBuilder()
                .setName("friday")
                .setId(ID)
                .addAllReports(reports)
                .build();
    }

    private static Path part(int number) {
        return original.resolve("n" + number + "/data/snapshots/friday");
    }

    private static SnapshotList list(int number) throws IOException {
        return listIn(part(number));
    }

    private static SnapshotList listIn(Path part) throws IOException {
        return CheckedJson.read(new PartFolder(part).lists().get(0), SnapshotList.newBuilder())
                .build();
    }

    private Path copyOf(Path part) throws IOException {
        return copy(part, folder.resolve("copy"));
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
        return to;
    }

    private Path plan(String id, int withParts) throws IOException {
        return plan(list(1), id, withParts);
    }

    private Path plan(SnapshotList list, String id, int withParts) throws IOException {
        RestorePlan.Builder plan = RestorePlan.newBuilder()
                .setFormat("quorate.restore.v1")
                .setSnapshotName("friday")
                .setSnapshotId(id)
                .setClusterId(UUID.randomUUID().toString())
                .setClusterKey(ByteString.copyFromUtf8("k".repeat(32)))
                .setSettings(list.getSettings());
        for (int number = 1; number <= 3; number++) {
            plan.addMembers(SnapshotMember.newBuilder()
                    .setNode("n" + number)
                    .setClientAddress(address(number, 0))
                    .setPeerAddress(address(number, 1))
                    .setAdminAddress(address(number, 2))
                    .setHasPart(number <= withParts)
                    .setDisk(UUID.randomUUID().toString()));
        }
        return Files.write(folder.resolve(id + ".plan"), CheckedJson.bytesOf(plan.build()));
    }

    private String address(int number, int which) {
        return "127.0.0.1:" + (firstPort + 3 * (number - 1) + which);
    }

    private String joiningFile(int number) {
        return """
                join: {seeds: ['%s'], token: %s}
                listen: {client: '%s', peer: '%s', admin: '%s'}
                storage: {dir: data, logSegment: 4MiB, logQueue: 1MiB, map: 64MiB, reserve: 0B, reservePercent: 0}
                """.formatted(address(1, 1), "t".repeat(32), address(number, 0), address(number, 1), address(number, 2));
    }

    private int restore(int number, Path plan, Object... more) {
        Stream<Object> usual = Stream.of("restore", "--plan", plan, "--dir", folder.resolve("n" + number + "/data"));
        return kvnode(Stream.concat(usual, Stream.of(more)).toArray());
    }

    private int kvnode(Object... arguments) {
        printed = new StringWriter();
        CommandLine command = Kvnode.commandLine();
        command.setOut(new PrintWriter(printed, true));
        command.setErr(new PrintWriter(printed, true));
        return command.execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key-" + number);
    }
}
