package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Recording.Interval;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clients beside which the steps run: an open loop of gets and puts at a quarter of the highest rate. They use only the keys of the fill, so neither their
 * writes nor read repair bring a node the later keys that it lacks.
 */
final class QuarterLoad implements AutoCloseable {
    private static final int USERS = 64;
    private static final long POLL_MILLIS = 250;
    private static final String[] COPIED = {"peer_anti_entropy_bytes_total", "peer_transfer_bytes_total"};

    /** Something that clients may notice. */
    interface Event {
        void happen() throws InterruptedException;
    }

    private final WatchedNodes nodes;
    private final DataPlan plan;
    private final DataReport report;
    private final Target target;
    private double rate;
    private long seed;
    private @Nullable OpenLoop running;

    QuarterLoad(WatchedNodes nodes, DataPlan plan, DataReport report) {
        this.nodes = nodes;
        this.plan = plan;
        this.report = report;
        this.target = PipelineTarget.plain(
                nodes.cluster().access(), plan.timeout(), LoadOptions.value(plan.valueSize()), true);
    }

    /** Call once, on three nodes. It also warms them up. */
    void findRate() throws InterruptedException {
        Loads.awaitAnswer(target);
        Measurement highest = Loads.measured(
                closedLoop(),
                ServerProcesses.none(),
                plan.warmUp(),
                plan.duration().dividedBy(2));
        rate = Math.max(1, highest.throughput() / 4);
        report.rate(rate);
    }

    /** For a node that has just started. The highest rate makes it compile its code soonest. */
    void warmUp() throws InterruptedException {
        Load load = closedLoop();
        load.start();
        TimeUnit.NANOSECONDS.sleep(plan.warmUp().toNanos());
        load.stop();
        nodes.awaitMerges();
    }

    private Load closedLoop() {
        return Loads.closed(target, USERS, Mix.half(), KeyDistribution.uniform.over(plan.keys()), ++seed);
    }

    void start() {
        running =
                new OpenLoop(target, Work.random(Mix.half(), KeyDistribution.uniform.over(plan.keys()), ++seed), rate);
        running.start();
    }

    /** Starts the load, and measures it without its first moments. It runs until {@link #stop}. */
    LoadWindow startAndMeasure() throws InterruptedException {
        start();
        TimeUnit.NANOSECONDS.sleep(plan.duration().toNanos() / 5);
        return measureWhile(() -> true, plan.duration());
    }

    LoadWindow measureWhile(BooleanSupplier goesOn, Duration longest) throws InterruptedException {
        return measure(() -> {
            long endNanos = System.nanoTime() + longest.toNanos();
            do {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } while (System.nanoTime() < endNanos && goesOn.getAsBoolean());
        });
    }

    LoadWindow measure(Event event) throws InterruptedException {
        Load load = Objects.requireNonNull(running);
        ServerProcesses processes = nodes.cluster().processes();
        double copiedBytes = nodes.metrics().sum(COPIED);
        long compilerMicros = processes.compilerCpuMicros();
        Measurement.Begun begun = Measurement.begin(load, ServerProcesses.none());
        event.happen();
        Measurement seen = begun.end();
        return new LoadWindow(
                new Interval(seen.service(), seen.response(), seen.failures()),
                seen.seconds(),
                Math.round(nodes.metrics().sum(COPIED) - copiedBytes),
                Math.max(0, processes.compilerCpuMicros() - compilerMicros));
    }

    void stop() throws InterruptedException {
        if (running != null) {
            running.stop();
            running = null;
        }
    }

    @Override
    public void close() throws InterruptedException {
        try {
            stop();
        } finally {
            target.close();
        }
    }
}
