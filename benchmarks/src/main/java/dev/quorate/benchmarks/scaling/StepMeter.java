package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.load.ServerProcesses;

/** Measures one step at rest. It counts only the nodes, so the work of this process is no part of any figure. */
final class StepMeter {
    /** Records that changed a replica. A record that arrives twice counts once. */
    private static final String STORED = "replica_merges_total";

    private static final String[] TRAFFIC = {
        "peer_anti_entropy_bytes_total",
        "peer_transfer_bytes_total",
        "peer_topology_bytes_total",
        "peer_hint_bytes_total",
        "peer_operation_bytes_total"
    };

    private final WatchedNodes nodes;
    private final NodeMetrics before;
    private final ServerProcesses processes;
    private final long cpuMicros;
    private final long compilerMicros;
    private final long beganNanos;
    private double seconds;

    StepMeter(WatchedNodes nodes) {
        this(nodes, nodes.metrics());
    }

    /** @param before may be from before the start of a node, whose counters then count from zero while its start does not count as time */
    StepMeter(WatchedNodes nodes, NodeMetrics before) {
        this.nodes = nodes;
        this.before = before;
        this.processes = nodes.cluster().processes();
        this.compilerMicros = processes.compilerCpuMicros();
        this.cpuMicros = processes.cpuMicros();
        this.beganNanos = System.nanoTime();
    }

    /** The step is done, as its user sees it. */
    StepMeter stopClock() {
        seconds = (System.nanoTime() - beganNanos) / 1e9;
        return this;
    }

    /** Waits for the flushes and merges that the step has caused. The keys are those that replicas have stored. */
    StepCost cost() throws InterruptedException {
        nodes.awaitMerges();
        long usedMicros = processes.cpuMicros() - cpuMicros;
        long compiledMicros = Math.max(0, processes.compilerCpuMicros() - compilerMicros);
        return new StepCost(growthOf(STORED), seconds, usedMicros, compiledMicros, growthOf(TRAFFIC));
    }

    long growthOf(String... counters) {
        return Math.round(nodes.metrics().sum(counters) - before.sum(counters));
    }
}
