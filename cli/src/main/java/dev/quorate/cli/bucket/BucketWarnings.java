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
        try {
            for (Link link : admin.call(Stubs::listLinks).getLinksList()) {
                buckets.forEach(bucket -> lines.addAll(ofLink(link, bucket)));
            }
        } catch (CommandFailure failure) {
            lines.add("warning: the links could not be checked (" + failure.text() + "): see 'kvctl link status'");
        }
        return lines;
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
