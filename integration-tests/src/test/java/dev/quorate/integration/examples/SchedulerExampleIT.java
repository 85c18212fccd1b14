package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.examples.Schedulers.Attempt;
import dev.quorate.integration.examples.Schedulers.Start;
import dev.quorate.integration.process.ShiftedClock;
import dev.quorate.integration.process.Signals;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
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
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class SchedulerExampleIT {
    private static final Map<String, Integer> SECONDS_OF_JOBS = Map.of("tick", 1, "report", 3);

    /** A poll reads a log or starts a process. */
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(100);

    @TempDir
    Path work;

    private final Map<String, ShiftedClock> clocksOfNodes = new HashMap<>();
    private final List<Process> candidates = new ArrayList<>();
    private Cluster cluster;
    private Schedulers schedulers;

    @Test
    void noJobRunsTwiceOrIsMissed() throws Exception {
        PythonEnvironment.withSdk(work.resolve("shop"));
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
        cluster.createBucket("scheduler", "--type", "linearizable");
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
        assertThat(schedulers.log()).contains("deposed: ");
        assertThat(schedulers.recordLate(schedulers.results().get(0).fence())).contains("the ledger has refused");
    }

    private void stopTheLeader() throws Exception {
        leaderInARun();
        // On a busy machine, the lease may pass to another scheduler meanwhile, whose run is then held.
        await().pollInterval(BETWEEN_POLLS)
                .untilAsserted(() -> assertThat(schedulers.status())
                        .contains(":" + schedulers.leader().pid() + "\n", "report: every 3 s"));
        Process leader = schedulers.leader();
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

    /**
     * Its job ends meanwhile, so it wakes up with a result for a run that its successor has repeated. If it notices the loss of its lease first, it drops
     * that result by itself.
     */
    private void pauseTheLeader() throws Exception {

        Process leader = leaderInARun();
        Signals.send("STOP", leader.toHandle());
        // On a busy machine its lease may have run out already. It stands by before its first term, and after each.
        long terms = schedulers.terms(leader);
        schedulers.letRunsEnd();
        awaitProgress();
        Signals.send("CONT", leader.toHandle());
        await("the end of its term").pollInterval(BETWEEN_POLLS).until(() -> schedulers.timesOnStandby(leader) > terms);
    }

    /** The first owner of a key decides its expiry, and these two keys give the lease and the time. */
    private void setTheClockOfANodeAhead() throws Exception {
        for (ClusterNode node : new LinkedHashSet<>(List.of(firstOwner("leader"), firstOwner("clock")))) {
            clocksOfNodes.get(node.id()).shift(Duration.ofDays(365));
            await().pollInterval(BETWEEN_POLLS).until(() -> node.logText().contains("days ahead"));
            awaitProgress();
            clocksOfNodes.get(node.id()).shift(Duration.ZERO);
            // Two wrong clocks at once would be a majority.
            await().pollInterval(BETWEEN_POLLS)
                    .until(() -> node.logText().lastIndexOf("agrees with the cluster's time")
                            > node.logText().lastIndexOf("days ahead"));
        }
    }

    private void killANode() throws Exception {
        firstOwner("leader").kill();
        awaitProgress();
    }

    private ClusterNode firstOwner(String key) {
        try (QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("scheduler");
            // A client names owners only after its first answer.
            var unused = bucket.get(key);
            String id = bucket.owners(key).get(0).split(" ", 2)[0];
            return cluster.node(Integer.parseInt(id.substring(1)));
        }
    }

    private Process leaderInARun() throws IOException {
        schedulers.holdRuns();
        await("a run").until(schedulers::holdsARun);
        return schedulers.leader();
    }

    /** Waits until a run begins that is due after the present second. All runs up to that second then have their results. Returns that second. */
    private long awaitProgress() {
        long nowSeconds = Instant.now().getEpochSecond();
        await("a run after " + nowSeconds)
                .pollInterval(BETWEEN_POLLS)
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
        assertThat(results).extracting(Attempt::fence).isSorted();

        List<Start> starts = schedulers.starts();
        List<Attempt> attempts = starts.stream().map(Start::attempt).toList();
        List<Long> fences = attempts.stream().map(Attempt::fence).distinct().toList();
        assertThat(fences).as("leaders").hasSizeGreaterThanOrEqualTo(4);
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
