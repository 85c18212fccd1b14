package dev.quorate.cli.index;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.admin.v1.RebuildIndexRequest;
import java.util.List;
import java.util.Optional;

/** An index as a node has described it, and the calls that change it. They name its id, so they never meet another index that has got its name since. */
record BucketIndex(String bucket, Index index) {
    static List<BucketIndex> allOf(Bucket bucket) {
        return bucket.getIndexesList().stream()
                .map(index -> new BucketIndex(bucket.getName(), index))
                .toList();
    }

    static Optional<BucketIndex> find(List<Bucket> buckets, String bucket, String name) {
        return buckets.stream()
                .filter(each -> each.getName().equals(bucket))
                .flatMap(each -> allOf(each).stream())
                .filter(each -> each.index.getName().equals(name))
                .findFirst();
    }

    static BucketIndex named(AdminConnection admin, String bucket, String name) {
        return find(List.of(BucketChanges.named(admin, bucket)), bucket, name)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "the bucket " + bucket + " has no index " + name + "; nothing was changed",
                        "list the indexes: kvctl index ls"));
    }

    static BucketIndex create(AdminConnection admin, String bucket, Index definition) {
        return new BucketIndex(bucket, BucketChanges.createIndex(admin, bucket, definition));
    }

    BucketIndex rebuild(AdminConnection admin) {
        RebuildIndexRequest request = RebuildIndexRequest.newBuilder()
                .setBucket(bucket)
                .setName(index.getName())
                .setId(index.getId())
                .build();
        return new BucketIndex(
                bucket,
                BucketChanges.changeIndex(admin, stubs -> stubs.buckets().rebuildIndex(request))
                        .getIndex());
    }

    void drop(AdminConnection admin) {
        BucketChanges.dropIndex(admin, bucket, index);
    }

    /** The index with this id. A node that has not heard of a rebuild still lists the old index as ready. */
    Optional<BucketIndex> in(List<Bucket> buckets) {
        return find(buckets, bucket, index.getName()).filter(listed -> listed.index.getId() == index.getId());
    }

    int percent() {
        return index.getReady() ? 100 : index.getBuiltPercent();
    }

    @Override
    public String toString() {
        return "index " + index.getName() + " in " + bucket;
    }
}
