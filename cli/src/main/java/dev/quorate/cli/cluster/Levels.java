package dev.quorate.cli.cluster;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterResponse;
import java.util.List;
import java.util.Optional;

/** The level of a cluster says which features it may use. Releases without levels report 0, and have level 1. */
public final class Levels {
    private static final int LINKS = 2;

    private Levels() {}

    static int of(GetClusterResponse cluster) {
        return Math.max(1, cluster.getLevel());
    }

    /** If so, all its nodes have the service for links. */
    public static boolean allowLinks(GetClusterResponse cluster) {
        return cluster.getLevel() >= LINKS;
    }

    /** Whether the release of the answering node has levels. */
    public static boolean areKnown(GetClusterResponse cluster) {
        return cluster.getLevel() > 0;
    }

    /** Such a node would report an unknown service, as if its address were wrong. */
    public static void requireKnown(GetClusterResponse cluster) {
        if (!areKnown(cluster)) {
            throw CommandFailure.precondition(
                    cluster.getNode() + " runs an earlier release, which supports only level 1; nothing was changed",
                    "restart the nodes with the new release, one at a time; then run: kvctl cluster upgrade");
        }
    }

    /** To the highest level of the nodes' release. */
    public static UpgradeClusterResponse raise(AdminConnection admin) {
        return admin.change(stubs -> stubs.cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance()));
    }

    /** What is left to do of an upgrade; empty if no member supports a higher level. */
    static Optional<String> reminder(int level, List<Member> members) {
        int highest = members.stream().mapToInt(Member::getLevel).max().orElse(0);
        if (highest <= level) {
            return Optional.empty();
        }
        List<String> behind = members.stream()
                .filter(member -> member.getLevel() < highest)
                .map(Member::getId)
                .toList();
        return Optional.of(
                behind.isEmpty()
                        ? "all nodes support level " + highest + "; to enable its features: kvctl cluster upgrade"
                        : "level " + highest + " waits for " + String.join(", ", behind)
                                + " (earlier release, or unreachable); then run: kvctl cluster upgrade");
    }
}
