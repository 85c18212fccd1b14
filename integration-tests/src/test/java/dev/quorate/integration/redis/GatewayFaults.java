package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.linearizable.Porcupine;
import dev.quorate.integration.load.Trial;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;

/** Kills, pauses and cuts off gateways and nodes, while Porcupine's clients use the gateways. Each fault lasts until the clients have felt it. */
final class GatewayFaults {
    /** The default. Commands reach it during the faults, so their outcomes become unknown. */
    static final Duration DEADLINE = Duration.ofSeconds(2);

    /** A poll asks another process. */
    static final Duration BETWEEN_POLLS = Duration.ofMillis(100);

    /** Operations a second. */
    static final int RATE = 600;

    private static final int OPERATIONS_PER_FAULT = 400;

    private final Random random = new Random(Trial.SEED);
    private final Cluster cluster;
    private final List<ClusterNode> processes;
    private final List<ProxiedGateway> gateways;
    private final Porcupine clients;

    /** @param processes the nodes that can be paused and killed */
    GatewayFaults(Cluster cluster, List<ClusterNode> processes, List<ProxiedGateway> gateways, Porcupine clients) {
        this.cluster = cluster;
        this.processes = processes;
        this.gateways = gateways;
        this.clients = clients;
    }

    void causeEach() throws Exception {
        goOn("all run");
        awaitThat(
                "each gateway loses a key to the other",
                () -> gateways.stream().allMatch(gateway -> gateway.metrics().value("conflicts_total") > 0));
        pauseGateway(any(gateways));
        cutOffGateway(any(gateways));
        pauseNode(any(processes));
        cutOffNode(any(cluster.nodes()));
        kill(any(gateways), any(processes));
    }

    /** The gateway goes on with commands whose clients have given up. */
    private void pauseGateway(ProxiedGateway gateway) throws Exception {
        long unknown = progress().unknown();
        gateway.signal("STOP");
        awaitThat("a write at the paused gateway times out", () -> progress().unknown() > unknown);
        goOn("a gateway is paused");
        gateway.signal("CONT");
        goOn("it goes on");
    }

    /** Its writes arrive late, after the other gateway has changed their keys. */
    private void cutOffGateway(ProxiedGateway gateway) throws Exception {
        long before = failures(gateway);
        gateway.cutOff();
        awaitThat("commands fail at the gateway", () -> failures(gateway) > before);
        assertThat(gateway.read("absent"))
                .as("a read at a gateway that is cut off")
                .startsWith("TRYAGAIN");
        // Each key waits for the deadline of its clients at this gateway.
        goOn("a gateway is cut off from the nodes", OPERATIONS_PER_FAULT / 8);
        gateway.heal();
        awaitThat("the gateway reads again", () -> gateway.read("absent").equals("null"));
        goOn("it reaches them again");
    }

    private static long failures(ProxiedGateway gateway) {
        Map<String, Long> refusals = gateway.metrics().refusals();
        return refusals.get("unavailable") + refusals.get("outcome_unknown");
    }

    private void pauseNode(ClusterNode node) throws Exception {
        node.pause();
        goOn(node.id() + " is paused");
        awaitMissed(node);
        node.resume();
        cluster.awaitReady();
    }

    private void cutOffNode(ClusterNode node) throws Exception {
        List<Integer> others = cluster.nodes().stream()
                .map(ClusterNode::number)
                .filter(number -> number != node.number())
                .toList();
        cluster.links().cut(List.of(node.number()), others);
        goOn(node.id() + " is cut off from its peers");
        awaitMissed(node);
        cluster.links().heal();
        cluster.awaitReady();
    }

    /** Shows that the fault has hit, and lets the clients go on beyond its detection. */
    private void awaitMissed(ClusterNode node) throws IOException {
        ClusterNode other = cluster.node(node.number() % cluster.nodes().size() + 1);
        await(other.id() + " misses " + node.id())
                .pollInterval(BETWEEN_POLLS)
                .ignoreException(StatusRuntimeException.class)
                .until(() -> other.unreachableBecause(node.id()).isPresent());
        goOn(other.id() + " has noticed it", OPERATIONS_PER_FAULT / 2);
    }

    private void kill(ProxiedGateway gateway, ClusterNode node) throws Exception {
        gateway.kill();
        node.kill();
        goOn("a gateway and " + node.id() + " are killed");
        // The clients would take the processor from the two that start.
        clients.pace(RATE / 6);
        node.start();
        gateway.start(DEADLINE);
        gateway.awaitServing();
        cluster.awaitReady();
        clients.pace(RATE);
        goOn("both are back");
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void goOn(String phase) throws IOException {
        goOn(phase, OPERATIONS_PER_FAULT);
    }

    private void goOn(String phase, int operations) throws IOException {
        clients.phase(phase);
        Porcupine.Progress before = progress();
        System.out.println("RedisClientsIT: after " + before + ": " + phase);
        awaitThat("answers while " + phase, () -> progress().answered() >= before.answered() + operations);
        clients.awaitTheEndOfOutages();
    }

    private static void awaitThat(String what, Callable<Boolean> condition) {
        await(what).pollInterval(BETWEEN_POLLS).until(condition);
    }

    private Porcupine.Progress progress() throws IOException {
        return clients.progress(gateways.stream().map(ProxiedGateway::url).toList());
    }
}
