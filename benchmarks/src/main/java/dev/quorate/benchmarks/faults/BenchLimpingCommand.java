package dev.quorate.benchmarks.faults;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.load.WriteCall;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a client with a light load notices of a node that is half alive. */
@Command(
        name = "limping",
        description = "Make one of three nodes slow in several ways, and measure what a client notices.",
        footer = {
            "",
            "The Java SDK reads and writes a latest, a linearizable and a counter bucket at a fixed rate. The first row has no"
                    + " fault. Each fault is healed before the next, and the nodes regain their shares. The last column is what"
                    + " 'kvctl cluster status' says two seconds after the fault began.",
            "",
            "Examples:",
            "  kvctl bench limping --warm-up 3m",
            "  kvctl bench limping --fault 'disk 2 --delay 30ms' --fault 'partition --one-way 2 1,3'"
        })
public final class BenchLimpingCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final int KEYS = 2_000;
    private static final byte[] VALUE = LoadOptions.value(100);
    private static final List<TypeName> TYPES = List.of(TypeName.latest, TypeName.linearizable, TypeName.counter);
    private static final List<String> USUAL_FAULTS = List.of(
            "disk 2 --delay 100ms",
            "disk 2 --stall",
            "pause 2 --for 200ms --every 1s",
            "pause 2",
            "disturb 2 1,3 --delay 100ms",
            "partition 2 1,3",
            "kill 2");

    @Option(
            names = "--fault",
            paramLabel = "COMMAND",
            description = "A command of 'kvctl dev' that breaks nodes: disk, pause, kill, disturb or partition. May be"
                    + " repeated. Default: seven faults of node 2.")
    private List<String> given = new ArrayList<>();

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Operations per second. Default: ${DEFAULT-VALUE}.")
    private int rate = 600;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Duration of each fault. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description = "Load before the first measurement. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    private final List<Target> targets = new ArrayList<>();

    @Override
    protected boolean breaksNodes() {
        return true;
    }

    @Override
    protected ExitCode run() throws Exception {
        require(rate >= 1, "--rate must be at least 1, not " + rate);
        List<DevFault> faults = (given.isEmpty() ? USUAL_FAULTS : given)
                .stream().map(DevFault::parse).toList();
        List<LimpingRound> rounds;
        try (RunningCluster cluster = start(NODES)) {
            try {
                rounds = measure(cluster, faults);
            } finally {
                targets.forEach(Target::close);
            }
        }
        JsonObject json = document();
        json.addProperty("rate", rate);
        json.add("rounds", Json.array(rounds, LimpingRound::json));
        return report(json, LimpingRound.table(rounds));
    }

    private List<LimpingRound> measure(RunningCluster cluster, List<DevFault> faults)
            throws IOException, InterruptedException {
        Map<TypeName, Load> loads = new EnumMap<>(TypeName.class);
        for (TypeName type : TYPES) {
            Work work = Work.random(Mix.half(), KeyDistribution.uniform.over(KEYS), 1);
            loads.put(type, new OpenLoop(filledBucket(cluster, type), work, (double) rate / TYPES.size()));
        }
        loads.values().forEach(Load::start);
        try {
            LimpingTrial trial = new LimpingTrial(cluster, loads, terminal());
            say("warming up");
            LimpingRound unused = trial.healthy(warmUp);
            List<LimpingRound> rounds = new ArrayList<>(List.of(trial.healthy(duration)));
            for (DevFault fault : faults) {
                say("fault: kvctl dev " + fault);
                rounds.add(trial.under(fault, duration));
            }
            return rounds;
        } finally {
            for (Load load : loads.values()) {
                load.stop();
            }
        }
    }

    private Target filledBucket(RunningCluster cluster, TypeName type) throws InterruptedException {
        cluster.administer("bucket", "create", type.name(), "--type", type.name());
        Target target = new PipelineTarget(
                        cluster.access().sdk(),
                        options().timeout(),
                        type.name(),
                        key -> VALUE,
                        true,
                        ReadOptions.DEFAULT,
                        WriteOptions.DEFAULT)
                .writing(WriteCall.of(type));
        targets.add(target);
        fill(target, KEYS);
        return target;
    }
}
