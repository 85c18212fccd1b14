package dev.quorate.cli.key;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Topology;
import java.util.Locale;

/** The type of a bucket, for commands whose answer does not show it. */
final class BucketTypes {
    private BucketTypes() {}

    static BucketType of(Topology topology, String bucket) {
        return topology.getBucketsList().stream()
                .filter(each -> each.getName().equals(bucket))
                .map(Topology.Bucket::getType)
                .filter(type -> type != BucketType.BUCKET_TYPE_UNSPECIFIED)
                .findFirst()
                .orElse(BucketType.BUCKET_TYPE_SIBLINGS);
    }

    static CommandFailure refusal(String bucket, BucketType type, String consequence, String nextStep) {
        String name = type.name().replace("BUCKET_TYPE_", "").toLowerCase(Locale.ROOT);
        return CommandFailure.precondition(
                "bucket " + bucket + " has the type " + name + ", so " + consequence + " [WRONG_BUCKET_TYPE]",
                nextStep);
    }
}
