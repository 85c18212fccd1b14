package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.benchmarks.scaling.JoinTrial.Moved;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how fast slots change hands, and what that costs the nodes that serve clients meanwhile. */
@Command(
        name = "join",
        description = "Let nodes join and leave a cluster of three, at rest and under load.",
        footer = {
            "",
            "At rest, three nodes join and leave, then one. PER SLOT is the time from the commit until the last"
                    + " slot has moved, divided by the slots of the node that sends or receives most. CPU is the"
                    + " processor time of the first three nodes for each slot that moves.",
            "",
            "Under the load of 64 users that never pause, one node joins, gives its slots back, and gets them"
                    + " again, now with compiled code. THROUGHPUT is relative to the mean of that before and after."
                    + " It also falls because the fourth node takes processor time from the others on this machine."
                    + " LOSS leaves that out: it is the fall in operations per processor time of the first three"
                    + " nodes. Old copies are deleted after a second, so this work counts too.",
            "",
            "With --only turns, one node joins under that load while the transfers run and pause by turns. Use it on a"
                    + " machine whose speed varies.",
            "",
            "With --partition-size, one partition of a bucket with a separator is written while a node is stopped. Anti-entropy repairs it, and then it moves,"
                    + " because a fourth node replaces that node. The other keys meanwhile get a third of the highest rate.",
            "",
            "With --only data, three nodes with all keys take snapshots, are restored from one, refill an empty disk, repair a node that lacks 1 %% of"
                    + " the keys, and let a fourth node join. Each step runs at rest and, except for the restore, beside a quarter of the highest rate. The"
                    + " command prints each figure when it is known, and exits with 1 if a step has not moved the keys that it should.",
            "",
            "Examples:",
            "  kvctl bench join",
            "  kvctl bench join --only load --key-count 1000000",
            "  kvctl bench join --only data --key-count 10000000 --heap 768m",
            "  kvctl bench join --only data --key-count 1000000 --steps refill,repair --phases rest",
            "  kvctl bench join --partition-size 1000000"
        })
