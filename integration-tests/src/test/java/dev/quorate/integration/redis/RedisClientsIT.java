package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.linearizable.Porcupine;
import dev.quorate.integration.load.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Django example and Porcupine's clients use three nodes with TLS through two gateways, while nodes and gateways fail. The tests share the cluster.
 * {@code -Dredis.full=true} causes Porcupine's faults ten times.
 */
@ExtendWith(NodeLogs.class)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 70, unit = TimeUnit.MINUTES)
final class RedisClientsIT {
    private static final boolean FULL = Boolean.getBoolean("redis.full");

    @TempDir
    private static Path folder;

    private static final List<ProxiedGateway> GATEWAYS = new ArrayList<>();
    private static Cluster cluster;
    private static ProxiedGateway independent;
    private static ProxiedGateway single;

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void start() throws IOException {
        ClusterPlan plan = ClusterPlan.of(3, 54)
                .inThisJvmExcept(2, 3)
                .withPeersProxied()
                .withSettings("replication: {maxRecord: 1MiB, maxSiblings: 2}\n")
                .withStorage(
                        Path.of("data"),
                        "{dir: %s, memoryTable: 8MiB, logSegment: 16MiB, logQueue: 4MiB, reserve: 16MiB, reservePercent: 0}");
        cluster = Cluster.prepare(folder.resolve("cluster"), plan);
        ProxiedGateway.publishAsLocalhost(cluster);
        cluster.start();
        cluster.createBucket("web", "--type", "linearizable");
        cluster.createBucket("cache", "--type", "linearizable");
        independent = add("127.0.0.2", "--bucket=web", "--bucket=cache", "--independent-keys");
        single = add("127.0.0.3", "--bucket=web");
        restartGateways(ProxiedGateway.LONG_DEADLINE);
    }

    private static ProxiedGateway add(String host, String... options) throws IOException {
        ProxiedGateway gateway = new ProxiedGateway(cluster, folder.resolve(host), host, options);
        GATEWAYS.add(gateway);
        return gateway;
    }

    private static void restartGateways(Duration deadline) throws IOException {
        for (ProxiedGateway gateway : GATEWAYS) {
            gateway.kill();
            gateway.start(deadline);
        }
        GATEWAYS.forEach(ProxiedGateway::awaitServing);
    }

    @AfterEach
    void heal() {
        cluster.nodes().forEach(ClusterNode::heal);
    }

    @AfterAll
    static void stop() throws IOException {
        for (ProxiedGateway gateway : GATEWAYS) {
            gateway.close();
            System.out.println(
                    "RedisClientsIT: the log of the gateway at " + gateway.address() + ":\n" + gateway.log());
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Order(2)
    @Test
    void inTheDjangoExampleNoUserIsLoggedOutAndNoLogoutIsUndone() throws Exception {
        try (WaitingRoom room =
                        new WaitingRoom(RedisLibrary.DJANGO.installed(), single.url(), folder.resolve("gunicorn.log"));
                Visitors visitors = new Visitors(room.awaitAddress())) {
            try {
                visitThroughFaults(visitors);
                System.out.println("RedisClientsIT: " + visitors.summary());
            } catch (Exception | AssertionError failure) {
                throw new AssertionError(failure + "\nThe log of the application:\n" + room.log(), failure);
            }
        }
    }

    private static void visitThroughFaults(Visitors visitors) throws Exception {
        visitors.visitWhile("all nodes run", () -> {});
        visitors.visitWhile("a node is killed", cluster.node(2)::kill);
        visitors.visitWhile("it starts again", () -> {
            cluster.node(2).start();
            cluster.awaitReady();
        });

        ClusterNode limping = cluster.node(3);
        visitors.visitWhile("another has a stalled disk", () -> limping.disturb(DiskFault.STALLED));
        visitors.visitWhile("it pauses again and again", () -> {
            limping.heal();
            limping.pause(new Pauses(Duration.ofMillis(200), Duration.ofMillis(500)));
        });
    }

    /** The control for the last test: a key has two values if the gateways give it different buckets. It comes first, and warms the processes up. */
    @Order(1)
    @Test
    void porcupineRejectsGatewaysThatDoNotShareTheirBucket() throws Exception {
        Path checker = Porcupine.build();
        List<String> urls = List.of(independent.url(1), single.url(0));
        try (Porcupine clients = new Porcupine(checker, "-redis -prefix apart- -rate " + GatewayFaults.RATE)) {
            for (ProxiedGateway gateway : GATEWAYS) {
                long steps = gateway.metrics().value("steps_total") + 100;
                long answered = clients.progress(urls).answered() + 200;
                await("answers of each gateway")
                        .pollInterval(GatewayFaults.BETWEEN_POLLS)
                        .until(() -> gateway.metrics().value("steps_total") >= steps
                                && clients.progress(urls).answered() >= answered);
            }
            assertThat(clients.verdict("RedisClientsIT, with two buckets")
                            .get("violated")
                            .getAsInt())
                    .as("violated keys")
                    .isPositive();
        }
    }

    @Order(3)
    @Test
    void historiesThroughTwoGatewaysAreLinearizableUnderFaults() throws Exception {
        Path checker = Porcupine.build();
        System.out.println("RedisClientsIT: replay the faults with -Dseed=" + Trial.SEED);
        restartGateways(GatewayFaults.DEADLINE);
        try (Porcupine clients = new Porcupine(checker, "-redis -rate " + GatewayFaults.RATE)) {
            GatewayFaults faults =
                    new GatewayFaults(cluster, List.of(cluster.node(2), cluster.node(3)), GATEWAYS, clients);
            for (int round = 0; round < (FULL ? 10 : 1); round++) {
                faults.causeEach();
            }
            Porcupine.assertLinearizable(clients.verdict("RedisClientsIT"));
        }
    }
}
