package dev.quorate.server.grpc.warmup;

import dev.quorate.core.NodeState;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.NodeLoad;
import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.server.grpc.monitoring.ClusterPoll;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Decides from the reports of its peers whether a starting node may delay its service. In doubt it serves, because availability comes before latency. */
public final class WarmUpDecision {
    /** For each member. A node that has compiled nothing keeps up with fewer. */
    private static final int BUSY_OPERATIONS_PER_SECOND = 100;

    /** Nodes sample their counters each second, and are asked as often. So an older failure is over. */
    private static final long RECENT_SECONDS = 2;

    /** A report names its problems only in words. The previous release uses the same. The rate of errors would also count conditions that were not met. */
    private static final Pattern FAILURES = Pattern.compile("too few replicas answered|was overloaded");

    private WarmUpDecision() {}

    /** Why the node should serve now; empty if it may warm up. Call on the first loop. */
    public static CompletionStage<Optional<String>> ask(ClusterPoll poll) {
        return poll.load().thenApply(WarmUpDecision::reasonToServe);
    }

    static Optional<String> reasonToServe(GetLoadResponse cluster) {
        double operations = 0;
        for (GetLoadResponse.Node member : cluster.getNodesList()) {
            if (member.getId().equals(cluster.getNode())) {
                continue;
            }
            NodeLoad load = member.getLoad();
            if (!load.getState().equals(NodeState.READY.name())) {
                return Optional.of(member.getId() + " is not ready");
            }
            // Peers avoid a node that announced its shutdown until it serves. After a crash, they use it as soon as it
            // connects.
            if (!load.getUnreachableList().contains(cluster.getNode())) {
                return Optional.of(member.getId() + " already sends requests to this node");
            }
            if (load.getUnreachableCount() > 1) {
                return Optional.of(member.getId() + " cannot reach another node");
            }
            operations += load.getGetsPerSecond() + load.getWritesPerSecond() + load.getTransactionsPerSecond();
        }
        for (Problem problem : cluster.getProblemsList()) {
            if (FAILURES.matcher(problem.getText()).find() && problem.getAgo().getSeconds() < RECENT_SECONDS) {
                return Optional.of("another node reports: " + problem.getText());
            }
        }
        return operations < BUSY_OPERATIONS_PER_SECOND * cluster.getNodesCount()
                ? Optional.of("the cluster has little load")
                : Optional.empty();
    }
}
