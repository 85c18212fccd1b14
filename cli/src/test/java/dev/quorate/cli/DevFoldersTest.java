package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cluster a command acts on, with several folders, with copies, and with ports that are taken. Scripts take the place of the nodes. */
@EnabledOnOs(OS.LINUX)
@StartsProcesses
class DevFoldersTest {
    private static final String CLUSTER = ".quorate/dev";

    @TempDir
    Path temporary;

    private Path shop;
    private boolean nodesEnd;

    @BeforeEach
    void create() throws IOException {
        shop = Files.createDirectory(temporary.resolve("shop"));
    }

    private Run kvctl(Path folder, String... arguments) {
        String home = temporary.toString();
        Run run = Run.of(folder, Map.of("KVCTL_HOME", home, "HOME", home), "", arguments);
        if (nodesEnd) {
            // 'dev up' returns when the first node has ended, and the others may not have got that far.
            ClusterFolder cluster = new ClusterFolder(folder.resolve(CLUSTER));
            await().pollInSameThread()
                    .until(() -> cluster.read().stream()
                            .flatMap(file -> file.nodes().stream())
                            .noneMatch(ClusterFile.Node::alive));
        }
        return run;
    }

    private void nodesEndAtOnce() throws IOException {
        nodeIs("exit 1");
        nodesEnd = true;
    }

    private void nodeIs(String script) throws IOException {
        Path kvnode = Files.writeString(temporary.resolve("kvnode"), "#!/bin/sh\n" + script + "\n");
        assertThat(kvnode.toFile().setExecutable(true)).isTrue();
    }

    private JsonObject node(Path folder, int number) {
        return JsonParser.parseString(
                        kvctl(folder, "dev", "status", "-o", "json").out())
                .getAsJsonObject()
                .getAsJsonArray("nodes")
                .get(number - 1)
                .getAsJsonObject();
    }

