package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterResponse;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.util.List;
import java.util.Optional;

/** The level of a cluster says which features it may use. */
public final class Levels {
    /** The highest level of this release's nodes. */
    public static final int LATEST_LEVEL = 12;

    /** All commands but {@code cluster status} and {@code cluster upgrade} need it. */
    private static final int OLDEST_LEVEL = 11;

    /** It raises a cluster of any lower level to {@link #OLDEST_LEVEL}. */
    private static final String OLDEST_RELEASE = "1.4.0";

    /** The level of {@code Feature.OFFERS}: the owners recognise the repetition of a write that one of them has stored. */
    private static final int OFFERS = 12;

    /** From this level on, an action of a transaction may have {@code if_value}, bounds and {@code keep_ttl}. */
    private static final int VALUE_CONDITIONS = 12;

    /** The level of {@code Feature.WHOLE_BACKUPS}: the nodes count the locks of transactions. */
    private static final int WHOLE_BACKUPS = 12;

    /** The level of {@code Feature.INDEXES}. */
    private static final int INDEXES = 12;

    /** The level of {@code Feature.BACKFILLS}. */
    private static final int BACKFILLS = 12;

    /** The level of {@code Feature.OVERSIZE_COPIES}. */
    private static final int OVERSIZE_COPIES = 12;

    /** The level of {@code Feature.COUNTER_BASES}. */
    private static final int COUNTER_BASES = 12;

    /** The level of {@code Feature.RELAYS}. */
    public static final int RELAYS = 12;

    /** The level of {@code Feature.SNAPSHOTS_DURING_MOVES}. */
    public static final int SNAPSHOTS_DURING_MOVES = 12;

    private Levels() {}

    /**
     * Comes before any other request, because nodes of a lower level may ignore the fields that they do not know. It fails with the exit code of a
     * node's NOT_BUILT and not with 6, after which a script would read the key and try its conditional write again for ever.
     */
    static Topology required(Topology topology) {
        if (topology.getLevel() < OLDEST_LEVEL) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the cluster has level " + topology.getLevel() + ", and this kvctl needs level " + OLDEST_LEVEL
                            + "; nothing was changed [NOT_BUILT]",
                    "install Quorate " + OLDEST_RELEASE + " on all nodes, and run: kvctl cluster upgrade");
        }
        return topology;
    }

    public static boolean storeWritesOnce(Topology topology) {
        return topology.getLevel() >= OFFERS;
    }

    /** As {@link #required}, for the fields of these actions. */
    public static void requireFor(List<Action> actions, Topology topology) {
        if (topology.getLevel() < VALUE_CONDITIONS
                && actions.stream()
                        .anyMatch(each ->
                                each.hasIfValue() || each.hasAtLeast() || each.hasAtMost() || each.getKeepTtl())) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the cluster has level " + topology.getLevel()
                            + ", and a condition on a value, a bound or a kept TTL in a transaction needs level "
                            + VALUE_CONDITIONS + "; nothing was written [NOT_BUILT]",
                    "upgrade all nodes, and run: kvctl cluster upgrade");
        }
    }

    public static boolean allowIndexes(Topology topology) {
        return topology.getLevel() >= INDEXES;
    }

    /** As {@link #required}, for indexes. */
    public static void requireIndexes(Topology topology) {
        if (!allowIndexes(topology)) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the cluster has level " + topology.getLevel() + ", and indexes need level " + INDEXES
                            + "; nothing was changed [NOT_BUILT]",
                    "upgrade all nodes, and run: kvctl cluster upgrade");
        }
    }

    public static boolean allowBackfills(Topology topology) {
        return topology.getLevel() >= BACKFILLS;
    }

    public static boolean allowOversizeCopies(Topology topology) {
        return topology.getLevel() >= OVERSIZE_COPIES;
    }

    /** Whether two puts of a counter add up unless one has seen the other. */
    public static boolean addUpPuts(Topology topology) {
        return topology.getLevel() < COUNTER_BASES;
    }

    public static boolean reportRelays(Topology topology) {
        return topology.getLevel() >= RELAYS;
    }

    public static boolean countLocks(Topology topology) {
        return topology.getLevel() >= WHOLE_BACKUPS;
    }

    /** To the highest level of the nodes' release. */
    public static UpgradeClusterResponse raise(AdminConnection admin) {
        return admin.change(stubs -> stubs.cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance()));
    }

    /** What is left to do of an upgrade; empty if no member supports a higher level. */
    public static Optional<String> reminder(int level, List<Member> members) {
        int highest = members.stream().mapToInt(Member::getLevel).max().orElse(0);
        if (highest < OLDEST_LEVEL && level < OLDEST_LEVEL) {
            return Optional.of("the other commands of this kvctl need level " + OLDEST_LEVEL + "; install Quorate "
                    + OLDEST_RELEASE + " on all nodes, and run: kvctl cluster upgrade");
        }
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
