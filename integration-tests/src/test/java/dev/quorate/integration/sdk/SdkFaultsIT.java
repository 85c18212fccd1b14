package dev.quorate.integration.sdk;

import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** All SDKs go on while the processes of nodes are slowed down, paused, cut off and killed. The last situation replaces a node, so the tests have an order. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SdkFaultsIT {
    private static final int KILLS = Boolean.getBoolean("sdk.full") ? 16 : 2;

    /** Of each program. Some of so many carts have the killed node as their first owner. */
    private static final int ITEMS_OF_A_PHASE = 40;

    /** Between two changes of a program, while a node needs the processor to start. */
    private static final int LONGEST_PAUSE_MILLIS = 400;

    private final ConformanceCluster nodes = new ConformanceCluster();
    private Path folder;
    private SdkDrivers today;
    private volatile boolean waitsForANode;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void start(@TempDir Path temporary) throws IOException, InterruptedException {
        folder = temporary;
        today = SdkDrivers.ofToday(folder);
        nodes.startProcesses(folder.resolve("nodes"));
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Order(1)
    @TestFactory
    Stream<DynamicTest> everySdkConforms() throws IOException {
        return SituationTests.of(Situation.all().stream().filter(Situation::disturbsNodes), today, nodes);
    }

    @Order(2)
    @Test
    void programsInAllLanguagesChangeTheSameCartsWhileNodesAreKilled() throws Exception {
        System.out.println("SdkFaultsIT: seed " + Trial.SEED + "; repeat it with -Dseed=" + Trial.SEED);
        SharedCarts carts = new SharedCarts();
        AtomicBoolean over = new AtomicBoolean();
        List<Future<?>> programs = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (SdkDrivers.Running drivers = today.start()) {
            try {
                drivers.byName().forEach((name, driver) -> carts.connect(name, driver, nodes.cluster()));
                for (SdkDriver driver : drivers.byName().values()) {
                    Random random = new Random(Trial.SEED + programs.size());
                    programs.add(threads.submit(() -> {
                        while (!over.get()) {
                            carts.change(driver, random);
                            if (waitsForANode) {
                                Thread.sleep(random.nextInt(LONGEST_PAUSE_MILLIS));
                            }
                        }
                        return null;
                    }));
                }
                killNodesInTurn(carts);
            } finally {
                over.set(true);
                threads.shutdown();
                for (Future<?> program : programs) {
                    program.get();
                }
            }
            System.out.println("SdkFaultsIT: " + drivers.byName().keySet() + ": " + carts);
            carts.budget().judge();
            drivers.byName().values().forEach(carts::judge);
        }
    }

    private void killNodesInTurn(SharedCarts carts) throws Exception {
        List<ClusterNode> all = nodes.cluster().nodes();
        for (int kills = 0; kills < KILLS; kills++) {
            ClusterNode node = all.get(kills % all.size());
            carts.awaitItems(ITEMS_OF_A_PHASE);
            carts.budget().fault(node.id() + " is killed");
            nodes.disturb("kill", node);
            carts.awaitItems(ITEMS_OF_A_PHASE);
            carts.budget().phase(node.id() + " starts");
            waitsForANode = true;
            nodes.disturb("start", node);
            waitsForANode = false;
        }
    }
}
