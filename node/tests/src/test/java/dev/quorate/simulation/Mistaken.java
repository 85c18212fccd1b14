package dev.quorate.simulation;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Subject;

/** Runs a plan with one planted mistake. */
final class Mistaken {
    private Mistaken() {}

    static RunReport run(Plan plan, String mistake) {
        return Planted.with(mistake, () -> Simulation.run(plan, new Subject()));
    }

    static RunReport run(Plan plan, Enum<?> mistake) {
        return run(plan, mistake.name());
    }
}
