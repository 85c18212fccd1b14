package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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
 * Installs the SDKs as their pages say, lints them, and runs all against one cluster. A language that is missing here is skipped. The suite's README has
 * the options.
 */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class SdkIT {
    private static final boolean FULL = Boolean.getBoolean("sdk.full");
    private static final Predicate<String> CHOSEN =
            Pattern.compile(System.getProperty("sdk.situations", "")).asPredicate();
    private static final Predicate<String> SLOW_OR_ELSEWHERE = Pattern.compile(
                    "wait: |ttl: \\d{4}\\b|many: \\d{4}|%SECURE|%NOBODY")
            .asPredicate();
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, SdkDriver> drivers = new ConcurrentSkipListMap<>();
    private final Map<Sdk, String> firstCarts = new ConcurrentSkipListMap<>();
    private final List<SdkDriver> formerDrivers = new CopyOnWriteArrayList<>();
    private final ConformanceCluster suite = new ConformanceCluster();
    private final ConformanceCluster previousNodes = new ConformanceCluster();
    private Path folder;
    private Cluster cluster;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void install(@TempDir Path temporary) throws Exception {
        folder = temporary;
        suite.start(folder);
        cluster = suite.cluster();
        String given = System.getProperty("sdk.driver");
        if (given != null) {
            for (String command : given.split(";", -1)) {
                drivers.put(command, command.equals("JAVA") ? new JavaDriver() : new DriverProcess(command, folder));
            }
            return;
        }
        if (isChosen("JAVA")) {
            drivers.put("JAVA", new JavaDriver());
        }
        suite.atOnce(Stream.of(Sdk.values()).filter(sdk -> isChosen(sdk.name())).toList(), this::install);
    }

    private static boolean isChosen(String language) {
        return System.getProperty("sdk.only", language).equalsIgnoreCase(language);
    }

    private void install(Sdk sdk) throws Exception {
        long beganNanos = System.nanoTime();
        String printed = sdk.install(
                work(sdk), cluster.node(1).clientAddress(), sdk.recipe().commands());
        if (printed != null) {
            firstCarts.put(sdk, printed);
            sdk.check(work(sdk), cluster.node(1).clientAddress());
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
        formerDrivers.forEach(SdkDriver::close);
        suite.close();
        previousNodes.close();
        for (SdkDriver driver : drivers.values()) {
            if (driver instanceof DriverProcess process) {
                assertThat(process.complaints())
                        .as("errors that an SDK has left unhandled")
                        .doesNotContain("Traceback", "Warning", "panic");
            }
        }
    }

    @Test
    void theMainReadmeShowsTheCartOfPython() throws IOException {
        Sdk.Recipe recipe = Sdk.PYTHON.recipe();
        assertThat(Files.readString(Sdk.REPOSITORY.resolve("README.md")))
                .contains(recipe.program() + "```\n\n" + recipe.commands());
    }

    @ParameterizedTest
    @EnumSource
    void theCartOfTheReadmeWorks(Sdk sdk) {
        assumeThat(firstCarts).containsKey(sdk);
        assertThat(firstCarts.get(sdk).strip().lines()).last().asString().contains("book");
    }

    @TestFactory
    Stream<DynamicTest> everySdkConforms() throws IOException {
        return conforming(Situation.all(), drivers, suite);
    }

    @TestFactory
    @Extended
    Stream<DynamicTest> theSdksWithoutTypesAndTheirProgramsStillWork() throws Exception {
        FormerSdks former = FormerSdks.unpack(FormerRelease.WITHOUT_TYPES, folder.resolve("without-types"));
        Map<String, SdkDriver> of = new ConcurrentSkipListMap<>();
        suite.atOnce(firstCarts.keySet(), sdk -> {
            of.put(sdk + ", former SDK", closedAtTheEnd(former.sdk(sdk, work(sdk))));
            of.put(sdk + ", former program", closedAtTheEnd(former.program(sdk, work(sdk))));
        });
        assumeThat(of).isNotEmpty();
        return conforming(former.situations(), of, suite);
    }

    /** These SDKs follow no shares, so a node that limps sends them away. Their leases need not survive that. */
    @TestFactory
    Stream<DynamicTest> thePreviousSdksWorkWithTheseNodes() throws Exception {
        FormerSdks former = FormerSdks.unpack(FormerRelease.PREVIOUS, folder.resolve("previous"));
        Map<String, SdkDriver> of = new ConcurrentSkipListMap<>();
        suite.atOnce(
                firstCarts.keySet(), sdk -> of.put(sdk + ", previous SDK", closedAtTheEnd(former.sdk(sdk, work(sdk)))));
        if (drivers.containsKey("JAVA")) {
            of.put("JAVA, previous SDK", closedAtTheEnd(former.javaSdk()));
        }
        assumeThat(of).isNotEmpty();
        Stream<Situation> diskFaults = Situation.all().stream()
                .filter(situation -> situation.has("disk"))
                .map(situation ->
                        situation.with(lines -> lines.filter(line -> line.disturbsANode() || isOfAllCalls(line))));
        Situation groups = Situation.of(
                "Groups: an earlier SDK reads and writes keys, and gets no scan that it would resume at the wrong place",
                "use {bucket: messages}",
                "put {value: v}",
                "get -> {value: v}",
                "scan {prefix: '$'} -> {error: WRONG_BUCKET_TYPE}");
        return conforming(
                Stream.of(former.situations().stream().filter(SdkIT::isQuickAndDirect), diskFaults, Stream.of(groups))
                        .flatMap(some -> some)
                        .toList(),
                of,
                suite);
    }

    private static boolean isOfAllCalls(Situation.Line line) {
        return line.op().equals("calls")
                || line.op().equals("putMany") && !line.fields().has("watched");
    }

    @TestFactory
    @Extended
    Stream<DynamicTest> theseSdksWorkWithThePreviousNodes() throws Exception {
        Situation refusal = Situation.of(
                "Groups: a query of earlier nodes advises an upgrade",
                "query {prefix: '$'} -> {error: NOT_BUILT, message: {with: 'kvctl cluster upgrade'}}");
        List<Situation> situations = Stream.concat(
                        Situation.all().stream().filter(situation -> !situation.usesGroups()), Stream.of(refusal))
                .filter(situation -> isQuickAndDirect(situation) && CHOSEN.test(situation.name()))
                .toList();
        assumeThat(situations).isNotEmpty();
        previousNodes.startPlain(folder.resolve("previous-nodes"), FormerRelease.PREVIOUS.classPath());
        return conforming(situations, drivers, previousNodes).onClose(previousNodes::close);
    }

    /**
     * What is worth repeating between releases. The relay would stand where their differences are, and waits, scans of many keys and TLS take time but do not
     * differ.
     */
    private static boolean isQuickAndDirect(Situation situation) {
        return !situation.usesTheRelay()
                && situation.lines().stream().noneMatch(line -> SLOW_OR_ELSEWHERE.test(line.text()));
    }

    private SdkDriver closedAtTheEnd(SdkDriver driver) {
        formerDrivers.add(driver);
        return driver;
    }

    private Stream<DynamicTest> conforming(
            List<Situation> situations, Map<String, SdkDriver> of, ConformanceCluster nodes) {
        return situations.stream()
                .filter(situation -> CHOSEN.test(situation.name()))
                .map(situation -> dynamicTest(
                        situation.name(),
                        () -> assertThat(nodes.run(situation, of))
                                .as(situation.name())
                                .isEmpty()));
    }

    @TestFactory
    @Extended
    Stream<DynamicTest> aClientWithoutOneOfItsRulesFails() throws IOException {
        MutantRuns runs = new MutantRuns(suite, threads, FULL);
        for (SdkMutant mutant : SdkMutant.all()) {
            if (isChosen(mutant.sdk().name()) && CHOSEN.test(mutant.catching().name())) {
                runs.add(mutant.toString(), mutant.catching(), () -> {
                    assumeThat(firstCarts).containsKey(mutant.sdk());
                    return mutant.driver(work(mutant.sdk()));
                });
            }
        }
        return runs.start();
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
                    suite.disturb(fault, node);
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
}
