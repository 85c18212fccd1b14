package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.simulation.world.SimCluster;
import org.jspecify.annotations.Nullable;

/** The clients and the history of one key in a group. Each page of a query that covers the key counts as a read of it. */
interface QueriedKey {
    /**
     * One call of a query, which ends now.
     *
     * @param atRest whether all replicas of all clusters were equal before it
     */
    record PageCall(SimCluster cluster, long begunNanos, boolean keysOnly, boolean atRest) {}

    Bytes name();

    /** Sends a write or a get, and often more of them. */
    void act(SimCluster cluster);

    /** @param shown null if the page lacks the key */
    void covered(PageCall call, @Nullable ScannedKey shown);

    /** Judges what could not be judged answer by answer. */
    default void finish() {}
}
