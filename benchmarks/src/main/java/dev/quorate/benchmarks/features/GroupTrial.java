package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.NewestTarget;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The costs and gains of a bucket with a separator. Each of its loads is paired with one that does the same without groups, or in a small group. */
final class GroupTrial implements AutoCloseable {
    /** The keys of a small group. */
    static final int SMALL = 100;

    private static final String GROUPED = "grouped";
    private static final String ORDINARY = "ordinary";
    private static final String SETS = "sets";

    private final RunningCluster cluster;
    private final Duration timeout;
    private final byte[] value;
    private final Consumer<String> progress;
    private final List<Target> targets = new ArrayList<>();
    private final List<List<TypeCase>> pairs = new ArrayList<>();

    GroupTrial(RunningCluster cluster, Duration timeout, byte[] value, Consumer<String> progress) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.value = value;
        this.progress = progress;
    }

    /**
     * Creates and fills the buckets, and returns the pairs to measure.
     *
     * @param keys of all small groups together
     */
    List<List<TypeCase>> prepare(long keys, long keysOfLargeGroup) throws InterruptedException {
        cluster.createLatest(GROUPED, true);
        cluster.createLatest(ORDINARY, false);
        cluster.administer("bucket", "create", SETS, "--type", "set");
        KeyGroups small = KeyGroups.of(keys / SMALL);
        Target byQuery = filled(newest(GROUPED, null, small), keys);
        Target bySet = filled(newest(ORDINARY, SETS, small), keys);
        Target large = filled(newest(GROUPED, null, new KeyGroups(small.count(), 1)), keysOfLargeGroup);
        Target grouped = single(GROUPED, small);
        Target ordinary = single(ORDINARY, small);
        Mix gets = Mix.onlyGets();
        pair("Gets in groups", grouped, "in an ordinary bucket", ordinary, gets, keys);
        pair("Overwrites in groups", grouped, "in an ordinary bucket", ordinary, Mix.onlyPuts(), keys);
        String newest = "The newest " + KeyGroups.NEWEST;
        pair(newest + " by a query", byQuery, "by a set and gets", bySet, gets, keys);
        pair(format("%s of one group of %,d", newest, keysOfLargeGroup), large, "of one of " + SMALL, byQuery, gets, 1);
        return pairs;
    }

    private Target newest(String bucket, @Nullable String setBucket, KeyGroups groups) {
        return kept(new NewestTarget(cluster.access(), timeout, bucket, setBucket, groups, value));
    }

    private Target single(String bucket, KeyGroups groups) {
        return kept(groups.in(PipelineTarget.plain(cluster.access(), timeout, bucket, value, true)));
    }

    private Target kept(Target target) {
        targets.add(target);
        return target;
    }

    private Target filled(Target target, long keys) throws InterruptedException {
        progress.accept("writing " + keys + " keys");
        Loads.fill(target, keys);
        return target;
    }

    private void pair(String name, Target target, String baseName, Target base, Mix mix, long keys) {
        pairs.add(List.of(
                new TypeCase(name, target, cluster.processes(), mix, keys),
                new TypeCase(baseName, base, cluster.processes(), mix, keys)));
    }

    String text() {
        StringBuilder text =
                new StringBuilder("|Load|Op/s|Nodes' CPU, us/op|Compared with|Op/s|Nodes' CPU, us/op|Ratio|Failed|\n"
                        + "|---".repeat(8) + "|\n");
        for (List<TypeCase> pair : pairs) {
            for (TypeCase side : pair) {
                text.append(format(
                        "|%s|%.0f|%.1f",
                        side.name(),
                        Spread.median(side.rounds(), Measurement::throughput),
                        Spread.median(side.rounds(), Measurement::serverCpuMicros)));
            }
            text.append(format("|%s|%s|\n", ratio(pair).text(), TypeCase.failuresOf(pair)));
        }
        return text.toString();
    }

    JsonArray json() {
        return Json.array(pairs, pair -> {
            JsonObject json = new JsonObject();
            json.addProperty("ratio", ratio(pair).mean());
            json.add("cases", Json.array(pair, TypeCase::json));
            return json;
        });
    }

    private static Ratio ratio(List<TypeCase> pair) {
        return Ratio.byTurns(pair.get(0).rounds(), pair.get(1).rounds(), Measurement::throughput);
    }

    @Override
    public void close() {
        targets.forEach(Target::close);
    }
}
