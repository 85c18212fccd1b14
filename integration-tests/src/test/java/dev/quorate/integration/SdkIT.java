package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.quorate.certificates.Authority;
import dev.quorate.core.FreePorts;
import dev.quorate.integration.Situation.Line;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Installs the SDKs as their pages say, lints them, and runs all against one cluster. A language that is missing here is skipped. {@code -Dsdk.full=true}
 * changes the carts for two minutes.
 */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class SdkIT {
    private static final boolean FULL = Boolean.getBoolean("sdk.full");
    private static final String JOIN_TOKEN = "a-token-of-this-test";
    private static final Set<String> FAULTS = Set.of("kill", "start", "pause", "resume", "replace");
    private static final int TRIES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, SdkDriver> drivers = new ConcurrentSkipListMap<>();
    private final Map<Sdk, String> firstCarts = new ConcurrentSkipListMap<>();
    private Path folder;
    private Cluster cluster;
    private SecureNode secure;
    private Map<String, String> placeholders;

    @BeforeAll
    void install(@TempDir Path temporary) throws Exception {
        folder = temporary;
        cluster = Cluster.start(
                folder, ClusterPlan.plaintextAtLevelOne(4, 73).withSettings("joinToken: " + JOIN_TOKEN + "\n"));
        cluster.upgrade();
        // Situations read their own writes, which a sloppy write on a busy machine does not guarantee. The carts keep
        // the default.
        for (String command : List.of("bucket set default --write-mode strict", "bucket create carts")) {
            String[] words = (command + " --timeout 30s -e " + cluster.seeds()).split(" ", -1);
            Programs.Ended ended = InProcessKvctl.run(folder, Map.of(), words);
            assertThat(ended.exitCode()).as("%s", ended).isZero();
        }
        secure = SecureNode.start(folder.resolve("secure"));
        Path otherCa = Files.writeString(
                folder.resolve("other.crt"), Authority.create(Instant.now()).publicPem());
        placeholders = Map.of(
                "%NODE", cluster.node(1).clientAddress(),
                "%NOBODY", "127.0.0.1:" + FreePorts.next(),
                "%SECURE", secure.cluster().seeds(),
                "%ANY_ADDRESS", "0.0.0.0:" + secure.cluster().node(1).clientPort(),
                "%CA", secure.ca().toString(),
                "%OTHER_CA", otherCa.toString(),
                "%TOKEN", secure.token());
        drivers.put("JAVA", new JavaDriver());
        atOnce(List.of(Sdk.values()), this::install);
    }

    private void install(Sdk sdk) throws Exception {
        long beganNanos = System.nanoTime();
        String printed = sdk.install(
                work(sdk), cluster.node(1).clientAddress(), sdk.recipe().commands());
        if (printed != null) {
            firstCarts.put(sdk, printed);
            sdk.check(work(sdk));
            drivers.put(sdk.name(), new DriverProcess(sdk.driver, sdk.copyIn(work(sdk))));
            if (sdk == Sdk.PYTHON) {
                drivers.put("PYTHON, blocking", new DriverProcess(sdk.driver + " --blocking", sdk.copyIn(work(sdk))));
            }
            System.out.printf(
                    "SdkIT: %s installed and linted in %.0f s%n", sdk.folder, (System.nanoTime() - beganNanos) / 1e9);
        }
    }

    private Path work(Sdk sdk) {
        return folder.resolve(sdk.folder);
    }

    @AfterAll
    void stop() throws Exception {
        threads.shutdownNow();
        drivers.values().forEach(SdkDriver::close);
        for (AutoCloseable nodes : new AutoCloseable[] {cluster, secure}) {
            if (nodes != null) {
                nodes.close();
            }
        }
        for (SdkDriver driver : drivers.values()) {
            if (driver instanceof DriverProcess process) {
                assertThat(process.complaints())
                        .as("errors that an SDK has left unhandled")
                        .doesNotContain("Traceback", "Warning", "panic");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCartOfTheReadmeWorks(Sdk sdk) throws IOException {
        String program = sdk.recipe().program();
        assertThat(Files.readString(Sdk.REPOSITORY.resolve("README.md")))
                .contains(program + "```\n\n" + sdk.recipe().commands());
        assumeThat(firstCarts).containsKey(sdk);
        assertThat(firstCarts.get(sdk).strip().lines()).last().asString().contains("book");
    }

    /** All languages take each step at the same time, so that a node is killed once for all. */
    @TestFactory
    Stream<DynamicTest> everySdkConforms() throws IOException {
        return Situation.all().stream()
                .map(situation -> dynamicTest(
                        situation.name(),
                        () -> assertThat(lastingFailures(situation, drivers, TRIES))
                                .as(situation.name())
                                .isEmpty()));
    }

    /** Counts at the relay also change if the machine stalls, since clients then leave nodes. A wrong value or error is never tried again. */
    private Map<String, String> lastingFailures(Situation situation, Map<String, SdkDriver> of, int tries)
            throws Exception {
        Map<String, String> failures = failures(situation, of);
        boolean onlyCounts = failures.values().stream()
                .allMatch(failure -> failure.contains("\"writtenAt\":") && !failure.contains("\"error"));
        boolean disturbs = situation.lines().stream().anyMatch(line -> FAULTS.contains(line.op()));
        if (failures.isEmpty() || !onlyCounts || disturbs || tries == 1) {
            return failures;
        }
        System.out.println("SdkIT: once more, " + situation.name() + ": " + failures.keySet());
        Map<String, SdkDriver> failed = new TreeMap<>(of);
        failed.keySet().retainAll(failures.keySet());
        return lastingFailures(situation, failed, tries - 1);
    }

    private Map<String, String> failures(Situation situation, Map<String, SdkDriver> of) throws Exception {
        assertThat(situation.lines()).isNotEmpty();
        Map<String, SituationRun> runs = new TreeMap<>();
        of.forEach((name, driver) -> runs.put(name, new SituationRun(driver, cluster, placeholders)));
        try {
            for (Line line : situation.lines()) {
                if (FAULTS.contains(line.op())) {
                    disturb(line.op(), cluster.node(line.fields().get("node").getAsInt()));
                } else {
                    atOnce(runs.values(), run -> run.perform(line));
                }
            }
        } finally {
            runs.values().forEach(SituationRun::close);
        }
        Map<String, String> failures = new TreeMap<>();
        runs.forEach((name, run) -> failures.compute(name, (same, none) -> run.failure()));
        return failures;
    }

    private void disturb(String fault, ClusterNode node) throws Exception {
        switch (fault) {
            case "kill" -> node.kill();
            case "pause" -> node.pause();
            case "resume" -> node.resume();
            case "start" -> node.start();
            default -> {
                ClusterNode fresh = cluster.join(1, JOIN_TOKEN);
                await().atMost(PATIENCE)
                        .until(() ->
                                cluster.node(1).unreachableBecause(node.id()).isPresent());
                new Changes("SdkIT", cluster).make("replaced", PATIENCE, List.of(Changes.replace(node, fresh)));
                cluster.forget(node);
            }
        }
        if (!fault.equals("kill") && !fault.equals("pause")) {
            cluster.awaitReady();
        }
    }

    @TestFactory
    Stream<DynamicTest> aClientWithoutOneOfItsRulesFails() throws IOException {
        List<Situation> situations = Situation.all();
        return Files.readAllLines(Sdk.REPOSITORY.resolve("integration-tests/sdk-conformance/mutants.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> dynamicTest(line, () -> {
                    String[] parts = line.split(" \\| ", -1);
                    Situation catching = situations.stream()
                            .filter(each -> each.name().startsWith(parts[4]))
                            .findFirst()
                            .orElseThrow();
                    Sdk sdk = Sdk.valueOf(parts[0]);
                    assumeThat(firstCarts).containsKey(sdk);
                    try (SdkDriver mutant = sdk.mutant(work(sdk), parts[1], parts[2], parts[3])) {
                        assertThat(lastingFailures(catching, Map.of("mutant", mutant), TRIES)
                                        .get("mutant"))
                                .as(line)
                                .contains("gave ");
                    }
                }));
    }

    @Test
    void programsInAllLanguagesChangeTheSameCartsWhileNodesAreKilled() throws Exception {
        SharedCarts carts = new SharedCarts();
        AtomicBoolean over = new AtomicBoolean();
        List<Future<?>> programs = new ArrayList<>();
        System.out.println("SdkIT: seed " + Trial.SEED + "; repeat it with -Dseed=" + Trial.SEED);
        for (SdkDriver driver : drivers.values()) {
            Random random = new Random(Trial.SEED + programs.size());
            SharedCarts.connect(driver, cluster);
            programs.add(threads.submit(() -> {
                while (!over.get()) {
                    carts.change(driver, random);
                }
            }));
        }
        long endNanos = System.nanoTime() + Duration.ofSeconds(FULL ? 120 : 10).toNanos();
        int kills = 0;
        try {
            while (System.nanoTime() - endNanos < 0) {
                ClusterNode node = cluster.nodes().get(kills++ % cluster.nodes().size());
                for (String fault : List.of("kill", "start")) {
                    int before = carts.changes();
                    await().atMost(PATIENCE).until(() -> carts.changes() >= before + 200);
                    disturb(fault, node);
                }
            }
        } finally {
            over.set(true);
            for (Future<?> program : programs) {
                program.get();
            }
        }
        System.out.println("SdkIT: " + drivers.keySet() + ", " + kills + " kills: " + carts);
        drivers.values().forEach(carts::judge);
    }

    private interface Work<T> {
        void on(T each) throws Exception;
    }

    private <T> void atOnce(Collection<T> all, Work<T> work) throws Exception {
        List<Callable<Boolean>> tasks = all.stream()
                .<Callable<Boolean>>map(each -> () -> {
                    work.on(each);
                    return true;
                })
                .toList();
        for (Future<Boolean> done : threads.invokeAll(tasks)) {
            done.get();
        }
    }
}
