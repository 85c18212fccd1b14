package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Target;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Measurements that offer three nodes a load relative to their maximum throughput. */
abstract class StressCommand extends OwnNodesCommand {
    static final int NODES = 3;
    static final int USERS = 64;
    private static final Duration MEASURED = Duration.ofSeconds(10);

    @Option(names = "--key-count", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    long keys = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value, in bytes. Default: ${DEFAULT-VALUE}.")
    int valueSize = 100;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Warm-up before the first measurement. Default: ${DEFAULT-VALUE}.")
    Duration warmUp;

    /** Writes the keys and warms the nodes up. Returns the operations per second of a closed loop. */
    final double findMaximum(RunningCluster cluster, Target target) throws InterruptedException {
        fill(target, keys);
        Load load = Loads.uniform(target, USERS, Mix.half(), keys);
        double maximum =
                Loads.measured(load, cluster.processes(), warmUp, MEASURED).throughput();
        say(format("maximum %,.0f operations/s", maximum));
        return maximum;
    }
}
