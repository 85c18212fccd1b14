package dev.quorate.simulation;

import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.Shrinker;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.Subject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the plans of one generator: many seeds, or one seed in detail. Exit code 1 means that an invariant failed. */
abstract class SweepCommand implements Callable<Integer> {
    private static final int VIOLATION = 1;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of seeds (default ${DEFAULT-VALUE}).")
    private int seeds;

    @Option(
            names = "--from",
            paramLabel = "SEED",
            defaultValue = "1",
            description = "The first seed (default ${DEFAULT-VALUE}).")
    private long from;

    @Option(names = "--threads", paramLabel = "N", description = "Seeds at a time (default: the number of processors).")
    private @Nullable Integer threads;

    @Option(names = "--seed", paramLabel = "SEED", description = "Run only this seed and print details.")
    private @Nullable Long seed;

    @Option(names = "--trace", description = "With --seed: print its plan and the hash of its events.")
    private boolean trace;

    @Option(
            names = "--shrink",
            description = "Reduce the plan of the first failing seed as far as possible, and print it.")
    private boolean shrink;

    @Option(
            names = "--loops",
            paramLabel = "N",
            description =
                    "Give each process 1 to N event loops, at most 4 (default: several for even seeds, 1 for odd ones).")
    private @Nullable Integer loops;

    @Spec
    private CommandSpec spec;

    private final String command;
    private final List<String> counterPrefixes;

    /**
     * @param command the words after {@code kvctl}
     * @param counterPrefixes the table shows the counters whose names begin like this
     */
    SweepCommand(String command, List<String> counterPrefixes) {
        this.command = command;
        this.counterPrefixes = counterPrefixes;
    }

    /** The plan of a seed without {@code --loops}. */
    abstract Plan plan(long number);

    abstract Plan plan(long number, int mostLoops);

    /** Further options that are needed to get this plan from its seed, each after a space. */
    String optionsFor(Plan plan) {
        return "";
    }

    /** The command that runs this plan again. */
    final String replay(Plan plan) {
        return "./kvctl " + command + optionsFor(plan) + " --seed " + plan.seed() + " --loops "
                + plan.first().mostLoops() + " --trace --shrink   # "
                + plan.first().setup();
    }

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (loops != null && (loops < 1 || loops > SimLoops.MAX)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--loops must be 1 to " + SimLoops.MAX + ", not " + loops);
        }
        Long only = seed;
        if (only != null) {
            return print(out, run(only));
        }
        if (seeds < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--seeds " + seeds + " is not positive");
        }
        long start = System.nanoTime();
        Sweep sweep = sweep();
        out.print(sweep.table((System.nanoTime() - start) / 1e9, counterPrefixes));
        if (shrink && !sweep.failures().isEmpty()) {
            printSmallest(out, sweep.failures().get(0));
        }
        out.flush();
        return sweep.failedSeeds() == 0 ? 0 : VIOLATION;
    }

    private RunReport run(long number) {
        return Simulation.run(loops == null ? plan(number) : plan(number, loops), new Subject());
    }

    /** Prints a failure at once, so that an interrupted sweep has shown it. */
    private void printFailure(RunReport failure) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                "seed " + failure.plan().seed() + ": " + failure.violations().get(0));
        out.println("  replay: " + replay(failure.plan()));
        out.flush();
    }

    private int print(PrintWriter out, RunReport report) {
        Sweep sweep = new Sweep();
        sweep.add(report);
        out.print(sweep.table(1, counterPrefixes));
        if (trace) {
            out.print(report.plan().describe());
            out.println("trace " + Long.toHexString(report.trace()) + " over " + report.events() + " events");
        }
        report.violations().forEach(out::println);
        if (report.failed()) {
            out.println("replay: " + replay(report.plan()));
            if (shrink) {
                printSmallest(out, report);
            }
        }
        out.flush();
        return report.failed() ? VIOLATION : 0;
    }

    private static void printSmallest(PrintWriter out, RunReport failure) {
        String invariant = failure.violations().get(0).invariant();
        Plan smallest = new Shrinker(plan -> Simulation.run(plan, new Subject()).violations().stream()
                        .anyMatch(violation -> violation.invariant().equals(invariant)))
                .shrink(failure.plan());
        out.println("the smallest plan found that violates " + invariant + ":");
        out.print(smallest.describe());
        Simulation.run(smallest, new Subject()).violations().forEach(out::println);
    }

    private Sweep sweep() throws InterruptedException {
        Integer chosen = threads;
        int parallel =
                Math.max(1, chosen != null ? chosen : Runtime.getRuntime().availableProcessors());
        ExecutorService workers = Executors.newFixedThreadPool(parallel);
        Progress progress = new Progress();
        try {
            AtomicLong next = new AtomicLong(from);
            long endExclusive = from + seeds;
            Sweep sweep = new Sweep();
            List<Future<?>> shares = new ArrayList<>();
            for (int worker = 0; worker < parallel; worker++) {
                shares.add(workers.submit(() -> {
                    for (long mine = next.getAndIncrement(); mine < endExclusive; mine = next.getAndIncrement()) {
                        RunReport report = run(mine);
                        synchronized (sweep) {
                            sweep.add(report);
                            if (report.failed()) {
                                progress.end();
                                printFailure(report);
                            }
                            progress.show(sweep);
                        }
                    }
                }));
            }
            for (Future<?> share : shares) {
                share.get();
            }
            return sweep;
        } catch (ExecutionException defect) {
            throw new IllegalStateException("the simulation itself failed", defect.getCause());
        } finally {
            workers.shutdownNow();
            progress.end();
        }
    }

    /** Prints the progress on standard error now and then. */
    private final class Progress {
        private static final long EVERY_NANOS = 1_000_000_000L;

        private long lastShown = System.nanoTime();
        private boolean shown;

        void show(Sweep sweep) {
            long now = System.nanoTime();
            if (now - lastShown >= EVERY_NANOS) {
                lastShown = now;
                shown = true;
                spec.commandLine()
                        .getErr()
                        .print("\r" + sweep.seeds() + " of " + seeds + " seeds, " + sweep.failedSeeds() + " failed ");
                spec.commandLine().getErr().flush();
            }
        }

        void end() {
            if (shown) {
                shown = false;
                spec.commandLine().getErr().println();
                spec.commandLine().getErr().flush();
            }
        }
    }
}
