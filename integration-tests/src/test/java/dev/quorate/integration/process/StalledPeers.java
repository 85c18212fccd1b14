package dev.quorate.integration.process;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.process.Programs.Ended;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** For changes of a cluster whose nodes all run. A starved node counts as unreachable for a moment, so some changes are refused, and others do not wait for it. */
public final class StalledPeers {
    /** The refusals of {@code cluster upgrade} and {@code cluster secure}, after which nothing was changed. */
    private static final Pattern REFUSAL = Pattern.compile("which cannot be reached|n\\d+ is unreachable \\(");

    private StalledPeers() {}

    /** Runs a command again while it is refused for such a node. */
    public static Ended outlast(Callable<Ended> command) {
        return Polls.sparingly("no node is stalled")
                .pollInSameThread()
                .until(
                        command,
                        ended -> ended.exitCode() == 0
                                || !REFUSAL.matcher(ended.said()).find());
    }

    /** The same for a call of the admin API. */
    public static <A> A answerOf(Callable<A> call) {
        return Polls.sparingly("no node is stalled")
                .pollInSameThread()
                .ignoreExceptionsMatching(refused ->
                        REFUSAL.matcher(String.valueOf(refused.getMessage())).find())
                .until(call, answer -> true);
    }

    /** Waits until all running nodes have the buckets and users that one of them has. */
    public static void awaitChanges(Cluster cluster) {
        awaitChanges(cluster, node -> node.cluster().getRingVersion());
    }

    /** @param ringVersion asks a node with the credentials that the cluster demands */
    public static void awaitChanges(Cluster cluster, ToLongFunction<ClusterNode> ringVersion) {
        List<ClusterNode> running =
                cluster.nodes().stream().filter(ClusterNode::alive).toList();
        long newest = running.stream().mapToLong(ringVersion).max().orElseThrow();
        Polls.sparingly("all nodes have ring " + newest)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .until(() -> running.stream().allMatch(node -> ringVersion.applyAsLong(node) >= newest));
    }
}
