package dev.quorate.simulation;

import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;

/** Moves a plan to the level before offers, for the mistakes in rules that only that level needs. */
final class BeforeOffers {
    static final int LEVEL = Feature.OFFERS.level() - 1;

    private BeforeOffers() {}

    /** The plan must have no upgrade. */
    static Plan of(Plan plan) {
        return new Plan(
                plan.clusters().stream().map(BeforeOffers::of).toList(),
                plan.links(),
                plan.workloads(),
                plan.grouping());
    }

    static ClusterSpec of(ClusterSpec cluster) {
        Deployment usual = cluster.deployment();
        return cluster.withDeployment(
                new Deployment(usual.datacenters(), LEVEL, 0, usual.localPercent(), usual.lifecycle()));
    }
}
