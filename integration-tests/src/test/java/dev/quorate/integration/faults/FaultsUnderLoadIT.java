package dev.quorate.integration.faults;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.faults.Disturbance;
import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Links;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Load;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.load.TypedWrites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes meet one fault after the other, each in a {@link Trial} of its own. {@code -Dseconds=600} kills one node after another for that long, with 64 clients, and
 * leaves another dead for that long. {@code -Dtimeout=2} gives requests the client's usual deadline.
 * The tests have an order, since a node goes on in this JVM after its last kill.
 */
@Alone
@ExtendWith(NodeLogs.class)
@Timeout(value = 4, unit = TimeUnit.HOURS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FaultsUnderLoadIT {
    private static final Duration LONG_RUN = Duration.ofSeconds(Long.getLong("seconds", 0));
    private static final int CLIENTS = LONG_RUN.isZero() ? 12 : 64;
    private static final int RESETS = 30;
    private static final int OPERATIONS_BETWEEN_RESETS = 10;

    private static Cluster cluster;

    private final Random random = new Random(Trial.SEED);

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = Cluster.start(
                folder, ClusterPlan.of(3, Trial.SEED).withPeersProxied().withSettings(Trial.PROMPT_HINTS));
        TypedWrites.createBuckets(cluster);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** A test that has failed may have left its fault behind. */
    @BeforeEach
    void heal() throws Exception {
        cluster.links().heal();
        for (ClusterNode node : cluster.nodes()) {
            if (!node.alive()) {
                node.start();
            }
        }
        cluster.awaitReady();
        sparingly("no node recovers")
                .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("recovering_slots") == 0));
    }

    @Test
    @Order(2)
    void aKillLosesNoAcknowledgedWrite() throws Exception {
        try (Trial trial = trialOn(cluster, "kill")) {
            long beganNanos = System.nanoTime();
            do {
                killAndStart(trial, anyNode(), Duration.ZERO);
            } while (System.nanoTime() - beganNanos < LONG_RUN.toNanos());
            trial.endLoad();

            ClusterNode down = anyNode();
            down.kill();
            List<String> wrong = trial.load().readEverything(cluster.seeds(), Load.QUORUM, false);
            down.start();
            cluster.awaitReady();
            trial.judge(wrong);
        }
    }

    /** The paused node does not answer the others, and does not notice the pause itself. */
    @Test
    @Order(3)
    void aPausedOrKilledNodeGetsAllMissedWrites() throws Exception {
        try (Trial trial = trialOn(cluster, "outage")) {
            ClusterNode node = cluster.node(2);
            pauseAndResume(trial, node);
            node.moveIntoThisJvm();

            killAndStart(trial, node, LONG_RUN);
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
        }
    }

    /** Clients reach all nodes. */
    @Test
    @Order(1)
    void linkFaultsLoseNoAcknowledgedWrite() throws Exception {
        try (Trial trial = trialOn(cluster, "links")) {
            Links links = cluster.links();
            trial.fault("messages from n1 to n2 are lost");
            links.cutOneWay(List.of(1), List.of(2));
            awaitUnreachable(trial, 1, 2);
            healLinks(trial);

            trial.fault("all messages to n3 are lost");
            links.cutOneWay(List.of(1, 2), List.of(3));
            awaitUnreachable(trial, 1, 3);
            healLinks(trial);

            trial.phase("n1 and n2 are 60 ms apart each way");
            links.disturb(Disturbance.delayedBy(Duration.ofMillis(60)), List.of(1), List.of(2));
            trial.phase("n1 shares 20 kB/s with its peers");
            trial.budget().strike();
            links.disturb(Disturbance.throttledTo(20_000), List.of(1), List.of(2, 3));
            healLinks(trial);

            trial.fault("connections break again and again");
            for (int reset = 0; reset < RESETS; reset++) {
                int one = anyNode().number();
                links.reset(one, 1 + one % 3);
                trial.goOnFor(OPERATIONS_BETWEEN_RESETS);
            }
            cluster.awaitReady();
            trial.endLoad();
            trial.judge();
        }
    }

    /**
     * Some writes were acknowledged by this node and one other, so only the other still has them. A read from the empty node and the third would
     * miss them. So the empty node must not answer reads until it has all data again (rule A7). The load reads all the time, and the checker does
     * not know that a disk was lost.
     */
    @Test
    @Order(4)
    void anEmptyNodeAnswersNoReadsUntilItHasAllDataAgain() throws Exception {
        try (Trial trial = trialOn(cluster, "wipe")) {
            ClusterNode node = cluster.node(1);
            trial.fault("n1 killed and wiped");
            node.kill();
            node.wipe();
            node.moveIntoThisJvm();
            trial.phase("n1 starts, empty");
            node.start();
            trial.load().atFullSpeed(() -> {
                cluster.awaitReady();
                sparingly("n1 has recovered")
                        .until(() -> node.status().getState().equals("READY"));
            });
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();
        }
    }

    static Trial trialOn(Cluster cluster, String name) {
        Trial trial = Trial.on(name, cluster, CLIENTS);
        trial.useEveryType();
        trial.reviseEveryType();
        return trial;
    }

    static void pauseAndResume(Trial trial, ClusterNode node) throws Exception {
        trial.fault(node.id() + " paused");
        node.pause();
        try {
            awaitUnreachable(trial, 1, node.number());
            trial.fault(node.id() + " resumed");
        } finally {
            node.resume();
        }
        trial.cluster().awaitReady();
    }

    private ClusterNode anyNode() {
        return cluster.node(1 + random.nextInt(3));
    }

    private static void killAndStart(Trial trial, ClusterNode node, Duration leastDown) throws Exception {
        trial.fault(node.id() + " killed");
        node.kill();
        trial.goOn(leastDown);
        trial.phase(node.id() + " starts");
        node.start();
        cluster.awaitReady();
    }

    /** The clients must not need that verdict, so they are served at once. */
    private static void awaitUnreachable(Trial trial, int observer, int peer) {
        trial.serve();
        await("n" + observer + " misses n" + peer)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> trial.cluster()
                        .node(observer)
                        .unreachableBecause("n" + peer)
                        .isPresent());
    }

    private static void healLinks(Trial trial) {
        trial.fault("healed");
        cluster.links().heal();
        cluster.awaitReady();
    }
}