public final class BenchJoinCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final int USERS = 64;
    private static final String GROUPED_BUCKET = "grouped";
    /** The least weight: the node keeps a slot or two. */
    private static final double NEARLY_NOTHING = 0.001;

    /** The parts of the measurement. */
    enum Part {
        rest,
        load,
        turns,
        data
    }

    /** @param cpuMicros of the first nodes together */
    private record AtRest(String change, Moved moved, long cpuMicros) {
        double cpuMillisPerMove() {
            return cpuMicros / 1e3 / Math.max(1, moved.moves());
        }
    }

    /** Slots move at an even pace, so the mean of before and after is what the cluster would have done without the transfers. */
    record UnderLoad(String change, Moved moved, Measurement before, Measurement during, Measurement after) {
        double throughput() {
            return 2 * during.throughput() / (before.throughput() + after.throughput());
        }

        double loss() {
            return 1 - (before.serverCpuMicros() + after.serverCpuMicros()) / 2 / during.serverCpuMicros();
        }
    }

    @Option(names = "--only", paramLabel = "PART", description = "rest, load, turns or data. Default: the first two.")
    private @Nullable Part only;

    @Option(
            names = "--steps",
            paramLabel = "STEP",
            split = ",",
            description = "With --only data: some of snapshot, restore, refill, repair and join. Default: all.")
    private List<DataPlan.Step> steps = List.of(DataPlan.Step.values());

    @Option(
            names = "--phases",
            paramLabel = "PHASE",
            split = ",",
            description = "With --only data: rest or load. Default: both.")
    private List<DataPlan.Phase> phases = List.of(DataPlan.Phase.values());

    @Option(names = "--key-count", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    private long keys = 20_000;

    @Option(
            names = "--partition-size",
            paramLabel = "NUMBER",
            description = "Measure the repair and the move of one partition with so many keys.")
    private @Nullable Long groupKeys;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value, in bytes. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 100;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description =
                    "Warm-up before the measurements under load. Default: ${DEFAULT-VALUE}, and half of that with --only data.")
    private Duration warmUp;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Duration of the measurements before and after each change. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--patience",
            paramLabel = "DURATION",
            defaultValue = "20m",
            description = "Longest wait for each change. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    private final List<AtRest> atRest = new ArrayList<>();
    private final List<UnderLoad> underLoad = new ArrayList<>();

    @Override
    protected Map<String, String> overrides() {
        if (only == Part.data) {
            // The nodes deliver hints, and compare with a peer that has returned, only when a step asks them to.
            return Map.of("QUORATE_TRANSFER_PURGE_DELAY", "1s", "QUORATE_HANDOFF_SETTLE", "1h");
        }
        // Hints would deliver the group before anti-entropy does.
        return groupKeys == null
                ? Map.of("QUORATE_TRANSFER_PURGE_DELAY", "1s")
                : Map.of("QUORATE_HANDOFF_SETTLE", "1h");
    }

    @Override
    protected ExitCode run() throws Exception {
        LoadOptions.checkKeys("--key-count", keys);
        LoadOptions.checkValueSize("--value-size", 0, valueSize);
        if (groupKeys != null) {
            CommandFailure.require(only == null, "--partition-size cannot be combined with --only");
            requireGroups("--partition-size", 1, groupKeys);
            CommandFailure.require(
                    groupKeys >= 10 * keys,
                    "--partition-size must be at least ten times --key-count, so that its traffic stands out");
        }
        if (only == Part.data) {
            return measureData();
        }
        CommandFailure.require(
                !hasOption("--steps") && !hasOption("--phases"), "--steps and --phases need --only data");
        try (RunningCluster cluster = start(NODES);
                Target target = pipeline(cluster, valueSize, true);
                AdminConnection admin = admin(cluster)) {
            fill(target, keys);
            ServerProcesses first = cluster.processes();
            JoinTrial trial = new JoinTrial(cluster, admin, heap(), patience);
            if (groupKeys != null) {
                return measureLargeGroup(cluster, trial, target, groupKeys);
            }
            if (only == Part.turns) {
                JoinByTurns result = byTurns(trial, first, Loads.uniform(target, USERS, Mix.half(), keys));
                JsonObject json = json();
                json.add("byTurns", result.json());
                return report(json, result.text());
            }
            if (only != Part.load) {
                joinAndLeave(trial, first, 3);
                joinAndLeave(trial, first, 1);
            }
            if (only != Part.rest) {
                underLoad(trial, first, Loads.uniform(target, USERS, Mix.half(), keys));
            }
        }
        return report(json(), text());
    }

    private AdminConnection admin(RunningCluster cluster) {
        return AdminConnection.of(
                cluster.addresses().stream().map(cluster::asAdmin).toList(),
                options().timeout());
    }

    private ExitCode measureData() throws IOException, InterruptedException {
        DataPlan plan = new DataPlan(
                keys,
                valueSize,
                steps,
                phases,
                hasOption("--warm-up") ? warmUp : warmUp.dividedBy(2),
                duration,
                options().timeout());
        plan.check();
        DataReport result = new DataReport(this::say);
        try (RunningCluster cluster = start(NODES);
                AdminConnection admin = admin(cluster)) {
            new DataRun(plan, cluster, new JoinTrial(cluster, admin, heap(), patience), this::restore, result).run();
        }
        JsonObject json = document();
        json.addProperty("keyCount", keys);
        json.addProperty("valueSize", valueSize);
        json.add("data", result.json());
        report(json, format("Three nodes, each with %,d keys and values of %,d B.\n", keys, valueSize) + result.text());
        return result.isSound() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private ExitCode measureLargeGroup(RunningCluster cluster, JoinTrial trial, Target others, long count)
            throws IOException, InterruptedException {
        List<ClusterFile.Node> last = cluster.nodes().subList(NODES - 1, NODES);
        cluster.createLatest(GROUPED_BUCKET, true);
        cluster.cluster().stop(last);
        try (Target group = KeyGroups.of(1)
                .in(PipelineTarget.plain(
                        cluster.access(), options().timeout(), GROUPED_BUCKET, LoadOptions.value(valueSize), true))) {
            fill(group, count);
        }
        cluster.startAgain();
        trial.start(1);
        trial.stageLeave(last);
        say("warming up for " + Text.span(warmUp.toMillis() / 1e3));
        Load closed = Loads.uniform(others, USERS, Mix.half(), keys);
        Duration half = warmUp.dividedBy(2);
        double rate = Math.max(
                1, Loads.measured(closed, cluster.processes(), half, half).throughput() / 3);
        Load load = new OpenLoop(others, Work.random(Mix.half(), KeyDistribution.uniform.over(keys), 1), rate);
        LargeGroupTrial large =
                new LargeGroupTrial(cluster, trial, load, duration, count * (BenchKey.sizeBytes() + valueSize));
        load.start();
        try {
            say("repairing the partition");
            large.repair();
            say("moving the partition");
            large.move();
        } finally {
            load.stop();
        }
        JsonObject json = json();
        json.addProperty("groupKeys", count);
        json.addProperty("rate", Math.round(rate));
        json.add("largeGroup", large.json());
        return report(
                json, format("A partition of %,d keys, beside %,.0f operations/s.\n\n", count, rate) + large.text());
    }

    private void joinAndLeave(JoinTrial trial, ServerProcesses first, int count)
            throws IOException, InterruptedException {
        List<ClusterFile.Node> added = trial.start(count);
        moveAtRest(trial, first, count == 1 ? "1 joins" : count + " join");
        trial.awaitPurge();
        trial.stageLeave(added);
        moveAtRest(trial, first, count == 1 ? "1 leaves" : count + " leave");
        trial.discard(added);
    }

    private void moveAtRest(JoinTrial trial, ServerProcesses first, String change) throws InterruptedException {
        long beforeMicros = first.cpuMicros();
        Moved moved = trial.move();
        atRest.add(new AtRest(change, moved, first.cpuMicros() - beforeMicros));
        say(format("%s: %d slots in %.1f s", change, moved.moves(), moved.seconds()));
    }

    private void underLoad(JoinTrial trial, ServerProcesses first, Load load) throws IOException, InterruptedException {
        ClusterFile.Node added = trial.start(1).get(0);
        load.start();
        try {
            say("warming up for " + Text.span(warmUp.toMillis() / 1e3));
            Measurement.take(load, first, warmUp);
            Measurement steady = Measurement.take(load, first, duration);
            steady = moveUnderLoad(trial, first, load, "1 joins", steady);
            trial.stageWeight(added, NEARLY_NOTHING);
            steady = moveUnderLoad(trial, first, load, "gives back", steady);
            trial.stageWeight(added, 1);
            moveUnderLoad(trial, first, load, "gets again", steady);
        } finally {
            load.stop();
        }
    }

    private JoinByTurns byTurns(JoinTrial trial, ServerProcesses first, Load load)
            throws IOException, InterruptedException {
        trial.start(1);
        load.start();
        try {
            say("warming up for " + Text.span(warmUp.toMillis() / 1e3));
            Measurement.take(load, first, warmUp);
            return JoinByTurns.measure(trial, first, load, this::say);
        } finally {
            load.stop();
        }
    }

    /** Returns the measurement after the change. */
    private Measurement moveUnderLoad(
            JoinTrial trial, ServerProcesses first, Load load, String change, Measurement before)
            throws InterruptedException {
        Measurement.Begun begun = Measurement.begin(load, first);
        Moved moved = trial.move();
        Measurement during = begun.end();
        trial.awaitPurge();
        Measurement after = Measurement.take(load, first, duration);
        underLoad.add(new UnderLoad(change, moved, before, during, after));
        say(format(
                "%s: %d slots in %.1f s; before, during and after: %,.0f, %,.0f and %,.0f operations/s at %.1f, %.1f and"
                        + " %.1f us%s",
                change,
                moved.moves(),
                moved.seconds(),
                before.throughput(),
                during.throughput(),
                after.throughput(),
                before.serverCpuMicros(),
                during.serverCpuMicros(),
                after.serverCpuMicros(),
                during.failureNote()));
        return after;
    }

    private String text() {
        Table rest = new Table("AT REST", "SLOTS", "TIME", "PER SLOT", "CPU");
        for (AtRest each : atRest) {
            rest.row(
                    each.change(),
                    each.moved().moves(),
                    format("%.1f s", each.moved().seconds()),
                    format("%.0f ms", each.moved().millisPerSlot()),
                    format("%.1f ms", each.cpuMillisPerMove()));
        }
        Table load = new Table("UNDER LOAD", "SLOTS", "TIME", "PER SLOT", "THROUGHPUT", "LOSS", "P99", "FAILED");
        for (UnderLoad each : underLoad) {
            load.row(
                    each.change(),
                    each.moved().moves(),
                    format("%.1f s", each.moved().seconds()),
                    format("%.0f ms", each.moved().millisPerSlot()),
                    format("%.0f %%", 100 * each.throughput()),
                    format("%.0f %%", 100 * each.loss()),
                    Text.millis(each.during().p99Micros()),
                    each.during().failed());
        }
        return only == null ? rest + "\n" + load : (only == Part.rest ? rest : load).toString();
    }

    private JsonObject json() {
        JsonObject json = document();
        json.addProperty("keyCount", keys);
        json.addProperty("valueSize", valueSize);
        json.add("atRest", Json.array(atRest, each -> {
            JsonObject row = json(each.change(), each.moved());
            row.addProperty("cpuMicros", each.cpuMicros());
            return row;
        }));
        json.add("underLoad", Json.array(underLoad, each -> {
            JsonObject row = json(each.change(), each.moved());
            row.add("before", each.before().json());
            row.add("during", each.during().json());
            row.add("after", each.after().json());
            return row;
        }));
        return json;
    }

    private static JsonObject json(String change, Moved moved) {
        JsonObject json = new JsonObject();
        json.addProperty("change", change);
        json.addProperty("moves", moved.moves());
        json.addProperty("seconds", Math.round(moved.seconds() * 10) / 10.0);
        json.addProperty("millisPerSlot", Math.round(moved.millisPerSlot()));
        return json;
    }
}
