package dev.quorate.proto.files;

import com.google.protobuf.ByteString;
import dev.quorate.proto.backup.v1.PartQuorum;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.SnapshotList;
import dev.quorate.proto.backup.v1.SnapshotMember;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Makes the plan of a restore from the lists of a snapshot, for {@code kvctl snapshot plan} and for nodes that restore from a store. */
public final class RestorePlans {
    public static final String FORMAT = "quorate.restore.v2";

    private static final String FIRST_FORMAT = "quorate.restore.v1";
    private static final int KEY_BYTES = 32;

    /** A snapshot of a lower level has no indexes, and the previous release must be able to read its plan. */
    private static final int INDEX_LEVEL = 12;

    private RestorePlans() {}

    public static boolean isReadable(RestorePlan plan) {
        return plan.getFormat().equals(FORMAT) || plan.getFormat().equals(FIRST_FORMAT);
    }

    /**
     * A plan with a new id and key of the cluster.
     *
     * @param lists of the parts that will be restored; at least one
     * @param homes the addresses, the disk and any labels of a member, by its id
     */
    public static RestorePlan.Builder draw(
            List<SnapshotList> lists, Function<String, SnapshotMember.Builder> homes, Instant now, long fenceAbove) {
        SnapshotList common = lists.get(0);
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        RestorePlan.Builder plan = RestorePlan.newBuilder()
                .setFormat(FORMAT)
                .setSnapshotName(common.getSnapshot().getName())
                .setSnapshotId(common.getSnapshot().getId())
                .setClusterId(UUID.randomUUID().toString())
                .setClusterKey(ByteString.copyFrom(key))
                .setSettings(common.getSettings())
                .setFenceAbove(fenceAbove)
                .setAgeSeconds(Math.max(0, Duration.between(timeOf(lists), now).toSeconds()));
        Set<String> withParts = lists.stream().map(SnapshotList::getNode).collect(Collectors.toSet());
        if (common.getLevel() >= INDEX_LEVEL) {
            plan.addAllIncompleteBuckets(incompleteBuckets(common.getQuorumsList(), withParts));
        }
        for (SnapshotMember member : common.getMembersList()) {
            plan.addMembers(homes.apply(member.getNode())
                    .setNode(member.getNode())
                    .setHasPart(withParts.contains(member.getNode())));
        }
        return plan;
    }

    /** When the snapshot was taken. It is the median of the parts, so that one wrong clock does not count. */
    public static Instant timeOf(Collection<SnapshotList> lists) {
        long[] seconds = lists.stream()
                .mapToLong(list -> list.getTime().getSeconds())
                .sorted()
                .toArray();
        return Instant.ofEpochSecond(seconds[seconds.length / 2]);
    }

    /** The buckets that may lack acknowledged writes after a restore from the parts of these members (rules.md B4). */
    public static List<String> incompleteBuckets(List<PartQuorum> quorums, Collection<String> withParts) {
        return quorums.stream()
                .filter(quorum -> quorum.getNodesList().stream()
                                .filter(withParts::contains)
                                .count()
                        < quorum.getNeeded())
                .flatMap(quorum -> quorum.getBucketsList().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** What such a restore means, for the operator. */
    public static String risk(List<String> incompleteBuckets) {
        return "acknowledged writes to " + String.join(", ", incompleteBuckets)
                + " may be lost, and values that were deleted there may return";
    }
}
