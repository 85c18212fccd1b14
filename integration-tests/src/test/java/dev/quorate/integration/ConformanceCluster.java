package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.local.SecretFile;
import dev.quorate.core.FreePorts;
import dev.quorate.integration.Situation.Line;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.WatchOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The nodes against which the conformance suite runs. All drivers take each step at the same time, so that a node is killed once for all. */
final class ConformanceCluster implements AutoCloseable {
    private static final String JOIN_TOKEN = "a-token-of-this-test";
    private static final int TRIES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Cluster cluster;
    private SecureNode secure;
    private Map<String, String> placeholders;

    /** Also if this fails, {@link #close} ends the nodes that have started. */
    void start(Path folder) throws IOException {
        cluster = Cluster.start(
                folder, ClusterPlan.plaintextAtLevelOne(4, 73).withSettings("joinToken: " + JOIN_TOKEN + "\n"));
        cluster.upgrade();
        // Situations read their own writes, which a sloppy write on a busy machine does not guarantee. The carts keep
        // the default.
        for (String command : List.of(
                "bucket set default --write-mode strict --changes 1h",
                "bucket create merged",
                "bucket create carts --type set --changes 1h",
                "bucket create views --type counter --changes 1h",
                "bucket create names --type linearizable --changes 1h",
                "bucket create profiles --type latest --changes 1h")) {
            administer(folder, command);
        }
        warmUp();
        secure = SecureNode.start(folder.resolve("secure"));
        Path otherCa = Files.writeString(
                folder.resolve("other.crt"), Authority.create(Instant.now()).publicPem());
        Path certificate = folder.resolve("shop.pem");
        SecretFile.write(certificate, secure.administer("cert client shop") + "\n");
        placeholders = new TreeMap<>(Map.of(
                "%NODE",
                cluster.node(1).clientAddress(),
                "%NOBODY",
                "127.0.0.1:" + FreePorts.next(),
                "%SECURE",
                secure.cluster().seeds(),
                "%ANY_ADDRESS",
                "0.0.0.0:" + secure.cluster().node(1).clientPort(),
                "%CA",
                secure.ca().toString(),
                "%OTHER_CA",
                otherCa.toString(),
                "%TOKEN",
                secure.token(),
                "%SECOND_TOKEN",
                secure.administer("user token shop"),
                "%READER_TOKEN",
                secure.administer("user add reader --read default"),
                "%CERTIFICATE",
                certificate.toString()));
        placeholders.put("%EXPIRED", expiredCursor(folder));
    }

    private void administer(Path folder, String command) {
        String[] words = (command + " --timeout 30s -e " + cluster.seeds()).split(" ", -1);
        Programs.Ended ended = InProcessKvctl.run(folder, Map.of(), words);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** Of the bucket {@code profiles}, whose feed is then turned off and on. */
    private String expiredCursor(Path folder) {
        try (QuorateClient client = cluster.client()) {
            String cursor = client.bucket("profiles")
                    .watch(WatchOptions.DEFAULT.withTimeout(Duration.ofSeconds(30)))
                    .next()
                    .cursor();
            administer(folder, "bucket set profiles --changes 0");
            administer(folder, "bucket set profiles --changes 1h");
            return cursor;
        }
    }

    /** On a busy machine, a node's first burst of writes can take so long that its peers avoid it, and refuse strict writes. */
    private void warmUp() {
        Map<String, String> values =
                IntStream.range(0, 500).boxed().collect(Collectors.toMap(key -> "warm-up/" + key, key -> "v"));
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (int round = 0; round < 4; round++) {
                await().atMost(PATIENCE).ignoreException(QuorateException.class).untilAsserted(() -> {
                    bucket.multiPut(values).values().forEach(Outcome::orElseThrow);
                    bucket.multiGet(values.keySet()).values().forEach(Outcome::orElseThrow);
                });
            }
        }
    }

    Cluster cluster() {
        return cluster;
    }

    /** The first wrong step of each driver that has one, by the driver's name. */
    Map<String, String> run(Situation situation, Map<String, SdkDriver> drivers) throws Exception {
        return lastingFailures(situation, drivers, TRIES);
    }

    /** Counts at the relay also change if the machine stalls, since clients then leave nodes. A wrong value or error is never tried again. */
    private Map<String, String> lastingFailures(Situation situation, Map<String, SdkDriver> of, int tries)
            throws Exception {
        Map<String, String> failures = failures(situation, of);
        boolean onlyCounts = failures.values().stream()
                .allMatch(failure -> failure.contains("\"writtenAt\":") && !failure.contains("\"error"));
        if (failures.isEmpty() || !onlyCounts || situation.disturbsNodes() || tries == 1) {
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
                if (line.disturbsANode()) {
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

    void disturb(String fault, ClusterNode node) throws Exception {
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

    interface Work<T> {
        void on(T each) throws Exception;
    }

    <T> void atOnce(Collection<T> all, Work<T> work) throws Exception {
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

    @Override
    public void close() {
        threads.shutdownNow();
        if (cluster != null) {
            cluster.close();
        }
        if (secure != null) {
            secure.close();
        }
    }
}