    private static int port(JsonObject node, String which) {
        String address = node.get(which).getAsString();
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    private static boolean runs(long pid) {
        return ProcessIdentity.of(pid).isPresent();
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            all.forEach(each -> {
                try {
                    Files.copy(each, to.resolve(from.relativize(each).toString()), LinkOption.NOFOLLOW_LINKS);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return to;
    }

    @AfterEach
    void leaveNothingBehind() throws IOException {
        try (Stream<Path> folders = Files.list(temporary)) {
            folders.filter(Files::isDirectory).forEach(folder -> kvctl(folder, "dev", "down", "--wipe"));
        }
    }

    @Test
    void withoutAClusterHereCommandsActOnTheOneThatRunsAndDeleteNothing() throws IOException {
        nodeIs("exec sleep 600");
        Path application = Files.createDirectory(temporary.resolve("application"));
        assertThat(kvctl(application, "dev", "pause", "1").err())
                .contains("no cluster in " + application.resolve(CLUSTER), "next: create one with 'kvctl dev up'");
        kvctl(shop, "dev", "up", "--nodes", "1", "--wait", "1ms");
        Path cluster = shop.toRealPath().resolve(CLUSTER);

        assertThat(kvctl(application, "dev", "pause", "1"))
                .isEqualTo(new Run(
                        0,
                        "",
                        "no cluster in this folder; using the one in " + cluster
                                + "\nn1 paused; continue it with: kvctl dev resume 1\n"));
        assertThat(node(application, 1).get("state").getAsString()).isEqualTo("PAUSED");
        // "kvctl dev status || kvctl dev up" creates a cluster for this folder.
        assertThat(kvctl(application, "dev", "status").exitCode()).isEqualTo(4);

        for (String command : List.of("wipe 1", "remove 1 --dead", "down", "down --wipe")) {
            Run refused = kvctl(application, ("dev " + command).split(" "));
            assertThat(refused.exitCode()).as(command).isEqualTo(command.startsWith("down") ? 0 : 4);
            assertThat(refused.err()).endsWith("\n  kvctl dev " + command + " --dir '" + cluster + "'\n");
        }
        Run named = kvctl(application, "dev", "status", "--dir", "another");
        assertThat(named.exitCode()).isEqualTo(4);
        assertThat(named.err()).doesNotContain(cluster.toString());
        assertThat(node(shop, 1).get("state").getAsString()).isEqualTo("PAUSED");
        assertThat(application).isEmptyDirectory();
    }

    /** As in {@code /}. A missing folder takes the place of one that the user cannot write, since root can write everywhere. */
    @Test
    void dataInTheHomeDirectoryIsDeletedOnlyByName() throws IOException {
        nodesEndAtOnce();
        Path missing = temporary.resolve("missing");
        kvctl(missing, "dev", "up", "--nodes", "1");
        Path home = temporary.resolve(CLUSTER);
        assertThat(kvctl(missing, "dev", "status").exitCode()).isEqualTo(5);
        for (String command : List.of("wipe 1", "down --wipe")) {
            Run refused = kvctl(missing, ("dev " + command).split(" "));
            assertThat(refused.exitCode()).as(command).isEqualTo(6);
            assertThat(refused.err())
                    .contains("nothing was deleted", "\n  kvctl dev " + command + " --dir '" + home + "'\n");
        }
        assertThat(kvctl(missing, "dev", "down", "--wipe", "--dir", home.toString())
                        .exitCode())
                .isZero();
        assertThat(home).doesNotExist();
    }

    @Test
    @Tag("full")
    void withSeveralClustersTheErrorNamesTheCommandForEach() throws IOException {
        nodeIs("exec sleep 600");
        Path application = Files.createDirectory(temporary.resolve("application"));
        Path blog = Files.createDirectory(temporary.resolve("blog"));
        for (Path folder : List.of(shop, blog)) {
            kvctl(folder, "dev", "up", "--nodes", "1", "--wait", "1ms");
        }
        Run kill = kvctl(application, "dev", "kill", "1");
        assertThat(kill.exitCode()).isEqualTo(4);
        assertThat(kill.err())
                .endsWith("These clusters run:\n  kvctl dev kill 1 --dir '"
                        + blog.toRealPath().resolve(CLUSTER) + "'\n  kvctl dev kill 1 --dir '"
                        + shop.toRealPath().resolve(CLUSTER) + "'\n");

        assertThat(kvctl(blog, "dev", "kill", "1").err()).startsWith("n1 killed");
        assertThat(runs(node(shop, 1).get("pid").getAsLong())).isTrue();
        assertThat(kvctl(blog, "dev", "kill", "1").exitCode())
                .as("the cluster of this folder, although only the other one runs")
                .isEqualTo(6);
        assertThat(kvctl(application, "dev", "kill", "1").err())
                .contains(shop.toRealPath().toString(), "n1 killed");
    }

    @Test
    @Tag("full")
    void takenPortsAreReplacedInAllFilesOfTheCluster() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "2");
        JsonObject neighbour = node(shop, 2);
        Path second = shop.resolve(CLUSTER + "/n2/kvnode.yaml");
        Files.writeString(second, Files.readString(second) + "# my own words\n");

        for (String taken : List.of("clientAddress", "adminAddress")) {
            int port = port(node(shop, 1), taken);
            try (ServerSocket stranger = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                Run up = kvctl(shop, "dev", "up");
                assertThat(up.err())
                        .contains(
                                "port " + stranger.getLocalPort() + " of n1 is taken", "serves clients at 127.0.0.1:");
            }
            assertThat(port(node(shop, 1), taken)).isNotEqualTo(port);
            assertThat(Files.readString(second)).doesNotContain("127.0.0.1:" + port + "\n");
        }
        JsonObject after = node(shop, 1);
        assertThat(node(shop, 2)).isEqualTo(neighbour);
        for (String which : List.of("clientAddress", "peerAddress", "adminAddress")) {
            for (String file : List.of("n1", "n2")) {
                assertThat(Files.readString(shop.resolve(CLUSTER + "/" + file + "/kvnode.yaml")))
                        .contains(
                                after.get(which).getAsString(),
                                neighbour.get(which).getAsString());
            }
        }
        assertThat(Files.readString(second)).endsWith("# my own words\n");
        assertThat(shop.resolve(CLUSTER + "/ports.json")).doesNotExist();
    }

    @Test
    void interruptedChangeOfPortsIsCompleted() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "1");
        int old = port(node(shop, 1), "clientAddress");
        int fresh = FreePorts.next();
        Files.writeString(shop.resolve(CLUSTER + "/ports.json"), "{\"" + old + "\":" + fresh + "}");
        kvctl(shop, "dev", "up");
        assertThat(port(node(shop, 1), "clientAddress")).isEqualTo(fresh);
        assertThat(Files.readString(shop.resolve(CLUSTER + "/n1/kvnode.yaml")))
                .contains("client: 127.0.0.1:" + fresh)
                .doesNotContain("127.0.0.1:" + old + "\n");
    }

    @Test
    void commandsInACopyLeaveTheOriginalAlone() throws IOException {
        nodeIs("exec sleep 600");
        kvctl(shop, "dev", "up", "--nodes", "1", "--wait", "1ms");
        long pid = node(shop, 1).get("pid").getAsLong();
        Path copy = copy(shop, temporary.resolve("copy"));

        assertThat(node(copy, 1).get("state").getAsString()).isEqualTo("DOWN");
        for (String command : List.of("kill 1", "pause 1", "resume 1")) {
            Run run = kvctl(copy, ("dev " + command).split(" "));
            assertThat(run.exitCode()).as(command).isEqualTo(6);
            assertThat(run.err()).contains("n1 does not run");
        }
        assertThat(kvctl(copy, "dev", "status").err())
                .contains("is a copy of " + shop.toRealPath().resolve(CLUSTER));
        assertThat(kvctl(copy, "dev", "down", "--wipe").err()).startsWith("0 nodes stopped");
        assertThat(runs(pid)).isTrue();
        assertThat(node(shop, 1).get("pid").getAsLong()).isEqualTo(pid);
    }

