package dev.quorate.core.operation;

import dev.quorate.core.model.NodeId;
import java.util.List;

/**
 * The replicas that an operation had reached when its answer was sent.
 *
 * @param acknowledged the nodes that answered the read, or that hold the write durably, in the order of their answers
 * @param required R or W
 * @param primaries how many of {@code acknowledged} own the key; the others are fallbacks
 * @param hinted for a write, the unreachable owners for which other nodes keep a hint
 * @param replicaTimes for the log, when each replica answered; empty unless the operation was slow
 */
public record Report(
        NodeId coordinator,
        List<NodeId> acknowledged,
        int required,
        int primaries,
        List<NodeId> hinted,
        Contest contest,
        Overwrite overwrite,
        String replicaTimes) {
    public Report(
            NodeId coordinator,
            List<NodeId> acknowledged,
            int required,
            int primaries,
            List<NodeId> hinted,
            Contest contest,
            Overwrite overwrite) {
        this(coordinator, acknowledged, required, primaries, hinted, contest, overwrite, "");
    }

    /** For all operations but writes. */
    public Report(NodeId coordinator, List<NodeId> acknowledged, int required, int primaries, List<NodeId> hinted) {
        this(coordinator, acknowledged, required, primaries, hinted, Contest.UNKNOWN, Overwrite.UNKNOWN);
    }

    public Report withTimes(String times) {
        return new Report(coordinator, acknowledged, required, primaries, hinted, contest, overwrite, times);
    }

    public Report with(Overwrite achieved) {
        return new Report(coordinator, acknowledged, required, primaries, hinted, contest, achieved, replicaTimes);
    }

    /** How many fallbacks took part in place of owners. */
    public int fallbacks() {
        return acknowledged.size() - primaries;
    }

    /** Whether as many owners as required took part: the guarantee of R + W &gt; N holds for such answers only. */
    public boolean strict() {
        return primaries >= required;
    }
}
