package dev.quorate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterFolderTest {
    private static final ClusterFile.Node FIRST =
            new ClusterFile.Node(1, 7400, 7401, 7402, "256m", new ProcessIdentity(12, "boot/34"));
    private static final ClusterFile.Node SECOND = new ClusterFile.Node(2, 7410, 7411, 7412, "256m", null);
    private static final ClusterFile CLUSTER = new ClusterFile("id", 2, List.of(FIRST, SECOND), Optional.empty());

    @TempDir
    Path temporary;

    @Test
    void readsWhatItWrote() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        assertThat(folder.read()).isEmpty();
        folder.create();
        folder.write(CLUSTER);
        assertThat(folder.read()).contains(CLUSTER);
        folder.write(CLUSTER.with(FIRST.with(null)));
        assertThat(folder.read().orElseThrow().node("n1").orElseThrow().process())
                .isNull();
    }

    private static Path chosen(Path workingDirectory, Map<String, String> environment) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return ClusterFolder.chosen(
                        null,
                        new Terminal(
                                InputStream.nullInputStream(), nowhere, nowhere, environment, workingDirectory, false))
                .root();
    }

    /** A missing folder takes the place of one that the user cannot write, since root can write everywhere. */
    @Test
    void isInTheHomeDirectoryWhereTheUserCannotWrite() {
        Map<String, String> home = Map.of("HOME", "/home/ann");
        Path missing = temporary.resolve("missing");
        assertThat(chosen(temporary, home)).isEqualTo(temporary.resolve(".quorate/dev"));
        assertThat(chosen(missing, home)).isEqualTo(Path.of("/home/ann/.quorate/dev"));
        assertThat(chosen(missing, Map.of())).isEqualTo(missing.resolve(".quorate/dev"));
        assertThat(chosen(missing, Map.of("HOME", "/home/ann", "KVCTL_DEV_DIR", "/srv/dev")))
                .isEqualTo(Path.of("/srv/dev"));
    }

    /** As on a full disk, where the file that is there can be written over and no other one made. */
    @Test
    void remembersProcessesWithoutRoomForACopy() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        folder.create();
        folder.write(CLUSTER);
        Files.createDirectories(folder.root().resolve("cluster.json.tmp/in-the-way"));
        ClusterFile later = CLUSTER.with(SECOND.with(new ProcessIdentity(1234567, "boot/89")));

        folder.write(later);

        assertThat(folder.read()).contains(later);
    }

    @Test
    void readsTheProxyAndItsPorts() throws IOException {
        ClusterFile proxied = CLUSTER.with(new ClusterFile.Proxy(
                List.of(new ClusterFile.ProxiedLink(1, 2, 8400)), new ProcessIdentity(56, "boot/78")));
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        folder.create();
        folder.write(proxied);
        assertThat(folder.read()).contains(proxied);
        assertThat(proxied.peerPort(FIRST, SECOND)).isEqualTo(8400);
        assertThat(proxied.peerPort(SECOND, SECOND)).isEqualTo(7411);
        assertThat(CLUSTER.peerPort(FIRST, SECOND)).isEqualTo(7411);
    }

    @Test
    void damagedFileIsAnErrorAndNotAnEmptyFolder() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary);
        for (String text :
                List.of("", "{}", "[]", "{\"format\":2}", "{\"format\":1,\"clusterId\":\"x\"}", "nonsense")) {
            Files.writeString(temporary.resolve("cluster.json"), text);
            assertThatThrownBy(folder::read).isInstanceOf(CommandFailure.class).hasMessageContaining("cluster.json");
        }
    }

    @Test
    void nodesAreFoundByNumberAndById() {
        assertThat(CLUSTER.node("2")).contains(SECOND);
        assertThat(CLUSTER.node("n2")).contains(SECOND);
        assertThat(CLUSTER.node("n3")).isEmpty();
        assertThat(CLUSTER.node("nn2")).isEmpty();
    }

    @Test
    void secretsAndFoldersAreForTheOwnerOnly() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        folder.create();
        folder.createNodeFolder(FIRST);
        folder.writeSecret(folder.configuration(FIRST), "clusterKey: secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.configuration(FIRST))))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.root())))
                .isEqualTo("rwx------");
    }

    /** As btrfs and NFS do when a machine starts. */
    @Test
    void renamedFolderIsTheSameWhenItsDeviceGetsAnotherNumber() {
        Place now = new Place("/home/store", "(dev=2,ino=5)");
        assertThat(new Place(temporary.resolve("shop").toString(), "(dev=1,ino=5)").isSame(now))
                .isTrue();
        assertThat(new Place(temporary.resolve("shop").toString(), "(dev=1,ino=6)").isSame(now))
                .isFalse();
        assertThat(new Place(temporary.toString(), "(dev=1,ino=5)").isSame(now))
                .as("the original is still there")
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "80", "99999", "nine"})
    void aDamagedFirstPortIsRefusedWithItsFile(String text) throws IOException {
        Path file = Files.writeString(temporary.resolve("first.port"), text);

        assertThatThrownBy(new ClusterFolder(temporary)::firstPort)
                .hasMessageContaining(file + " does not hold a port from 1024 to 31990");
    }

    @Test
    void wipeKeepsFilesOfTheUser() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        folder.create();
        folder.createNodeFolder(FIRST);
        Files.writeString(folder.log(FIRST), "log");
        Path stranger = Files.writeString(folder.root().resolve("thesis.txt"), "years of work");
        folder.write(CLUSTER);
        folder.wipe(CLUSTER);
        assertThat(stranger).exists();
        assertThat(folder.nodeFolder(FIRST)).doesNotExist();
        assertThat(folder.read()).isEmpty();

        Files.delete(stranger);
        folder.write(CLUSTER);
        folder.wipe(CLUSTER);
        assertThat(folder.root()).doesNotExist();
    }

    @Test
    void aCommandThatWaitsForTheLockDoesNotBringAWipedFolderBack() throws Exception {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        FutureTask<ClusterFolder.Lock> waiting = new FutureTask<>(() -> folder.lockExisting(Duration.ofHours(1)));
        Thread command = new Thread(waiting, "command");
        try (ClusterFolder.Lock ignored = folder.lock(Duration.ZERO, () -> {})) {
            folder.write(CLUSTER);
            command.start();
            await().until(() -> command.getState() == Thread.State.TIMED_WAITING);
            folder.wipe(CLUSTER);
        }

        assertThatThrownBy(waiting::get).hasMessageContaining("another kvctl has deleted the cluster");
        assertThat(folder.root()).doesNotExist();
    }

    @Test
    void wipeDeletesWhatAKilledProcessHadBegunToWrite() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary.resolve("dev"));
        folder.create();
        folder.write(CLUSTER);
        for (String name : List.of("faults.inforce.new", "cluster.json.new", "redis.json.new", "restoring.json.tmp")) {
            Files.createFile(folder.root().resolve(name));
        }

        folder.wipe(CLUSTER);

        assertThat(folder.root()).doesNotExist();
    }
}
