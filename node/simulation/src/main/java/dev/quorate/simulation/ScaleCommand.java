package dev.quorate.simulation;

import dev.quorate.core.peer.WireSizes;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.simulation.world.ClusterSize;
import dev.quorate.simulation.world.LargeCluster;
import dev.quorate.simulation.world.Traffic;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kvctl sim scale}: prints the figures of a {@link ScaleSimulation}. */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Simulate a large cluster of whole nodes: its traffic at rest, a failure, and joins.",
            "Exits with 1 if a living node was declared DOWN, if not all nodes knew the failure within 15 s,",
            "or if a write failed during a join. Large sizes need more heap, as with KVCTL_OPTS=-Xmx4g."
        })
public final class ScaleCommand implements Callable<Integer> {
    private static final int BROKEN = 1;
    private static final int MIN_NODES = 3;
    private static final int MAX_NODES = 1000;
    private static final int MIN_SLOTS = 64;
    private static final int MAX_SLOTS = 1 << SlotTable.MAX_LOG2_SLOTS;
    private static final int KINDS_SHOWN = 5;

    /** Those of a machine with eight cores. */
    private static final int LOOPS = 7;

    private static final long GIB = 1L << 30;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "30",
            description = "Nodes at the beginning, in three zones (default ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--slots",
            paramLabel = "N",
            description = "Slots of the ring, a power of two (default: at least 1024, and 64 for each node).")
    private @Nullable Integer slots;

    @Option(
            names = "--joining",
            paramLabel = "N",
            description = "Nodes that join together after a single one has joined (default: a fifth of --nodes).")
    private @Nullable Integer joining;

    @Option(names = "--seed", paramLabel = "SEED", defaultValue = "1", description = "The same seed is the same run.")
    private long seed;

    @Spec
    private CommandSpec spec;

    private final @Nullable WireSizes givenSizes;
    private final long heapBytes;

    public ScaleCommand() {
        this(null, Runtime.getRuntime().maxMemory());
    }

    /** @param sizes null for those of the server */
    ScaleCommand(@Nullable WireSizes sizes, long heapBytes) {
        this.givenSizes = sizes;
        this.heapBytes = heapBytes;
    }

    @Override
    public Integer call() {
        ClusterSize size = checkedSize();
        long neededBytes = heapNeeded(size);
        if (heapBytes < neededBytes) {
            throw invalid(tooLittleHeap(size, neededBytes));
        }
        Optional<WireSizes> sizes = Optional.ofNullable(givenSizes)
                .or(() -> ServiceLoader.load(WireSizes.class).findFirst());
        if (sizes.isEmpty()) {
            return fail("the sizes of messages need the jar of the server on the class path; run this through kvctl");
        }

        try {
            return report(size, new ScaleSimulation(seed, size, sizes.get())) ? 0 : BROKEN;
        } catch (LargeCluster.TimeLimitException stalled) {
            return fail("the simulation " + stalled.getMessage());
        } catch (OutOfMemoryError full) {
            // Nothing refers to the cluster any more, so there is memory for a message.
            return fail(tooLittleHeap(size, 2 * heapBytes));
        }
    }

    private ClusterSize checkedSize() {
        if (nodes < MIN_NODES || nodes > MAX_NODES) {
            throw invalid("--nodes must be " + MIN_NODES + " to " + MAX_NODES + ", not " + nodes);
        }
        int together = joining == null ? nodes / 5 : joining;
        if (together < 0 || together > nodes) {
            throw invalid("--joining must be 0 to " + nodes + ", not " + together);
        }
        int chosen = slots == null ? ClusterSize.defaultSlots(nodes) : slots;
        int min = Math.max(MIN_SLOTS, Integer.highestOneBit(nodes + together) * 2);
        if (chosen < min || chosen > MAX_SLOTS || Integer.bitCount(chosen) != 1) {
            throw invalid("--slots must be a power of two from " + min + " to " + MAX_SLOTS + ", not " + chosen);
        }
        return new ClusterSize(nodes, 1 + together, chosen);
    }

    /** An estimate from measured runs. Each node has its own hash trees, and its own copies of the ring. */
    private static long heapNeeded(ClusterSize size) {
        return (size.founders() + size.spares()) * ((2L << 20) + 1024L * size.slots());
    }

    private String tooLittleHeap(ClusterSize size, long neededBytes) {
        // The JVM keeps a part of -Xmx for its collector.
        long gibibytes = (neededBytes + neededBytes / 8 + GIB - 1) / GIB;
        return String.format(
                Locale.ROOT,
                "a heap of %d MiB is too small for %d nodes and %d slots; run the command with KVCTL_OPTS=-Xmx%dg",
                heapBytes >> 20,
                size.founders() + size.spares(),
                size.slots(),
                gibibytes);
    }

    private ParameterException invalid(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private int fail(String message) {
        spec.commandLine().getErr().println("kvctl: " + message);
        spec.commandLine().getErr().flush();
        return BROKEN;
    }

    /** Prints each figure as soon as it is known, and returns whether the cluster kept its promises. */
    private boolean report(ClusterSize size, ScaleSimulation simulation) {
        print("%d nodes and %d slots, simulated with seed %d", size.founders(), size.slots(), seed);
        print("At rest, the ring has %d bytes.", simulation.ringBytes());
        print(simulation.rest());

        ScaleSimulation.Detection detection = simulation.failOneNode();
        print(
                "All nodes know of a failure after %.1f s, and of the return after %.1f s.",
                seconds(detection.ofFailure()), seconds(detection.ofReturn()));

        long failedWrites = reportJoin(simulation, 1);
        if (size.spares() > 1) {
            failedWrites += reportJoin(simulation, size.spares() - 1);
        }

        IntSummaryStatistics owned = simulation.slotsOfNodes();
        print(
                "Nodes then own %d to %d slots. With %d event loops each, the busiest loop would have %.2f times the mean.",
                owned.getMin(), owned.getMax(), LOOPS, simulation.busiestLoop(LOOPS));
        print("A living node was declared DOWN %d times.", simulation.wrongVerdicts());
        return simulation.wrongVerdicts() == 0
                && failedWrites == 0
                && seconds(detection.ofFailure()) <= GossipCommand.ALL_KNOW_SECONDS;
    }

    private long reportJoin(ScaleSimulation simulation, int count) {
        ScaleSimulation.Join join = simulation.join(count);
        print(
                "A join of %d takes %.0f s, %d moves and %d changes of the ring, which has up to %d bytes. %d of %d writes fail.",
                count,
                seconds(join.time()),
                join.moves(),
                join.ringChanges(),
                join.maxRingBytes(),
                join.failedWrites(),
                join.writes());
        print(join.traffic());
        return join.failedWrites();
    }

    private void print(Traffic traffic) {
        print("  %-24s %10s %10s", "sent by each node", "messages/s", "bytes/s");
        traffic.rates().stream().limit(KINDS_SHOWN).forEach(this::print);
        print(traffic.total());
    }

    private void print(Traffic.Rate rate) {
        print("  %-24s %10.1f %10.0f", rate.kind(), rate.messages(), rate.bytes());
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is in a library that this module does not have.
    private void print(String format, Object... values) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(String.format(Locale.ROOT, format, values));
        out.flush();
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1000.0;
    }
}
