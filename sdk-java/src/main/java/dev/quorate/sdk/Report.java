package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * What was achieved for one operation.
 *
 * @param coordinator the node that coordinated, for example {@code n2}; empty in a {@link Versioned} that no node answered
 * @param acknowledgements replicas that answered a read, or held the write durably, when the answer was sent
 * @param primaries how many of those are owners of the key
 * @param required R or W of the call
 * @param nodes the acknowledging nodes
 * @param hinted owners that a node keeps a write for, until it can deliver it
 * @param alone for a write with a condition: more than half of the owners stored it, and none held another value. Of conditional writes
 *     that did not know of each other, at most one is alone while their values live
 * @param contested for a write with a condition: an owner held another value, which is now a sibling. If neither this nor {@code alone} is
 *     set, too few owners could tell, or a delete was concurrent
 * @param overwrote for a plain write (see {@link Bucket}): it superseded every write that a majority of the owners had acknowledged before it
 *     began. False if W is below a majority, or if too few owners answered a sloppy put or add. Below level 12, it is also false if a retry wrote it
 * @param rewritten always false from level 12 on, where a write is stored once. Below that level: an owner held a value that the coordinator
 *     lacked, so the coordinator made a plain write a second time
 */
public record Report(
        String coordinator,
        int acknowledgements,
        int primaries,
        int required,
        List<String> nodes,
        List<String> hinted,
        boolean alone,
        boolean contested,
        boolean overwrote,
        boolean rewritten) {
    static final Report NONE = new Report("", 0, 0, 0, List.of(), List.of());

    public Report {
        requireNonNull(coordinator, "coordinator");
        nodes = List.copyOf(requireNonNull(nodes, "nodes"));
        hinted = List.copyOf(requireNonNull(hinted, "hinted"));
    }

    /** Without {@code overwrote} and {@code rewritten}. */
    public Report(
            String coordinator,
            int acknowledgements,
            int primaries,
            int required,
            List<String> nodes,
            List<String> hinted,
            boolean alone,
            boolean contested) {
        this(coordinator, acknowledgements, primaries, required, nodes, hinted, alone, contested, false, false);
    }

    /** Of an operation without a condition. */
    public Report(
            String coordinator,
            int acknowledgements,
            int primaries,
            int required,
            List<String> nodes,
            List<String> hinted) {
        this(coordinator, acknowledgements, primaries, required, nodes, hinted, false, false);
    }

    /** How many of the acknowledging nodes are fallbacks, not owners. */
    public int fallbacks() {
        return acknowledgements - primaries;
    }

    /**
     * Whether R or W owners took part. Only then does a read with R + W &gt; N see all earlier strict writes: otherwise an owner that was not
     * reachable may hold a value that this answer lacks.
     */
    public boolean strict() {
        return primaries >= required;
    }
}
