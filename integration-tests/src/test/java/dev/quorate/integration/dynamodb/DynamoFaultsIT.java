package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Pace;
import dev.quorate.integration.load.Trial;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Clients use two gateways on three nodes, while one node or gateway at a time is killed. */
@ExtendWith(NodeLogs.class)
@EnabledOnOs(OS.LINUX)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class DynamoFaultsIT {
    /** The default. Calls reach it during the faults, so their outcomes become unknown. */
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private static final int CLIENTS_OF_A_WORKLOAD = 4;
    private static final int WRITES_OF_A_PHASE = 30;

    private final List<Workload> workloads = List.of(new Counter(), new Bank(), new Orders());
    private final Map<Workload, Integer> writes = new ConcurrentHashMap<>();
    private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
    private final Pace pace = new Pace(workloads.size() * CLIENTS_OF_A_WORKLOAD);
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private volatile boolean over;

    @Test
    void noUpdateIsLostTheBankKeepsItsTotalATokenCommitsOnceAndItemsAreInTheirIndex(@TempDir Path folder)
            throws Exception {
        try (Cluster cluster =
                        DynamoProcess.startCluster(folder, ClusterPlan.of(3, 54).inThisJvmExcept(2, 3));
                DynamoProcess first = new DynamoProcess(cluster, folder, "first");
                DynamoProcess second = new DynamoProcess(cluster, folder, "second")) {
            List<DynamoProcess> gateways = List.of(first, second);
            first.start(DEADLINE);
            second.start(DEADLINE);
            gateways.forEach(DynamoProcess::awaitServing);
            try {
                workloads.forEach(workload -> workload.prepare(first.client()));
                startClients(gateways);
                goOn("all run");
                kill(cluster, cluster.node(2));
                kill(first);
                kill(cluster, cluster.node(3));
                kill(second);
                over = true;
                pace.quicken();
                clients.shutdown();
                assertThat(clients.awaitTermination(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertNoDefect();

                workloads.forEach(workload -> workload.check(first.client()));
                assertThat(first.log() + second.log()).doesNotContain("a retry will not mend");
            } finally {
                over = true;
                clients.shutdownNow();
                System.out.println("DynamoFaultsIT: the logs of the gateways:\n" + first.log() + "\n" + second.log());
            }
        }
    }

    private void startClients(List<DynamoProcess> gateways) {
        for (int number = 0; number < workloads.size() * CLIENTS_OF_A_WORKLOAD; number++) {
            Workload workload = workloads.get(number % workloads.size());
            Random random = new Random(Trial.SEED * 1000 + number);
            clients.execute(() -> work(
                    workload,
                    () -> gateways.get(random.nextInt(gateways.size())).client(),
                    random));
        }
    }

    private void work(Workload workload, Supplier<DynamoClient> gateways, Random random) {
        try {
            while (!over) {
                long beganNanos = System.nanoTime();
                writes.merge(workload, workload.step(gateways, random) ? 1 : 0, Integer::sum);
                pace.pause(random, Duration.ofNanos(System.nanoTime() - beganNanos), () -> !over);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError defect) {
            defects.add(defect);
        }
    }

    private void kill(Cluster cluster, ClusterNode node) throws Exception {
        node.kill();
        goOn(node.id() + " is killed");
        node.start();
        cluster.awaitReady();
        goOn(node.id() + " is back");
    }

    private void kill(DynamoProcess gateway) throws IOException {
        gateway.kill();
        goOn("a gateway is killed");
        gateway.start(DEADLINE);
        gateway.awaitServing();
        goOn("the gateway is back");
    }

    private void goOn(String phase) {
        Map<Workload, Integer> before = Map.copyOf(writes);
        System.out.println("DynamoFaultsIT: after "
                + workloads.stream().map(each -> before.getOrDefault(each, 0)).toList() + " writes: " + phase);
        pace.quicken();
        await("writes of each workload while " + phase)
                .failFast(this::assertNoDefect)
                .until(() -> workloads.stream()
                        .allMatch(each ->
                                writes.getOrDefault(each, 0) >= before.getOrDefault(each, 0) + WRITES_OF_A_PHASE));
        pace.relax();
    }

    private void assertNoDefect() {
        if (!defects.isEmpty()) {
            throw new AssertionError("a client ended with " + defects.peek(), defects.peek());
        }
    }
}
