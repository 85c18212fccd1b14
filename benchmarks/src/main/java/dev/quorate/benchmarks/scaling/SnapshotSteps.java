package dev.quorate.benchmarks.scaling;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures {@code kvctl snapshot create}. */
final class SnapshotSteps {
    private static final int ROUNDS = 5;
    private static final long MOST_FRESH_KEYS = 10_000;

    private final DataPlan plan;
    private final WatchedNodes nodes;
    private final RunningCluster cluster;
    private final WrittenKeys keys;
    private final DataReport report;
    private int taken;

    SnapshotSteps(DataPlan plan, WatchedNodes nodes, WrittenKeys keys, DataReport report) {
        this.plan = plan;
        this.nodes = nodes;
        this.cluster = nodes.cluster();
        this.keys = keys;
        this.report = report;
    }

    /** The keys that {@link #measure} adds. */
    long keysOfRounds() {
        return ROUNDS * freshKeys();
    }

    private long freshKeys() {
        return Math.min(MOST_FRESH_KEYS, plan.keys() / 200);
    }

    /** A snapshot flushes the memory tables. The first one empties them, so each later one has the same number of fresh keys to flush, whatever is stored. */
    void measure(Row row) throws IOException, InterruptedException {
        remove(create());
        List<StepCost> rounds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            keys.writeUpTo(keys.count() + freshKeys(), cluster.nodes().size());
            nodes.awaitMerges();
            StepMeter meter = new StepMeter(nodes);
            String name = create();
            rounds.add(meter.stopClock().cost().withKeys(keys.count()));
            checkAndRemove(name);
        }
        report.say("seconds of " + ROUNDS + " snapshots: "
                + Spread.of(rounds, StepCost::seconds).text("%.2f"));
        report.add(row, StepCost.median(rounds));
    }

    /** A snapshot is too short for a p99, so several count together. The time between them does not count. */
    void measure(QuarterLoad load) throws IOException, InterruptedException {
        remove(create());
        LoadWindow before = load.startAndMeasure();
        List<String> names = new ArrayList<>();
        List<LoadWindow> during = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            during.add(load.measure(() -> names.add(create())));
            TimeUnit.NANOSECONDS.sleep(plan.duration().toNanos() / (2 * ROUNDS));
        }
        load.stop();
        report.add("snapshot", before, LoadWindow.sum(during));
        for (String name : names) {
            checkAndRemove(name);
        }
    }

    /** Returns the name of the snapshot. */
    String create() throws InterruptedException {
        String name = "bench-" + ++taken;
        cluster.administer("snapshot", "create", name);
        return name;
    }

    /** The folders, in the order of the nodes. */
    List<Path> parts(String name) {
        return cluster.nodes().stream()
                .map(node -> cluster.data(node).resolve("snapshots").resolve(name))
                .toList();
    }

    void checkAndRemove(String name) throws IOException, InterruptedException {
        for (Path part : parts(name)) {
            report.expectAtLeast(
                    "records in the runs of " + cluster.folder().root().relativize(part), records(part), keys.count());
        }
        remove(name);
    }

    /** By the list of the part. A key that was overwritten may count several times. */
    private static long records(Path part) throws IOException {
        long records = 0;
        try (Stream<Path> files = Files.list(part)) {
            for (Path list :
                    files.filter(file -> file.toString().endsWith(".json")).toList()) {
                JsonObject json = JsonParser.parseString(Files.readString(list)).getAsJsonObject();
                for (JsonElement run : json.has("runs") ? json.getAsJsonArray("runs") : new JsonArray()) {
                    JsonElement entries = run.getAsJsonObject().get("entries");
                    records += entries == null ? 0 : entries.getAsLong();
                }
            }
        }
        return records;
    }

    private void remove(String name) throws InterruptedException {
        cluster.administer("snapshot", "rm", name, "--yes");
    }
}
