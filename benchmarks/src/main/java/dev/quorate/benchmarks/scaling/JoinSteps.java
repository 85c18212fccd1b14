package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.scaling.DataPlan.Step;
import dev.quorate.benchmarks.scaling.DataReport.Row;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import java.io.IOException;

/**
 * Measures one join of a fourth node. If it is measured both at rest and under load, it pauses after three quarters of its slots, and the others move beside
 * the clients. That spares a second join, and the new node is warm before its latencies count.
 */
final class JoinSteps {
    /** Slots differ in their number of keys. */
    private static final double LEAST_OF_EXPECTED = 0.8;

    private static final String[] UNFINISHED = {"transfers_flipping", "transfer_leftover_slots"};

    private final DataPlan plan;
    private final WatchedNodes nodes;
    private final JoinTrial trial;
    private final WrittenKeys keys;
    private final DataReport report;

    JoinSteps(DataPlan plan, WatchedNodes nodes, JoinTrial trial, WrittenKeys keys, DataReport report) {
        this.plan = plan;
        this.nodes = nodes;
        this.trial = trial;
        this.keys = keys;
        this.report = report;
    }

    /** The time ends when the slots have moved. The processor time also has the deletion of the old copies. */
    void begin() throws IOException, InterruptedException {
        trial.start(1);
        StepMeter meter = new StepMeter(nodes);
        GetPlanResponse committed = trial.commit();
        int moves = committed.getMovesCount();
        int kept = !plan.underLoad(Step.join) ? 0 : plan.atRest(Step.join) ? moves / 4 : moves * 7 / 8;
        trial.await("slots still move", () -> trial.movesLeft() <= kept);
        if (kept > 0) {
            trial.pause();
        }
        meter.stopClock();
        trial.await("old copies are left", () -> nodes.metrics().sum(UNFINISHED) == 0);
        StepCost cost = meter.cost();
        int moved = moves - trial.movesLeft();
        report.say(format("%d of %d slots have moved at rest", moved, moves));
        if (plan.atRest(Step.join)) {
            report.add(Row.JOIN, cost);
        }
        // Each of the first nodes owned all slots.
        long least = (long) (LEAST_OF_EXPECTED
                * keys.count()
                * moved
                / committed.getNodes(0).getSlotsBefore());
        report.expect("keys that the join stored", cost.keys(), least, keys.count());
        report.expect("keys that the join purged", meter.growthOf("transfer_records_purged_total"), least, cost.keys());
        report.expectExactly("sampled keys that are missing after the join", keys.lacking(keys.sample(0)), 0);
    }

    /** Call after {@link #begin}. It leaves the join unfinished. */
    void goOn(QuarterLoad load) throws InterruptedException {
        load.warmUp();
        LoadWindow before = load.startAndMeasure();
        int movesBefore = trial.movesLeft();
        trial.resume();
        LoadWindow during = load.measureWhile(() -> trial.movesLeft() > 0, plan.duration());
        load.stop();
        report.add("join", before, during);
        report.say(format("%d slots have moved under load", movesBefore - trial.movesLeft()));
        report.expectAtLeast("slots that were left to move under load", movesBefore, 1);
        report.expectAtLeast("bytes that the join sent under load", during.copiedBytes(), 1);
    }
}
