package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.cluster.SeededNode;
import dev.quorate.integration.docs.ReadmeCommands;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The tar.gz, unpacked: its programs need nothing of the checkout. */
@ExtendWith(DevPorts.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class PackageIT {
    /** A script may wait for nodes as long as any test does, and start several JVMs without a class archive besides. */
    private static final Duration PATIENCE = Patience.LIMIT.multipliedBy(3);

    @TempDir
    private Path folder;

    private Map<String, String> environment() {
        // To record class archives would take longer than all the rest.
        return Map.of(
                "KVCTL_BUILD",
                "never",
                "KVCTL_OPTS",
                Programs.LAUNCHER_OPTIONS,
                "KVNODE_HEAP",
                "192m",
                "KVCTL_TIMEOUT",
                "30s",
                "XDG_CACHE_HOME",
                folder.toString());
    }

    private Ended run(String... command) throws IOException, InterruptedException {
        return Programs.run(List.of(command), environment(), folder, PATIENCE);
    }

    /** For looking at the cluster and removing it, with commands that the package has run in another step. */
    private Ended inThisJvm(String... arguments) {
        Map<String, String> environment = new HashMap<>(environment());
        environment.put("KVCTL_HOME", folder.resolve("bin").toString());
        environment.put(
                "XDG_STATE_HOME", Path.of("target/state").toAbsolutePath().toString());
        return InProcessKvctl.run(folder, environment, arguments);
    }

    private String kvctl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("bin/kvctl"));
        command.addAll(List.of(arguments));
        Ended ended = PassingFailures.outlast(command, () -> run(command.toArray(String[]::new)));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    @AfterEach
    void nothingIsLeftRunning() {
        if (Files.exists(folder.resolve(".quorate/dev"))) {
            inThisJvm("dev", "down", "--wipe");
        }
    }

    @BeforeEach
    void unpack() throws Exception {
        Ended unpacked = run("tar", "-xzf", ThisRelease.archive().toString(), "--strip-components=1");
        assertThat(unpacked.exitCode()).as("%s", unpacked).isZero();
    }

    /** As docs/operate/install.md says, with one file for all. The nodes share a machine here, so each is given its address and folder. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void foundsAClusterWithOneFileForAllMachines() throws Exception {
        List<SeededNode> nodes = List.of(new SeededNode(folder), new SeededNode(folder), new SeededNode(folder));
        Matcher documented = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(ThisRelease.CHECKOUT.resolve("docs/operate/install.md")));
        assertThat(documented.find()).isTrue();
        String seeds = nodes.stream().map(node -> node.host).collect(Collectors.joining(", "));
        Path file = Files.writeString(
                folder.resolve("kvnode.yaml"), documented.group(1).replace("a, b, c", seeds));
        Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("ca.pem"), kvctl("cert", "ca")),
                PosixFilePermissions.fromString("rw-------"));
        try {
            for (SeededNode node : nodes) {
                node.start(
                        List.of(folder.resolve("bin/kvnode").toString()),
                        Map.of("KVNODE_BUILD", "never", "KVNODE_HEAP", "192m"),
                        "--config",
                        file.toString(),
                        "--dir",
                        node.data().toString());
            }
            String first = nodes.get(0).host;
            assertThat(kvctl("-e", first, "--ca", "ca.pem", "cluster", "init", "--nodes", "3", "--wait", "170s"))
                    .contains("n1", "n2", "n3", ThisRelease.version());
            nodes.forEach(SeededNode::awaitReady);
            kvctl("-e", first, "--ca", "ca.pem", "put", "hello", "world");
        } finally {
            nodes.forEach(SeededNode::kill);
        }
    }

    @Test
    void everyBundledLibraryHasItsLicense() throws IOException {
        String licenses = Files.readString(folder.resolve("THIRD-PARTY-LICENSES"));

        assertThat(folder.resolve("lib").toFile().list())
                .filteredOn(name -> name.endsWith(".jar") && !name.startsWith("quorate-"))
                .isNotEmpty()
                .allMatch(jar -> licenses.contains("\n" + jar + "\n    "));
        assertThat(licenses).contains("The OpenLDAP Public License", "The Netty Project");
    }

    @Test
    void bothProgramsKnowTheirVersion() throws Exception {
        assertThat(kvctl("version")).startsWith("kvctl " + ThisRelease.version() + " ");
        assertThat(run("env", "KVNODE_BUILD=never", "bin/kvnode", "--version").out())
                .isEqualTo("kvnode " + ThisRelease.version() + "\n");
    }

    @Test
    void runsTheQuickStartOfTheReadmeAndThenTheBenchmarkAndTheSimulation() throws Exception {
        ReadmeCommands quickStart = ReadmeCommands.quickStart();
        run("sh", "-c", quickStart.script("bin/kvctl"));
        quickStart.assertOutputsIn(folder);

        assertThat(kvctl("bench", "--key-count", "10", "--warm-up", "1ms", "--duration", "2s"))
                .startsWith("throughput");
        assertThat(kvctl("sim", "gossip", "--nodes", "3", "--loss", "0")).startsWith("nodes");
        assertThat(kvctl("sim", "scale", "--nodes", "4", "--slots", "64")).contains("GossipRound");
    }

    @Test
    void aLocalClusterKeepsItsGatewayUntilItIsWiped() throws Exception {
        String printed = kvctl("dev", "up", "--redis", "--nodes", "1", "--wait", "170s", "--timeout", "30s");
        JsonObject first = status();
        URI url = URI.create(first.get("redisUrl").getAsString());
        assertThat(printed).contains("Redis clients use " + url);
        try (Jedis redis = new Jedis(url, 60_000)) {
            redis.mset("hello", "world", "page", "x".repeat(500_000));
            assertThat(redis.eval("return redis.call('GET', KEYS[1])", 1, "hello"))
                    .isEqualTo("world");
            redis.select(1);
            assertThat(redis.exists("hello")).isFalse();
        }
        assertThat(inThisJvm("get", "hello", "--bucket", "redis").out()).isEqualTo("world\n");

        assertThat(run("bin/kvctl", "dev", "down").err()).contains("gateway stopped");
        assertThat(ProcessIdentity.of(first.get("redisPid").getAsLong())).isEmpty();
        assertThat(run("bin/kvctl", "dev", "status").err()).contains("the gateway for Redis clients does not run");

        kvctl("dev", "up", "--wait", "170s", "--timeout", "30s");
        JsonObject second = status();
        kvctl("dev", "up", "--redis", "--timeout", "30s");
        assertThat(status().get("redisPid")).isNotNull().isEqualTo(second.get("redisPid"));
        try (Jedis redis = new Jedis(URI.create(second.get("redisUrl").getAsString()), 60_000)) {
            assertThat(redis.strlen("page")).isEqualTo(500_000);
        }
        kvctl("dev", "down", "--wipe");
        assertThat(folder.resolve(".quorate/dev")).doesNotExist();
    }

    private JsonObject status() {
        return JsonParser.parseString(inThisJvm("dev", "status", "-o", "json").out())
                .getAsJsonObject();
    }
}
