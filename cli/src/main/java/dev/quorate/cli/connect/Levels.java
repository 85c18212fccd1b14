package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.util.List;
import java.util.Optional;

/** The level of a cluster says which features it may use. Releases without levels report 0, and have level 1. */
public final class Levels {
    private static final int LINKS = 2;

    /** Collection of tombstones, expiry, buckets at run time, conditional writes and scans. */
    public static final int LIFECYCLE = 3;

    /** Users, required TLS, and disks that are known by their uuid. */
    public static final int USERS = 4;

    /** Autoscaling. */
    public static final int SCALING = 5;

    private static final int GROWTH = 6;
    /** Bucket types, and raising the replicas. */
    private static final int TYPES = 6;

    /** Dictionaries in the ring, local buckets, and users that follow a linked cluster. */
    private static final int CATALOGS = 6;

    /** Sorted runs, and the change feed. */
    public static final int RUNS_AND_CHANGES = 7;

    /** Expiries with milliseconds, a time of expiry for a put, and an expiry for a number that has none. */
    private static final int EXACT_EXPIRY = 8;

    /** Buckets with a separator, and queries. */
    private static final int GROUPS = 8;

    /** The replacement of dead nodes without an operator, and vacant members. */
    public static final int VACANCIES = 9;

    public static final int TRANSACTIONS = 11;

    /** The owners recognise the repetition of a write that one of them has stored. */
    private static final int OFFERS = 12;

    private Levels() {}

    public static int of(GetClusterResponse cluster) {
        return Math.max(1, cluster.getLevel());
    }

    /** If so, all its nodes have the service for links. */
    public static boolean allowLinks(GetClusterResponse cluster) {
        return cluster.getLevel() >= LINKS;
    }

    public static boolean allowLifecycle(Topology topology) {
        return topology.getLevel() >= LIFECYCLE;
    }

    /**
     * Call it before the request: nodes of earlier releases ignore the fields that they do not know. It fails with the exit code of a node's
     * NOT_BUILT and not with 6, after which a script would read the key and try its conditional write again for ever.
     *
     * @param feature the option or command that needs the level
     */
    public static void requireLifecycle(Topology topology, String feature) {
        require(LIFECYCLE, topology, feature);
    }

    /** As {@link #requireLifecycle}. */
    public static void requireGrowth(Topology topology) {
        require(GROWTH, topology, "raising the replicas");
    }

    /** As {@link #requireLifecycle}. */
    public static void requireTransactions(Topology topology) {
        require(TRANSACTIONS, topology, "a transaction");
    }

    public static boolean allowCatalogs(Topology topology) {
        return topology.getLevel() >= CATALOGS;
    }

    /** As {@link #requireLifecycle}. */
    public static void requireCatalogs(Topology topology, String feature) {
        require(CATALOGS, topology, feature);
    }

    public static boolean allowUsers(Topology topology) {
        return topology.getLevel() >= USERS;
    }

    /** As {@link #requireLifecycle}. */
    public static void requireUsers(Topology topology, String feature) {
        require(USERS, topology, feature);
    }

    /** As {@link #requireLifecycle}. */
    public static void requireScaling(Topology topology) {
        require(SCALING, topology, "autoscaling");
    }

    /** As {@link #requireLifecycle}. */
    public static void requireTypes(Topology topology, String feature) {
        require(TYPES, topology, feature);
    }

    /** As {@link #requireLifecycle}. */
    public static boolean allowRunsAndChanges(Topology topology) {
        return topology.getLevel() >= RUNS_AND_CHANGES;
    }

    public static void requireRunsAndChanges(Topology topology, String feature) {
        require(RUNS_AND_CHANGES, topology, feature);
    }

    public static boolean storeWritesOnce(Topology topology) {
        return topology.getLevel() >= OFFERS;
    }

    public static boolean allowExactExpiry(Topology topology) {
        return topology.getLevel() >= EXACT_EXPIRY;
    }

    /** As {@link #requireLifecycle}. */
    public static void requireExactExpiry(Topology topology, String feature) {
        require(EXACT_EXPIRY, topology, feature);
    }

    /** As {@link #requireLifecycle}. */
    public static void requireGroups(Topology topology, String feature) {
        require(GROUPS, topology, feature);
    }

    /** As {@link #requireLifecycle}. */
    public static void requireVacancies(Topology topology, String feature) {
        require(VACANCIES, topology, feature);
    }

    private static void require(int level, Topology topology, String feature) {
        if (topology.getLevel() < level) {
            boolean earlier = topology.getLevel() == 0;
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    feature + " needs cluster level " + level + ", and "
                            + (earlier
                                    ? "a node runs an earlier release"
                                    : "the cluster has level " + topology.getLevel())
                            + "; nothing was written [NOT_BUILT]",
                    (earlier ? "restart the nodes with the new release, one at a time; then " : "")
                            + "run: kvctl cluster upgrade");
        }
    }

    /** Call it before the request: nodes of earlier releases lack the method, or ignore the field. */
    public static void requireSecurity(GetClusterResponse cluster, String feature) {
        if (of(cluster) < USERS) {
            throw CommandFailure.precondition(
                    feature + " needs cluster level " + USERS + ", and the cluster has level " + of(cluster)
                            + "; nothing was changed",
                    "when all nodes run this release: kvctl cluster upgrade");
        }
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
    public static Optional<String> reminder(int level, List<Member> members) {
        int highest = members.stream().mapToInt(Member::getLevel).max().orElse(0);
        if (highest <= level) {
            return Optional.empty();
        }
        List<String> behind = members.stream()
                .filter(member -> member.getLevel() < highest && !member.getVacant())
                .map(Member::getId)
                .toList();
        return Optional.of(
                behind.isEmpty()
                        ? "all nodes support level " + highest + "; to enable its features: kvctl cluster upgrade"
                        : "level " + highest + " waits for " + String.join(", ", behind)
                                + " (earlier release, or unreachable); then run: kvctl cluster upgrade");
    }
}
