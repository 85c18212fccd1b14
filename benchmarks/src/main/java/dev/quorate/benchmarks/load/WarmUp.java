package dev.quorate.benchmarks.load;

import java.util.List;

/**
 * Decides when the JVMs of a cluster are warm. A level throughput alone does not show that: on few cores it stays level for long, while the compilers
 * work through their queues and take their share of the processors.
 */
public final class WarmUp {
    /** The part of the nodes' processor time below which compilers no longer distort it. */
    public static final double MAX_COMPILER_SHARE = 0.03;

    private static final double MAX_RISE = 1.03;

    private WarmUp() {}

    /**
     * Some seconds of the same loads.
     *
     * @param throughputs of each load, in the same order in each step
     * @param compilerShare of the nodes' processor time
     */
    public record Step(List<Double> throughputs, double compilerShare) {}

    /** Whether the compilers were quiet in the later step, and its throughputs were on average hardly higher than in the earlier one. */
    public static boolean isOver(Step earlier, Step later) {
        return later.compilerShare < MAX_COMPILER_SHARE
                && later.throughputs.stream().allMatch(throughput -> throughput > 0)
                && Ratio.byTurns(later.throughputs, earlier.throughputs, Double::doubleValue)
                                .mean()
                        < MAX_RISE;
    }
}
