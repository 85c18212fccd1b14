package dev.quorate.simulation.check;

import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;

/** The violations that were found, with their times. */
public final class Findings {
    private final SimWorld world;
    private final List<Violation> violations;
    private final String place;

    public Findings(SimWorld world) {
        this(world, new ArrayList<>(), "");
    }

    private Findings(SimWorld world, List<Violation> violations, String place) {
        this.world = world;
        this.violations = violations;
        this.place = place;
    }

    /** Returns a view that adds to the same list, and names the cluster in each text. */
    Findings in(SimCluster cluster) {
        return new Findings(world, violations, cluster + ": ");
    }

    /** The prefix that tells this cluster from the others; empty if there is only one. */
    String place() {
        return place;
    }

    public List<Violation> violations() {
        return violations;
    }

    /** @param key "" if it concerns no single key */
    public void violated(String invariant, String key, String text) {
        violations.add(new Violation(invariant, key, place + text + " at " + world.now() / 1_000 + "us"));
    }
}
