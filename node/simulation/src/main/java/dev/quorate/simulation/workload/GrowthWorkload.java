package dev.quorate.simulation.workload;

import dev.quorate.simulation.world.Fault;
import java.util.List;

/**
 * An operator raises the replicas of the first cluster to the N of its setup. Phases last only moments, so each step waits for a milestone, and then
 * disturbs the growth.
 *
 * @param beginNanos when the operator begins
 */
public record GrowthWorkload(long beginNanos, List<Disturbance> steps) implements Workload<GrowthWorkload.Disturbance> {
    /** Reached when the first node has such a ring. */
    public enum Milestone {
        STAGED,
        COPYING,
        /** All moves have finished, and reads have not switched yet. */
        COPIED,
        SWITCHING,
        FINISHED
    }

    /** What happens at a step. */
    public enum Intervention {
        FAULT,
        /** The operator cancels the growth, and later begins it again. */
        CANCEL,
        /** The fault strikes, and the operator replaces its machine, which may only be cut off. */
        REPLACE
    }

    /** @param fault its time counts from the milestone */
    public record Disturbance(Milestone after, Intervention what, Fault fault) {}

    @Override
    public GrowthWorkload withSteps(List<Disturbance> fewer) {
        return new GrowthWorkload(beginNanos, fewer);
    }

    @Override
    public Clients start(Stage stage) {
        GrowthOperator operator = new GrowthOperator(stage, steps);
        stage.fleet().first().ring().onChange(operator::follow);
        stage.calls().later(beginNanos, operator::keepTrying);
        return operator;
    }
}
