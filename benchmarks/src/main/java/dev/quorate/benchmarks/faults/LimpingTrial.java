package dev.quorate.benchmarks.faults;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.TypeName;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Breaks and heals the nodes of a cluster while loads run, and collects what each load noticed. */
final class LimpingTrial {
    private static final Duration STATUS_AFTER = Duration.ofSeconds(2);

    /** A share takes 30 s to return, and begins again if the node limps once more. */
    private static final Duration SHARES_PATIENCE = Duration.ofMinutes(3);

    private final RunningCluster cluster;
    private final Map<TypeName, Load> loads;
    private final Terminal terminal;

    LimpingTrial(RunningCluster cluster, Map<TypeName, Load> loads, Terminal terminal) {
        this.cluster = cluster;
        this.loads = loads;
        this.terminal = terminal;
    }

    LimpingRound healthy(Duration duration) throws InterruptedException {
        forget();
        String status = watch(duration);
        return LimpingRound.of("none", take(), new TreeMap<>(), status);
    }

    /** Latencies count from just before the fault until just before its end. Failures also count while the nodes recover. */
    LimpingRound under(DevFault fault, Duration duration) throws IOException, InterruptedException {
        forget();
        cluster.dev(terminal, fault.words());
        String status = watch(duration);
        Map<TypeName, Recording.Interval> during = take();
        heal();
        SortedMap<String, Long> failedLater =
                Recording.Interval.sum(take().values().stream()).failures();
        return LimpingRound.of(fault.toString(), during, failedLater, status);
    }

    /** Lets the time pass, and returns the problems that the status showed early in it. */
    private String watch(Duration duration) throws InterruptedException {
        long endNanos = System.nanoTime() + duration.toNanos();
        TimeUnit.NANOSECONDS.sleep(Math.min(STATUS_AFTER.toNanos(), duration.toNanos()));
        String status = LimpingRound.problems(cluster.status());
        TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
        return status;
    }

    private void heal() throws IOException, InterruptedException {
        cluster.dev(terminal, List.of("heal"));
        for (ClusterFile.Node node : cluster.nodes()) {
            if (LocalCluster.paused(node)) {
                cluster.cluster().resume(node);
            }
        }
        cluster.startAgain();
        long giveUpAtNanos = System.nanoTime() + SHARES_PATIENCE.toNanos();
        do {
            TimeUnit.SECONDS.sleep(2);
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        "not all nodes have their full share " + SHARES_PATIENCE.toSeconds() + " s after the fault",
                        "measure on a quiet machine, or with a lower --rate");
            }
        } while (cluster.metrics().sum("share_ratio") < cluster.nodes().size());
    }

    private void forget() {
        loads.values().forEach(load -> load.recording().forget());
    }

    private Map<TypeName, Recording.Interval> take() {
        Map<TypeName, Recording.Interval> taken = new EnumMap<>(TypeName.class);
        loads.forEach((type, load) -> taken.put(type, load.recording().take()));
        return taken;
    }
}
