package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Outside libraries pass their tests through a gateway. They repeat no command, so the cluster has one node, which no starved peer can make refuse one.
 * {@code -Dredis.full=true} runs all libraries, and their tests of short expiries.
 */
@ExtendWith(NodeLogs.class)
@EnabledOnOs(OS.LINUX)
@Timeout(value = 70, unit = TimeUnit.MINUTES)
final class RedisLibrariesIT {
    private static final Map<RedisLibrary.Keys, ProxiedGateway> GATEWAYS = new EnumMap<>(RedisLibrary.Keys.class);
    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        ClusterPlan plan = ClusterPlan.of(1, 54)
                .inThisJvm()
                .withSettings("replication: {maxRecord: 1MiB, maxSiblings: 2}\n")
                .withStorage(
                        Path.of("data"),
                        "{dir: %s, memoryTable: 8MiB, logSegment: 16MiB, logQueue: 4MiB, reserve: 16MiB, reservePercent: 0}");
        cluster = Cluster.prepare(folder.resolve("cluster"), plan);
        ProxiedGateway.publishAsLocalhost(cluster);
        cluster.start();
        cluster.createBucket("web", "--type", "linearizable");
        cluster.createBucket("cache", "--type", "linearizable");
        GATEWAYS.put(
                RedisLibrary.Keys.INDEPENDENT,
                new ProxiedGateway(
                        cluster,
                        folder.resolve("independent"),
                        "127.0.0.2",
                        "--bucket=web",
                        "--bucket=cache",
                        "--independent-keys"));
        GATEWAYS.put(
                RedisLibrary.Keys.SINGLE,
                new ProxiedGateway(cluster, folder.resolve("single"), "127.0.0.3", "--bucket=web"));
        for (ProxiedGateway gateway : GATEWAYS.values()) {
            gateway.start(ProxiedGateway.LONG_DEADLINE);
        }
        GATEWAYS.values().forEach(ProxiedGateway::awaitServing);
    }

    @AfterAll
    static void stop() throws IOException {
        for (ProxiedGateway gateway : GATEWAYS.values()) {
            gateway.close();
            System.out.println(
                    "RedisLibrariesIT: the log of the gateway at " + gateway.address() + ":\n" + gateway.log());
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    static List<RedisLibrary> libraries() {
        return Boolean.getBoolean("redis.full") ? List.of(RedisLibrary.values()) : RedisLibrary.usual();
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void aLibraryWorksWithTheGatewayThatTheManualNames(RedisLibrary library) throws Exception {
        ProxiedGateway gateway = GATEWAYS.get(library.keys);
        Map<String, Long> before = gateway.metrics().refusals();

        System.out.println(library.passAgainst(gateway.url()));

        assertThat(gateway.metrics().refusals())
                .as("refusals that the library has swallowed")
                .isEqualTo(before);
    }
}
