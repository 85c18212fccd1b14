package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.Schedulers.Attempt;
import dev.quorate.integration.Schedulers.Start;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Takes {@code examples/scheduler} through signals, a pause, a killed node and wrong clocks. Each fault of a leader strikes in the middle of a run. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class SchedulerExampleIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Map<String, Integer> SECONDS_OF_JOBS = Map.of("tick", 1, "report", 3);
    private static final String INSTALL =
            "python3 -m venv venv; venv/bin/pip install --no-compile \"$QUORATE/sdk-python\"";

    @TempDir
    Path work;

    private final Map<String, ShiftedClock> clocksOfNodes = new HashMap<>();
    private final List<Process> candidates = new ArrayList<>();
    private Cluster cluster;
    private Schedulers schedulers;

    @Test
    void noJobRunsTwiceOrIsMissed() throws Exception {
        assumeTrue(Sdk.PYTHON.install(work, "", INSTALL) != null, "python3 or its registry is missing");
        try (Cluster prepared = Cluster.prepare(work.resolve("cluster"), ClusterPlan.of(3, 142))) {
            cluster = prepared;
            startNodes();
            try (Schedulers started = new Schedulers(work, cluster)) {
                schedulers = started;
                try {
                    runThroughFaults();
                } catch (Exception | AssertionError failure) {
                    throw new AssertionError(failure + "\nThe log of the schedulers:\n" + schedulers.log(), failure);
                }
            }
        }
    }

    private void startNodes() throws IOException, InterruptedException {
        for (ClusterNode node : cluster.nodes()) {
            ShiftedClock clock = ShiftedClock.in(work);
            clocksOfNodes.put(node.id(), clock);
            node.launchedBy(clock.launcher().toArray(String[]::new));
        }
        cluster.start();
        cluster.administer("bucket", "create", "scheduler", "--type", "linearizable");
    }

    private void runThroughFaults() throws Exception {
        for (Map.Entry<String, Integer> job : SECONDS_OF_JOBS.entrySet()) {
            schedulers.addJob(job.getKey(), job.getValue());
        }
        long addedSeconds = Instant.now().getEpochSecond();
        for (int hours = 1; hours <= 4; hours++) {
            candidates.add(schedulers.start(Duration.ofHours(hours)));
        }

        stopTheLeader();
        killTheLeader();
        pauseTheLeader();
        setTheClockOfANodeAhead();
        killANode();

        long endSeconds = awaitProgress();
        for (Process candidate : candidates) {
            assertThat(candidate.isAlive()).isTrue();
            candidate.destroy();
        }
        for (Process candidate : candidates) {
            assertThat(candidate.waitFor()).isZero();
        }
        assertEachRunHasOneResult(addedSeconds, endSeconds);
    }

    private void stopTheLeader() throws Exception {
        Process leader = leaderInARun();
        assertThat(schedulers.status()).contains(":" + leader.pid() + "\n", "report: every 3 s");
        leader.destroy();
        schedulers.letRunsEnd();
        assertThat(leader.waitFor()).isZero();
        candidates.remove(leader);
        awaitProgress();
    }

    private void killTheLeader() throws Exception {
        Process leader = leaderInARun();
        leader.destroyForcibly().waitFor();
        candidates.remove(leader);
        schedulers.letRunsEnd();
        awaitProgress();
    }

    /** Its job ends meanwhile, so it wakes up with a result for a run that its successor has repeated. */
    private void pauseTheLeader() throws Exception {
        Process leader = leaderInARun();
        Signals.send("STOP", leader.toHandle());
        schedulers.letRunsEnd();
        awaitProgress();
        Signals.send("CONT", leader.toHandle());
        await().atMost(PATIENCE)
                .until(() -> schedulers.log().contains(":" + leader.pid() + " deposed: the ledger has refused"));
    }

    /** The first owner of a key decides its expiry, and these two keys give the lease and the time. */
    private void setTheClockOfANodeAhead() throws Exception {
        for (String node : List.of(firstOwner("leader"), firstOwner("clock")).stream()
                .distinct()
                .toList()) {
            clocksOfNodes.get(node).shift(Duration.ofDays(365));
            awaitProgress();
            clocksOfNodes.get(node).shift(Duration.ZERO);
            awaitProgress();
        }
    }

    private void killANode() throws Exception {
        cluster.node(Integer.parseInt(firstOwner("leader").substring(1))).kill();
        awaitProgress();
    }

    private String firstOwner(String key) {
        try (QuorateClient client = cluster.client()) {
            return client.bucket("scheduler")
                    .owners(key.getBytes(StandardCharsets.UTF_8))
                    .get(0);
        }
    }

    private Process leaderInARun() throws IOException {
        schedulers.holdRuns();
        await("a run").atMost(PATIENCE).until(schedulers::holdsARun);
        return schedulers.leader();
    }

    /** Waits until a run begins that is due after the present second. All runs up to that second then have their results. Returns that second. */
    private long awaitProgress() {
        long nowSeconds = Instant.now().getEpochSecond();
        await("a run after " + nowSeconds)
                .atMost(PATIENCE)
                .until(() -> schedulers.starts().stream()
                        .anyMatch(start -> start.attempt().dueSeconds() > nowSeconds));
        return nowSeconds;
    }

    private void assertEachRunHasOneResult(long addedSeconds, long endSeconds) throws Exception {
        List<Attempt> results = schedulers.results();
        SECONDS_OF_JOBS.forEach((job, every) -> {
            List<Long> dues = results.stream()
                    .filter(result -> result.job().equals(job))
                    .map(Attempt::dueSeconds)
                    .toList();
            assertThat(dues.get(0)).as("first run of %s", job).isLessThanOrEqualTo(addedSeconds + 1 + every);
            assertThat(dues.get(dues.size() - 1)).as("last run of %s", job).isGreaterThan(endSeconds - every);
            assertThat(dues)
                    .as("runs of %s", job)
                    .isEqualTo(LongStream.iterate(dues.get(0), due -> due + every)
                            .limit(dues.size())
                            .boxed()
                            .toList());
        });
        List<Long> fences = results.stream().map(Attempt::fence).distinct().toList();
        assertThat(results).extracting(Attempt::fence).isSorted();
        assertThat(fences).as("leaders with results").hasSizeGreaterThanOrEqualTo(4);

        List<Start> starts = schedulers.starts();
        List<Attempt> attempts = starts.stream().map(Start::attempt).toList();
        assertThat(starts)
                .as("no run began early")
                .allMatch(start -> start.trueSeconds() >= start.attempt().dueSeconds() - 1);
        assertThat(attempts).containsAll(results).doesNotHaveDuplicates();
        assertThat(attempts)
                .filteredOn(attempt -> !results.contains(attempt))
                .as("a command begins again only if it was the last of a deposed leader")
                .allMatch(lost -> attempts.stream()
                        .noneMatch(later -> later.fence() == lost.fence() && later.dueSeconds() > lost.dueSeconds()));
        System.out.printf(
                "SchedulerExampleIT: %d results of %d leaders, and %d interrupted runs%n",
                results.size(), fences.size(), attempts.size() - results.size());
    }
}
