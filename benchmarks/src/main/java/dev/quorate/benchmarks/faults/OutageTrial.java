package dev.quorate.benchmarks.faults;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.ReplicaComparison;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Slices;
import dev.quorate.benchmarks.load.Slices.Slice;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Kills one node under an open loop, starts it again, and measures until all replicas are equal. */
final class OutageTrial {
    /** What happens to the node. */
    enum Fault {
        /** Killed; it comes back with its data. */
        kill,
        /** Killed; it comes back with an empty disk. */
        wipe
    }

    /**
     * The settings of a trial.
     *
     * @param quiet duration of the measurement before the outage
     * @param away how long the node is down
     * @param sample keys that are compared on all their owners
     */
    record Plan(Fault fault, double rate, long keys, Duration quiet, Duration away, Duration patience, int sample) {}

    private static final String[] NOT_CAUGHT_UP = {"hints", "recovering_slots"};
    private static final String[] REPAIR_BYTES = {"peer_hint_bytes_total", "peer_anti_entropy_bytes_total"};
    private static final long POLL_MILLIS = 500;

    private final RunningCluster running;
    private final LocalCluster cluster;
    private final Plan plan;
    private final Consumer<String> progress;
    private final List<OutageSecond> timeline;
    private long beganNanos;

    /** @param timeline receives every second, in the order of time */
    OutageTrial(RunningCluster running, Plan plan, Consumer<String> progress, List<OutageSecond> timeline) {
        this.running = running;
        this.cluster = running.cluster();
        this.plan = plan;
        this.progress = progress;
        this.timeline = timeline;
    }

    OutageRound run(Target target, long seed) throws IOException, InterruptedException {
        OpenLoop load = new OpenLoop(
                target, Work.random(Mix.half(), KeyDistribution.uniform.over(plan.keys()), seed), plan.rate());
        beganNanos = System.nanoTime();
        load.start();
        try {
            measure(Stage.BEGIN, load, Duration.ofSeconds(1));
            measure(Stage.QUIET, load, plan.quiet());
            ClusterFile.Node victim = running.nodes().get(running.nodes().size() - 1);
            double bytesBefore = repairBytes();

            progress.accept(victim.id() + " " + (plan.fault() == Fault.kill ? "killed" : "killed and wiped"));
            take(victim);
            measure(Stage.AWAY, load, plan.away());

            CompletableFuture<Void> started = start(victim);
            measure(Stage.STARTING, load, metrics -> !started.isDone());
            await(started);
            progress.accept(victim.id() + " serves again");
            long backNanos = System.nanoTime();
            long cpuBeforeMicros = running.processes().cpuMicros();
            measure(Stage.REPLAY, load, OutageTrial::catchingUp);
            double caughtUpSeconds = secondsSince(backNanos);
            double cpuSeconds = (running.processes().cpuMicros() - cpuBeforeMicros) / 1e6;
            load.stop();
            awaitEqual();
            double equalSeconds = secondsSince(backNanos);
            long repairBytes = Math.round(repairBytes() - bytesBefore);
            OutageRound.Impact impact = OutageRound.Impact.of(timeline);
            return new OutageRound(plan.rate(), impact, caughtUpSeconds, equalSeconds, repairBytes, cpuSeconds);
        } finally {
            load.stop();
        }
    }

    private void take(ClusterFile.Node victim) throws IOException, InterruptedException {
        if (plan.fault() == Fault.kill) {
            cluster.kill(victim);
        } else {
            cluster.wipe(victim);
        }
    }

    private CompletableFuture<Void> start(ClusterFile.Node victim) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        cluster.start(List.of(victim), plan.patience());
                    } catch (IOException failed) {
                        throw new CompletionException(failed);
                    } catch (InterruptedException interrupted) {
                        Thread.currentThread().interrupt();
                        throw new CompletionException(interrupted);
                    }
                },
                task -> new Thread(task, "restart").start());
    }

    private static void await(CompletableFuture<Void> started) {
        try {
            started.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof CommandFailure known ? known : failed;
        }
    }

    /** Whether hints or recovering slots are left. */
    private static boolean catchingUp(NodeMetrics metrics) {
        return metrics.sum(NOT_CAUGHT_UP) > 0;
    }

    private double repairBytes() {
        return running.metrics().sum(REPAIR_BYTES);
    }

    private void awaitEqual() throws InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        List<Long> keys =
                random.longs(plan.sample(), 0, plan.keys()).distinct().boxed().toList();
        long giveUpAtNanos = System.nanoTime() + plan.patience().toNanos();
        while (!keys.isEmpty()) {
            keys = ReplicaComparison.differing(
                    running.asAdmin(running.nodes().get(0).adminAddress()), keys);
            if (!keys.isEmpty() && System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        keys.size() + " of " + plan.sample() + " keys still differ between their owners after "
                                + plan.patience().toSeconds() + " s",
                        null);
            }
            TimeUnit.MILLISECONDS.sleep(keys.isEmpty() ? 0 : POLL_MILLIS);
        }
    }

    private void measure(Stage stage, Load load, Duration duration) throws InterruptedException {
        long endNanos = System.nanoTime() + duration.toNanos();
        measure(stage, load, metrics -> System.nanoTime() < endNanos);
    }

    /** For one second at least. One second follows the other without a gap: what happens while we ask the nodes counts too. */
    private void measure(Stage stage, Load load, Predicate<NodeMetrics> goOn) throws InterruptedException {
        Slices slices = Slices.seconds(load, WhenLate.CATCH_UP);
        long giveUpAtNanos =
                System.nanoTime() + plan.away().toNanos() + plan.patience().toNanos();
        NodeMetrics metrics;
        do {
            Slice slice = slices.next();
            metrics = running.metrics();
            timeline.add(new OutageSecond(
                    stage,
                    slice.secondsAfter(beganNanos),
                    slice.load(),
                    Math.round(metrics.sum("hints")),
                    OutageSecond.cpuMicrosOf(running.nodes())));
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.DEADLINE,
                        "hints are left, or nodes are still recovering, after "
                                + plan.away().plus(plan.patience()).toSeconds() + " s",
                        "allow more time with --patience");
            }
        } while (goOn.test(metrics));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
