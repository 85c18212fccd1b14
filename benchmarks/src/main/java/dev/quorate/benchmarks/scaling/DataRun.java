package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.scaling.DataPlan.Phase;
import dev.quorate.benchmarks.scaling.DataPlan.Step;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import java.io.IOException;

/** Orders the steps of {@code bench join --only data}. The join is last, because the other steps need three nodes that each have all keys. */
final class DataRun {
    private final DataPlan plan;
    private final RunningCluster cluster;
    private final JoinTrial trial;
    private final RestoreStep.Restorer restorer;
    private final DataReport report;
    private final WrittenKeys keys;

    DataRun(DataPlan plan, RunningCluster cluster, JoinTrial trial, RestoreStep.Restorer restorer, DataReport report) {
        this.plan = plan;
        this.cluster = cluster;
        this.trial = trial;
        this.restorer = restorer;
        this.report = report;
        this.keys = new WrittenKeys(cluster, plan, report::say);
    }

    /** One step, which begins on settled nodes. */
    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    void run() throws IOException, InterruptedException {
        try (WatchedNodes nodes = new WatchedNodes(cluster, trial);
                QuarterLoad load = new QuarterLoad(nodes, plan, report)) {
            SnapshotSteps snapshots = new SnapshotSteps(plan, nodes, keys, report);
            CatchUpSteps catchUp = new CatchUpSteps(plan, nodes, keys, report);
            JoinSteps join = new JoinSteps(plan, nodes, trial, keys, report);
            fill(nodes, snapshots);
            step(nodes, plan.atRest(Step.refill), "refilling", catchUp::refill);
            step(nodes, plan.atRest(Step.repair), "repairing", catchUp::repair);
            step(
                    nodes,
                    plan.atRest(Step.restore),
                    "restoring",
                    new RestoreStep(plan, cluster, snapshots, keys, restorer, report)::measure);
            step(nodes, plan.phases().contains(Phase.load), "finding the highest rate", load::findRate);
            step(nodes, plan.underLoad(Step.snapshot), "taking snapshots under load", () -> snapshots.measure(load));
            step(nodes, plan.underLoad(Step.repair), "repairing under load", () -> catchUp.repair(load));
            step(nodes, plan.underLoad(Step.refill), "refilling under load", () -> catchUp.refill(load));
            step(nodes, plan.steps().contains(Step.join), "joining", join::begin);
            if (plan.underLoad(Step.join)) {
                join.goOn(load);
            }
        }
    }

    private void step(WatchedNodes nodes, boolean wanted, String title, Action action)
            throws IOException, InterruptedException {
        if (wanted) {
            nodes.settle();
            report.say(title);
            action.run();
        }
    }

    private void fill(WatchedNodes nodes, SnapshotSteps snapshots) throws IOException, InterruptedException {
        report.say(format("writing %,d keys", plan.keys()));
        if (!plan.atRest(Step.snapshot)) {
            report.add(Row.FILL, writeUpTo(nodes, plan.keys()));
            return;
        }
        writeUpTo(nodes, plan.keys() / 10 - snapshots.keysOfRounds());
        snapshots.measure(Row.SMALL_SNAPSHOT);
        report.add(Row.FILL, writeUpTo(nodes, plan.keys() - snapshots.keysOfRounds()));
        snapshots.measure(Row.SNAPSHOT);
    }

    private StepCost writeUpTo(WatchedNodes nodes, long endExclusive) throws InterruptedException {
        long added = endExclusive - keys.count();
        StepMeter meter = new StepMeter(nodes);
        keys.writeUpTo(endExclusive, cluster.nodes().size());
        return meter.stopClock().cost().withKeys(added);
    }
}
