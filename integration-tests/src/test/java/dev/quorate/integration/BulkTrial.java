package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.BulkData.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Sends buckets of all types through an export and import, a copy, and a chain of backups. A node is killed while these commands run, and they are
 * interrupted. They are repeated while the node is down, and again when it is back.
 */
final class BulkTrial {
    private static final int KEYS = Integer.getInteger("bulk.keys", 30);
    private static final int W = 2;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /**
     * One command, which fills one bucket.
     *
     * @param throttle the options that keep its first run busy
     * @param repeat the options of later runs
     */
    private record Job(String type, String target, String command, String throttle, String repeat) {}

    private final Cluster cluster;
    private final BulkData data;
    private final Random random;
    private final String replay;
    private final Map<String, Map<String, List<Value>>> sources = new TreeMap<>();
    private final List<Job> jobs = new ArrayList<>();

    /** The seed repeats the data and the choice of the node, but not the timing of real processes. */
    BulkTrial(Cluster cluster, BulkData data, long seed) {
        this.cluster = cluster;
        this.data = data;
        this.random = new Random(seed);
        this.replay = "repeat with ./mvnw verify -pl integration-tests -am -Dtest=none"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false -Dit.test=IncrementalBackupIT -Dseed="
                + seed;
    }

    void check() throws IOException, InterruptedException {
        System.out.println("BulkTrial: " + replay);
        for (String type : BulkData.TYPES) {
            prepare(type);
        }
        int number = 1 + random.nextInt(3);
        ClusterNode victim = cluster.node(number);
        ClusterNode survivor = cluster.node(number % 3 + 1);
        try {
            killAndInterrupt(victim);
            for (Job job : jobs) {
                // Counters are written only while all their owners are up.
                if (!job.type().equals("counter")) {
                    repeat(job, "", survivor);
                }
            }
        } finally {
            if (!victim.alive()) {
                victim.start();
            }
            cluster.awaitReady();
        }
        for (Job job : jobs) {
            repeat(job, " --all-owners", survivor);
            assertThat(data.content(job.target()))
                    .as("%s; %s", job.command(), replay)
                    .isEqualTo(sources.get(job.type()));
        }
    }

    private void prepare(String type) throws IOException {
        String from = "trial-" + type;
        String chosen = " --bucket " + from;
        data.succeeds("bucket create " + from + " --changes 1d --type " + type);
        data.succeeds("backup create @" + from + "-0" + chosen);
        Map<String, List<Value>> source = new TreeMap<>();
        for (int day = 1; day <= 2; day++) {
            Map<String, List<Value>> changes = anyChanges(type);
            data.fill(from, changes);
            source.putAll(changes);
            data.succeeds("backup create @" + from + "-" + day + chosen + " --since @" + from + "-" + (day - 1));
        }
        source.values().removeIf(List::isEmpty);
        sources.put(type, source);
        data.succeeds("export @" + from + ".jsonl" + chosen);

        String imported = "imported-" + type;
        String copied = "copied-" + type;
        String restored = "restored-" + type;
        String chain = "@" + from + "-0 @" + from + "-1 @" + from + "-2";
        data.succeeds("bucket create " + imported + " --type " + type);
        for (String target : List.of(copied, restored)) {
            // A linearizable target needs versions above those of the source, which a restore gives it.
            data.succeeds(
                    type.equals("linearizable")
                            ? "backup restore @" + from + "-0" + chosen + " --as " + target
                            : "bucket create " + target + " --type " + type);
        }
        jobs.add(new Job(type, imported, "import @" + from + ".jsonl --bucket " + imported, " --rate 10", ""));
        jobs.add(new Job(type, copied, "bucket copy " + from + " " + copied, " --rate 50", ""));
        jobs.add(new Job(
                type,
                restored,
                "backup restore " + chain + chosen + " --as " + restored + " --keep-settings --parallel 1",
                " --limit 1KiB",
                " --resume"));
    }

    /** Two thirds of the keys get new values and expiries, or are deleted. Few numbers occur, so that often only the expiry changes. */
    private Map<String, List<Value>> anyChanges(String type) {
        Map<String, List<Value>> changes = new TreeMap<>();
        for (int key = 0; key < KEYS; key++) {
            int most = type.equals("set") ? 40 : BulkData.holdsSeveral(type) ? 3 : 1;
            int count = random.nextInt(5) == 0 ? 0 : 1 + random.nextInt(most);
            int first = random.nextInt(2);
            List<Value> values = new ArrayList<>();
            for (int number = first; number < first + count; number++) {
                values.add(random.nextInt(3) == 0 ? new Value(number, 0) : data.dated(number, random.nextInt(1000)));
            }
            if (random.nextInt(3) > 0) {
                changes.put("k" + key, values);
            }
        }
        return changes;
    }

    private void killAndInterrupt(ClusterNode victim) throws InterruptedException {
        List<Thread> runs = jobs.stream()
                .map(job -> new Thread(() -> data.kvctl(job.command() + job.throttle()), job.target()))
                .toList();
        // The node dies at the first keys of this job, when the others are at any point of theirs.
        int awaited = random.nextInt(jobs.size());
        runs.forEach(Thread::start);
        try {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> !runs.get(awaited).isAlive()
                            || !data.content(jobs.get(awaited).target()).isEmpty());
            victim.kill();
        } finally {
            // An import completes its queued rows after the first interrupt.
            await().atMost(PATIENCE).until(() -> {
                runs.forEach(Thread::interrupt);
                return runs.stream().noneMatch(Thread::isAlive);
            });
        }
    }

    /** Looks at the owners before any read can repair them. */
    private void repeat(Job job, String options, ClusterNode asked) {
        data.succeeds(job.command() + job.repeat() + options);
        sources.get(job.type())
                .forEach((key, values) -> assertThat(data.holders(asked, job.target(), key, values))
                        .as("owners of %s after %s%s; %s", key, job.command(), options, replay)
                        .isGreaterThanOrEqualTo(W));
    }
}
