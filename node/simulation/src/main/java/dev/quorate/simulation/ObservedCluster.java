package dev.quorate.simulation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.version.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cluster of any simulation, as {@link LifecycleWorkload} needs it. */
interface ObservedCluster {
    int machineCount();

    /** False once any process knows that it has left. */
    boolean hasMember(int machine);

    /** By the clock of that machine. */
    int nowSeconds(int machine);

    /** The record that a machine's process has, or that its next one will find. */
    @Nullable
    StoredRecord record(int machine, Bytes hash);

    /** The processes that are ready, and members of the ring. */
    List<? extends CoreProcess> serving();

    /** Whether a read sees every write that was acknowledged before it began. */
    boolean writesStrictly();

    /** False once its operator has removed so many nodes that acknowledged writes may be lost. */
    boolean keepsAcknowledgedWrites();
}
