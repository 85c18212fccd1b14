package dev.quorate.simulation.workload;

import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;

/** A key whose history goes on in a cluster that is restored from a snapshot. */
interface RestorableKey extends QueriedKey {
    /** The same key in the only cluster of that stage. */
    RestorableKey restored(Stage later, SimRandom itsRandom, ClientChannel itsChannel, SnapshotTimes times);

    /** Sends a read that must be answered, and must show all that the history counts as acknowledged. */
    void mustRead(SimCluster cluster);

    /** The same when all background work is done. */
    default void readAtRest(SimCluster cluster) {
        mustRead(cluster);
    }
}