    private String clusterId(Path folder) {
        return JsonParser.parseString(
                        kvctl(folder, "dev", "status", "-o", "json").out())
                .getAsJsonObject()
                .get("clusterId")
                .getAsString();
    }

    private static String configuration(Path folder, int node) throws IOException {
        return Files.readString(folder.resolve(CLUSTER + "/n" + node + "/kvnode.yaml"));
    }

    @Tag("full")
    @Test
    void copyBecomesAClusterOfItsOwnWhenItStarts() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "2", "--proxied");
        String id = clusterId(shop);
        String before = configuration(shop, 1) + configuration(shop, 2);
        Path copy = copy(shop, temporary.resolve("copy"));
        Path another = copy(shop, temporary.resolve("another"));

        Run up = kvctl(copy, "dev", "up");
        kvctl(another, "dev", "start", "2");

        assertThat(up.err()).contains("is a copy of " + shop.toRealPath().resolve(CLUSTER), "keeps its data");
        assertThat(Stream.of(id, clusterId(copy), clusterId(another)).distinct())
                .hasSize(3);
        for (int number = 1; number <= 2; number++) {
            assertThat(configuration(copy, number)).contains(clusterId(copy)).doesNotContain(id);
            for (String which : List.of("clientAddress", "peerAddress", "adminAddress")) {
                assertThat(configuration(copy, number))
                        .contains(
                                node(copy, 1).get(which).getAsString(),
                                node(copy, 2).get(which).getAsString())
                        .doesNotContain(node(shop, number).get(which).getAsString());
            }
        }
        assertThat(configuration(copy, 1).lines().filter(line -> line.contains("via: ")))
                .hasSize(1)
                .doesNotContainAnyElementsOf(before.lines().toList());
        assertThat(clusterId(shop)).isEqualTo(id);
        assertThat(configuration(shop, 1) + configuration(shop, 2)).isEqualTo(before);

        String own = clusterId(copy);
        assertThat(kvctl(copy, "dev", "up").err()).doesNotContain("copy of");
        assertThat(clusterId(copy)).isEqualTo(own);
    }

    /** The path is the one in the file, but the folder is another one. */
    @Test
    @Tag("full")
    void copyInThePlaceOfARenamedFolderIsNotTakenForIt() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "1");
        String id = clusterId(shop);
        JsonObject node = node(shop, 1);
        Path renamed = Files.move(shop, temporary.resolve("shop-old"));
        copy(renamed, shop);

        assertThat(kvctl(shop, "dev", "up").err()).contains(" is a copy.");
        assertThat(clusterId(shop)).isNotEqualTo(id);
        assertThat(node(shop, 1)).as("its ports are free").isEqualTo(node);
        assertThat(kvctl(renamed, "dev", "up").err()).doesNotContain("copy");
        assertThat(clusterId(renamed)).isEqualTo(id);
    }

    /** A copy of the folder has no data of its own then: only one of the two may use it, under the id that it has. */
    @ParameterizedTest
    @ValueSource(strings = {"link", "  dir: %s", "  dir: \"%s\" # the large one", "  { map: 1GiB, dir: %s }"})
    @Tag("full")
    void dataOutsideTheFolderStaysWithItsCluster(String how) throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "2");
        String id = clusterId(shop);
        Path disk = Files.createDirectory(temporary.resolve("large disk"));
        if (how.equals("link")) {
            Files.createSymbolicLink(shop.resolve(CLUSTER + "/n2/data"), disk);
        } else {
            Files.writeString(
                    shop.resolve(CLUSTER + "/n2/kvnode.yaml"),
                    configuration(shop, 2).replace("  dir: data", how.formatted(disk)));
        }
        Path copy = copy(shop, temporary.resolve("copy"));
        String before = configuration(copy, 1) + configuration(copy, 2);

        Run refused = kvctl(copy, "dev", "up");
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err())
                .contains("n2 keeps its data outside of it, in " + disk.toRealPath() + ".", "Nothing was", "next: ");
        assertThat(configuration(copy, 1) + configuration(copy, 2)).isEqualTo(before);

        kvctl(shop, "dev", "down", "--wipe");
        assertThat(kvctl(copy, "dev", "up").err()).doesNotContain("copy of");
        assertThat(clusterId(copy)).isEqualTo(id);
        assertThat(configuration(copy, 1) + configuration(copy, 2)).isEqualTo(before);
    }

    @Test
    @Tag("full")
    void configurationThatAnEditorSavedInUtf16IsNamed() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "1");
        Path file = shop.resolve(CLUSTER + "/n1/kvnode.yaml");
        String yaml = Files.readString(file);
        int port = port(node(shop, 1), "clientAddress");
        try (ServerSocket stranger = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(file, yaml, StandardCharsets.UTF_16);
            Run refused = kvctl(shop, "dev", "up");
            assertThat(refused.exitCode()).isEqualTo(6);
            assertThat(refused.err()).contains("n1/kvnode.yaml is not UTF-8", "next: save it as UTF-8");

            Files.writeString(file, yaml);
            kvctl(shop, "dev", "up");
            assertThat(Files.readString(file)).doesNotContain("127.0.0.1:" + stranger.getLocalPort() + "\n");
        }
    }

    /** The files do not show that the folder is a copy, but a node of the original has the port. */
    @Test
    void nodeOfTheSameClusterInAnotherFolderPreventsTheStart() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "1");
        Path file = shop.resolve(CLUSTER + "/cluster.json");
        try (FakeNode other = new FakeNode()) {
            other.maxRecordBytes = 1;
            other.clusterId = JsonParser.parseString(Files.readString(file))
                    .getAsJsonObject()
                    .get("clusterId")
                    .getAsString();
            String address = node(shop, 1).get("clientAddress").getAsString();
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace(
                                    "\"clientPort\":" + address.substring(address.indexOf(':') + 1),
                                    "\"clientPort\":"
                                            + other.endpoint()
                                                    .substring(other.endpoint().indexOf(':') + 1)));
            String before = Files.readString(file);
            Run up = kvctl(shop, "dev", "up");
            assertThat(up.exitCode()).isEqualTo(6);
            assertThat(up.err()).contains("is taken by a node of the same cluster", "Nothing was started", "next: ");
            assertThat(Files.readString(file)).isEqualTo(before);
        }
    }

    @Test
    @Tag("full")
    void renamedFolderTakesItsProcessesAlong() throws IOException {
        nodeIs("exec sleep 600");
        kvctl(shop, "dev", "up", "--nodes", "1", "--wait", "1ms");
        long pid = node(shop, 1).get("pid").getAsLong();
        Path renamed = Files.move(shop, temporary.resolve("store"));
        assertThat(node(renamed, 1).get("pid").getAsLong()).isEqualTo(pid);
        assertThat(kvctl(renamed, "dev", "down").err()).startsWith("1 node stopped");
        assertThat(runs(pid)).isFalse();
    }

    /** Like a node that was started by hand, by another user or in a container. */
    @Tag("full")
    @Test
    void nodeThatWasStartedElsewhereIsLeftAlone() throws IOException {
        nodesEndAtOnce();
        kvctl(shop, "dev", "up", "--nodes", "1");
        Path data = Files.createDirectories(shop.resolve(CLUSTER + "/n1/data"));
        Path lock = Files.writeString(data.resolve("LOCK"), "4711\n");
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LockHolder.class.getName(),
                        lock.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(holder.getInputStream().read()).isEqualTo('!');
            Run up = kvctl(shop, "dev", "up");
            assertThat(up.err()).contains("n1 is left alone: process 4711");
            Run wipe = kvctl(shop, "dev", "down", "--wipe");
            assertThat(wipe.exitCode()).isEqualTo(6);
            assertThat(wipe.err()).contains("process 4711", "nothing was changed");
            assertThat(data).exists();
        } finally {
            holder.destroy();
            holder.onExit().join();
        }
    }

    /** Locks a file until its process ends. */
    static final class LockHolder {
        private LockHolder() {}

        public static void main(String[] arguments) throws IOException {
            try (FileChannel channel = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE);
                    FileLock lock = channel.lock()) {
                System.out.print(lock.isValid() ? '!' : '?');
                System.out.flush();
                System.in.read();
            }
        }
    }

    @Test
    @Tag("full")
    void twoCommandsAtOnceStartEachNodeOnce() throws IOException {
        Path starts = temporary.resolve("starts");
        nodeIs("echo started >>" + starts + "; exec sleep 600");
        CompletableFuture<Run> other = CompletableFuture.supplyAsync(
                () -> kvctl(shop, "dev", "up", "--nodes", "1", "--wait", "200ms"), task -> new Thread(task).start());
        Run one = kvctl(shop, "dev", "up", "--nodes", "1", "--wait", "200ms");
        assertThat(List.of(one.exitCode(), other.join().exitCode())).doesNotContain(0);
        await().until(() -> Files.exists(starts) && Files.size(starts) > 0);
        assertThat(Files.readAllLines(starts)).hasSize(1);
    }
}
