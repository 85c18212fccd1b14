package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;

/** What the machines give their processes: boot numbers and identities. Tests of the checker override a method to plant a fault of the machine. */
public class Subject {

    /**
     * The conditions at the start of a process.
     *
     * @param last the boot number in the identity file; 0 if there is none
     * @param fresh a new one
     * @param lostData whether the end of the former process lost batches
     * @param diskReplaced whether this is another disk than that of the former process, or an older image of it
     */
    public record Start(int machine, long last, long fresh, boolean lostData, boolean diskReplaced) {}

    /** The boot number of a start. */
    public long boot(Start start) {
        return start.fresh();
    }

    /** The id that the node on this machine uses. */
    public NodeId identity(int machine) {
        return new NodeId(machine);
    }
}
