package dev.quorate.benchmarks.load;

import static dev.quorate.cli.terminal.CommandFailure.require;

import dev.quorate.benchmarks.load.ColdStart.Second;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends a fixed rate to fresh clusters from their first answer on. Only one runs at a time, since the compilers of an idle one would take the cores. */
public record ColdStartTrial(Duration duration, double rate, int starts, Consumer<String> progress) {
    /** For the help of the commands. */
    public static final String METHOD =
            "With --cold-start, one empty cluster runs at a time, and gets --rate from its first answer on: half reads, 100 B, 10,000 keys."
                    + " It then gets the maximum and the rate again, each for a quarter of that time. Its warm median is the lowest of any five"
                    + " consecutive seconds at the rate. It is warm from the time at which the median of each second stays within twice that;"
                    + " up to two slow seconds in five are ignored. Before, the client warms up on a cluster that is not measured.";

    public static final int VALUE_SIZE = 100;

    /** Writing keys beforehand would warm the nodes up. With so few, most gets soon find a value. */
    private static final KeyDistribution.Chooser KEYS = KeyDistribution.uniform.over(10_000);

    private static final int BURST_USERS = 64;
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final Duration LONGEST_REHEARSAL = Duration.ofSeconds(15);

    /** Starts empty nodes and a client, lends them to the visit, and removes them. */
    @FunctionalInterface
    public interface Starter {
        void start(Visit visit) throws IOException, InterruptedException;
    }

    /** Uses running nodes. */
    @FunctionalInterface
    public interface Visit {
        void accept(Target client, ServerProcesses nodes) throws InterruptedException;
    }

    /** A build or a store. */
    public record Side(String name, Starter starter) {}

    public ColdStartTrial {
        require(
                duration.toSeconds() >= ColdStart.WINDOW_SECONDS && duration.compareTo(LONGEST) <= 0,
                "--cold-start must be 5s to 10m");
        LoadOptions.checkComparedRate(rate);
        require(starts >= 1, "--starts must be at least 1");
    }

    /** Call it for each kind of client. Otherwise, the first cluster would be blamed for the time in which the client's own code is compiled. */
    public void warmUpClient(Side side) throws IOException, InterruptedException {
        progress.accept("warming up the client on " + side.name);
        Duration quarter = duration.dividedBy(4);
        side.starter.start((client, nodes) -> {
            Loads.awaitAnswer(client);
            burst(client, nodes, quarter.compareTo(LONGEST_REHEARSAL) < 0 ? quarter : LONGEST_REHEARSAL);
            atRate(client, nodes, Math.min(quarter.toSeconds(), ColdStart.WINDOW_SECONDS));
        });
    }

    /** @param sides the ratios are those of the first to each other one */
    public ColdStartResult run(List<Side> sides) throws IOException, InterruptedException {
        List<ColdStartResult.Starts> all = sides.stream()
                .map(side -> new ColdStartResult.Starts(side.name, new ArrayList<>()))
                .toList();
        try {
            new Turns(0, starts, progress)
                    .take(
                            sides,
                            this::measure,
                            (side, start) -> all.get(sides.indexOf(side)).each().add(start));
        } catch (UncheckedIOException wrapped) {
            throw wrapped.getCause();
        }
        return new ColdStartResult(rate, all);
    }

    private ColdStart measure(Side side, int round) throws InterruptedException {
        progress.accept("starting " + side.name);
        List<ColdStart> result = new ArrayList<>();
        long beganNanos = System.nanoTime();
        try {
            side.starter.start((client, nodes) -> {
                Loads.awaitAnswer(client);
                double startSeconds = (System.nanoTime() - beganNanos) / 1e9;
                List<Second> first = atRate(client, nodes, duration.toSeconds());
                progress.accept("measuring the warm median");
                burst(client, nodes, duration.dividedBy(4));
                result.add(ColdStart.of(startSeconds, first, atRate(client, nodes, duration.toSeconds() / 4)));
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return result.get(0);
    }

    private static void burst(Target client, ServerProcesses nodes, Duration length) throws InterruptedException {
        Load load = Loads.closed(new Unfilled(client), BURST_USERS, Mix.half(), KEYS, 1);
        Loads.measured(load, nodes, Duration.ZERO, length);
    }

    private List<Second> atRate(Target client, ServerProcesses nodes, long seconds) throws InterruptedException {
        Load load = new OpenLoop(new Unfilled(client), Work.random(Mix.half(), KEYS, 1), rate);
        List<Second> taken = new ArrayList<>();
        LongSupplier cpuMicros = Slices.growthOf(nodes::cpuMicros);
        LongSupplier compilerMicros = Slices.growthOf(nodes::compilerCpuMicros);
        Slices slices = Slices.seconds(load, WhenLate.CATCH_UP);
        load.start();
        while (taken.size() < seconds) {
            Recording.Interval interval = slices.next().load();
            taken.add(new Second(
                    interval.response(),
                    interval.failures(),
                    cpuMicros.getAsLong(),
                    Math.max(0, compilerMicros.getAsLong())));
        }
        load.stop();
        return taken;
    }

    /** In a store that began empty, a missing key is an answer like any other. Does not close its target. */
    private record Unfilled(Target target) implements Target {
        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            target.start(
                    operation,
                    key,
                    (@Nullable String failure) -> completion.completed("MISSING".equals(failure) ? null : failure));
        }

        @Override
        public void close() {}
    }
}
