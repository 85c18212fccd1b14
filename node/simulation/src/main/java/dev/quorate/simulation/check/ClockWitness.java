package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.SimClock;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;

/**
 * Watches the time of the nodes in a cluster whose values expire.
 *
 * <ul>
 *   <li>I44: while only a minority of the clocks is wrong, no node that knows the time stores anything by a wrong one
 *   <li>I45: once a majority of the clocks is right again, all nodes have the right time, and no hybrid clock stays far ahead
 * </ul>
 */
final class ClockWitness {
    /** The skew of right clocks, and half the longest round trip by which a node with a wrong one learns the time. */
    private static final long ERROR_MILLIS = Deployment.SKEW_MILLIS + 250 + 2;

    private final SimWorld world;
    private final SimCluster cluster;
    private final Findings findings;
    private final boolean keepsTime;

    ClockWitness(SimWorld world, SimCluster cluster, Findings findings) {
        this.world = world;
        this.cluster = cluster;
        this.findings = findings;
        this.keepsTime = cluster.deployment().expires() && cluster.keepsTime();
    }

    void committing(SimProcess process) {
        if (keepsTime) {
            ClusterClock clock = process.shard().replica().node().time();
            // A machine that has stood still is behind by as much until it hears from a peer. I20 judges what it
            // acknowledges.
            long excusedMillis =
                    clock.leaps() == 0 ? cluster.machine(process.machine()).stoodStillMillis() : 0;
            if (clock.isKnown()) {
                checkTime("I44", process, clock, excusedMillis);
            }
        }
    }

    /** Call at the end of a run in which the cluster was healed. */
    void finish() {
        if (!cluster.deployment().expires()) {
            return;
        }
        for (SimProcess process : cluster.serving()) {
            for (Shard shard : process.core().shards()) {
                if (shard.replica().node().time().isKnown()) {
                    checkTime("I45", process, shard.replica().node().time(), 0);
                }
                if (shard.replica().clockMark().isFarAhead()) {
                    findings.violated("I45", "", "the hybrid clock of " + process.name() + " is still far ahead");
                }
            }
        }
    }

    private void checkTime(String invariant, SimProcess process, ClusterClock clock, long excusedLagMillis) {
        long errorMillis = clock.wallMillis() - SimClock.trueMillis(world);
        if (errorMillis > ERROR_MILLIS || errorMillis < -ERROR_MILLIS - excusedLagMillis) {
            findings.violated(invariant, "", "the time of " + process.name() + " is off by " + errorMillis + " ms");
        }
    }
}
