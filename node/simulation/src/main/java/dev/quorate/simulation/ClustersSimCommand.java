package dev.quorate.simulation;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs seeds of a simulation of whole clusters, and prints what they met. Exit code 1 means that an invariant failed. */
abstract class ClustersSimCommand implements Callable<Integer> {
    @Mixin
    private SimCommand.SeedRange seeds;

    @Spec
    private CommandSpec spec;

    private final Map<String, Long> totals = new LinkedHashMap<>();

    static String replay(String command, long seed) {
        return "./kvctl sim " + command + " --seeds 1 --from " + seed;
    }

    abstract LinkSimulation.LinkReport run(long seed);

    /** Whether the total of that counter is printed. */
    abstract boolean shows(String counter);

    @Override
    public Integer call() {
        seeds.check(spec.commandLine());
        PrintWriter out = spec.commandLine().getOut();
        LongStream.range(seeds.first(), seeds.endExclusive()).parallel().forEach(seed -> add(out, run(seed)));
        totals.forEach((name, total) -> out.printf(Locale.ROOT, "%-40s %,d%n", name, total));
        out.flush();
        return totals.getOrDefault("violations", 0L) == 0 ? 0 : 1;
    }

    private synchronized void add(PrintWriter out, LinkSimulation.LinkReport report) {
        count("seeds", 1);
        count("  with three clusters", report.clusters() == 3 ? 1 : 0);
        count("violations", report.violations().size());
        count("writes of clients", report.writes());
        report.counters().forEach((name, total) -> {
            if (shows(name) || name.equals("transfers_handed_over_total")) {
                count(name, total);
            }
        });
        if (!report.violations().isEmpty()) {
            out.println("seed " + report.seed() + ": " + report.violations().get(0));
            out.println("  replay: " + replay(spec.name(), report.seed()));
            out.flush();
        }
    }

    private void count(String name, long more) {
        totals.merge(name, more, Long::sum);
    }

    /** {@code kvctl sim links}. */
    @Command(
            name = "links",
            mixinStandardHelpOptions = true,
            description =
                    "Run two or three linked clusters with faults, and check that they become equal and lose nothing.")
    static final class OfLinks extends ClustersSimCommand {
        @Override
        LinkSimulation.LinkReport run(long seed) {
            return new LinkSimulation(seed, new Subject()).run();
        }

        @Override
        boolean shows(String counter) {
            return counter.startsWith("link_") || counter.startsWith("sim_") || counter.startsWith("tombstones_");
        }
    }

    /** {@code kvctl sim lifecycle}. */
    @Command(
            name = "lifecycle",
            mixinStandardHelpOptions = true,
            description =
                    "Run clusters with faults, and check collection, expiry, conditional writes, scans and changes of buckets.")
    static final class OfLifecycle extends ClustersSimCommand {
        @Override
        LinkSimulation.LinkReport run(long seed) {
            return new LifecycleSimulation(seed, new Subject()).run();
        }

        @Override
        boolean shows(String counter) {
            return counter.startsWith("sim_")
                    || counter.startsWith("tombstones_")
                    || counter.equals("objects_refused_old_total");
        }
    }
}
