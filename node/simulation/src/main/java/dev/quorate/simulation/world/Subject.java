package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.topology.RegisterRules;

/**
 * The tested system: production's rules on correct machines. Tests of the checker override one method with one mistake.
 */
public class Subject {
    /** The rules of every node. */
    public SafetyRules rules(Metrics metrics) {
        return SafetyRules.production(metrics, Runnable::run);
    }

    /** The rules by which nodes agree on the ring. */
    public RegisterRules registerRules() {
        return new RegisterRules();
    }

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
