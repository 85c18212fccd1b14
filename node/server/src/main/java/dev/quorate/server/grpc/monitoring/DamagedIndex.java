package dev.quorate.server.grpc.monitoring;

import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.server.metrics.NodeMetrics;
import java.util.Optional;

/**
 * Tells the operator that a node refuses queries of some groups while it restores its index of sort keys. The node does that by itself, unless it cannot
 * replace a damaged record or write to its disk. The status of the cluster shows both obstacles, so the page and the alert point to it.
 */
public final class DamagedIndex {
    private static final String GAUGE = "order_leaves_unlisted";
    private static final String EFFECT =
            "After damage, the node answers no queries of some partition keys until it has repaired its index.";

    private DamagedIndex() {}

    static Optional<Problem.Builder> problem(NodeMetrics metrics) {
        return metrics.value(GAUGE) > 0
                ? Optional.of(Overview.condition(EFFECT, "kvctl cluster status"))
                : Optional.empty();
    }

    /** The same problem for the status of a node, with the progress and the remedies. */
    public static Optional<String> warning(NodeMetrics metrics) {
        long leaves = metrics.value(GAUGE);
        return leaves > 0
                ? Optional.of(
                        EFFECT + " Parts left to repair: " + leaves
                                + ". If that number does not fall, start the nodes that are down, and make room if this node's disk is full.")
                : Optional.empty();
    }
}
