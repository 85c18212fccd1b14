package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import dev.quorate.cli.local.ClusterFile;
import java.io.IOException;
import java.util.List;

/** Measures how the last of three nodes gets keys from the others: all of them after the loss of its disk, or the 1 % that it has missed. */
final class CatchUpSteps {
    private static final String NODE = "n3";

    private final DataPlan plan;
    private final WatchedNodes nodes;
    private final RunningCluster cluster;
    private final WrittenKeys keys;
    private final DataReport report;

    CatchUpSteps(DataPlan plan, WatchedNodes nodes, WrittenKeys keys, DataReport report) {
        this.plan = plan;
        this.nodes = nodes;
        this.cluster = nodes.cluster();
        this.keys = keys;
        this.report = report;
    }

    /** From the moment at which the empty node listens until it answers all reads. */
    void refill() throws IOException, InterruptedException {
        cluster.cluster().wipe(node());
        NodeMetrics ofOthers = nodes.metrics();
        nodes.launch(NODE);
        StepMeter meter = new StepMeter(nodes, ofOthers);
        nodes.awaitRecovery();
        StepCost cost = meter.stopClock().cost();
        report.add(Row.REFILL, cost);
        report.expectExactly("keys that the refill stored", cost.keys(), keys.count());
        expectOnAllOwners("refill", keys.sample(0));
    }

    /** A refill begins with its process, and cannot wait for a warm-up. So its first seconds are a figure of their own. */
    void refill(QuarterLoad load) throws IOException, InterruptedException {
        LoadWindow before = load.startAndMeasure();
        // Without clients, the node's absence leaves no hints.
        load.stop();
        cluster.cluster().wipe(node());
        nodes.launch(NODE);
        load.start();
        LoadWindow during = load.measureWhile(nodes::recovers, plan.warmUp());
        if (nodes.recovers()) {
            report.addCold("refill", before, during);
            during = load.measureWhile(nodes::recovers, plan.duration());
        } else {
            report.say("the refill has ended within the warm-up, so its p99 is that of a cold process");
        }
        load.stop();
        report.add("refill", before, during);
        nodes.awaitRecovery();
        expectOnAllOwners("refill under load", keys.sample(0));
    }

    /** From {@code repair start}, which does not wait for hints, until all nodes have compared with each other. */
    void repair() throws IOException, InterruptedException {
        List<Long> missed = missKeys();
        expectMissing("repair", missed);
        StepMeter meter = new StepMeter(nodes);
        cluster.administer("repair", "start");
        nodes.awaitRepair();
        StepCost cost = meter.stopClock().cost();
        report.add(Row.REPAIR, cost);
        report.expectExactly("keys that the repair stored", cost.keys(), missedKeys());
        expectOnAllOwners("repair", missed);
    }

    void repair(QuarterLoad load) throws IOException, InterruptedException {
        List<Long> missed = missKeys();
        load.warmUp();
        expectMissing("repair under load", missed);
        LoadWindow before = load.startAndMeasure();
        cluster.administer("repair", "start");
        LoadWindow during = load.measureWhile(nodes::repairsOnRequest, plan.duration());
        load.stop();
        report.add("repair", before, during);
        report.expectAtLeast("bytes that the repair sent under load", during.copiedBytes(), 1);
        nodes.awaitRepair();
        expectOnAllOwners("repair under load", missed);
    }

    /** Writes new keys while the node is stopped, starts it, and deletes its hints. Returns a sample of these keys. */
    private List<Long> missKeys() throws IOException, InterruptedException {
        long first = keys.count();
        cluster.cluster().stop(List.of(node()));
        keys.writeUpTo(first + missedKeys(), 2);
        cluster.startAgain();
        cluster.administer("hints", "purge", NODE, "--yes");
        nodes.awaitMerges();
        return keys.sample(first);
    }

    private long missedKeys() {
        return plan.keys() / 100;
    }

    private void expectMissing(String step, List<Long> sample) {
        report.expectExactly("sampled keys that were missing before the " + step, keys.lacking(sample), sample.size());
    }

    private void expectOnAllOwners(String step, List<Long> sample) {
        report.expectExactly("sampled keys that are missing after the " + step, keys.lacking(sample), 0);
    }

    private ClusterFile.Node node() {
        return cluster.cluster().file().node(NODE).orElseThrow();
    }
}
