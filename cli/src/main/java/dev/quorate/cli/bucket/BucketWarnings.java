package dev.quorate.cli.bucket;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Link;
import dev.quorate.proto.admin.v1.LinkState;
import dev.quorate.proto.kv.v1.BucketType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says where buckets that were just created or filled are less protected than the others. */
public final class BucketWarnings {
    private BucketWarnings() {}

    /** Never fails, since the work of the command is done by then. */
    public static List<String> of(AdminConnection admin, List<Bucket> buckets) {
        List<String> lines = new ArrayList<>();
        int replicas = admin.topology().getRowWidth();
        for (Bucket bucket : buckets) {
            if (bucket.getN() < replicas) {
                lines.add("warning: " + bucket.getName() + " has N=" + bucket.getN()
                        + ", and survives fewer failures than the cluster's " + replicas + " replicas allow"
                        + (isLinearizable(bucket)
                                ? ""
                                : ". To raise it: kvctl bucket set " + bucket.getName() + " --n " + replicas));
            }
        }
        buckets.forEach(bucket -> ofQuorums(bucket, replicas).ifPresent(lines::add));
        try {
            for (Link link : admin.call(Stubs::listLinks).getLinksList()) {
                buckets.forEach(bucket -> lines.addAll(ofLink(link, bucket)));
            }
        } catch (CommandFailure failure) {
            lines.add("warning: the links could not be checked (" + failure.text() + "): see 'kvctl link status'");
        }
        return lines;
    }

    /** What the quorums of this bucket cost all others. With fewer than three replicas, a cluster bears no dead node anyway. */
    static Optional<String> ofQuorums(Bucket bucket, int replicas) {
        int r = bucket.getSettings().getR();
        int w = bucket.getSettings().getW();
        if (replicas < 3 || (r != 1 && w != 1)) {
            return Optional.empty();
        }
        return Optional.of(
                "warning: while " + bucket.getName() + " has R=" + r + " and W=" + w
                        + ", the cluster replaces no dead node by itself"
                        + (w == 1 ? ", and takes no snapshot while a node is down" : "")
                        + ". To avoid that, give the bucket R and W of 2 or more, and ask for the consistency 'one' in its requests");
    }

    private static List<String> ofLink(Link link, Bucket bucket) {
        if (bucket.getSettings().getLocal()) {
            return List.of();
        }
        String subject = "the link to " + link.getName();
        if (link.getState() != LinkState.LINK_STATE_UP && link.getState() != LinkState.LINK_STATE_COPYING) {
            return List.of(
                    isLinearizable(bucket)
                            ? "links do not carry linearizable buckets: " + link.getName()
                                    + " will not get the keys of " + bucket.getName()
                            : "warning: " + subject + " is down. It carries " + bucket.getName()
                                    + " only if both clusters have the bucket: check 'kvctl link status' when it is back");
        }
        return link.getSkippedBucketsList().stream()
                .filter(skipped -> skipped.getName().equals(bucket.getName()))
                .map(skipped -> (skipped.getProblem() ? "warning: " : "") + subject + " does not carry "
                        + bucket.getName() + ": " + skipped.getReason()
                        + (skipped.getProblem() ? ". Next: " + skipped.getCure() : ""))
                .toList();
    }

    private static boolean isLinearizable(Bucket bucket) {
        return bucket.getType() == BucketType.BUCKET_TYPE_LINEARIZABLE;
    }
}
