package dev.quorate.dynamodb.tables;

import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import java.util.concurrent.CompletableFuture;

/**
 * What the catalog needs of the cluster's administration. No call blocks or throws, and futures may complete on any thread. They fail with a {@link Refusal} of
 * the kind {@code DENIED} if the gateway's user is no admin, and {@code LIMIT} if the cluster has refused the change. After any other failure, a change may
 * still be made at any later time. Each may be repeated.
 */
public interface Administration {
    /** Asks each reachable node, and fails if none answers. */
    CompletableFuture<ClusterView> view();

    /** Succeeds also if the bucket exists with these settings and at least these indexes. The answer has its id. */
    CompletableFuture<Bucket> createBucket(Bucket bucket);

    /** Only the bucket with this id. Succeeds also if it is gone. */
    CompletableFuture<?> dropBucket(Bucket bucket);

    /** Begins the build. Succeeds also if the index exists with these fields. */
    CompletableFuture<?> createIndex(String bucket, Index index);

    /** Only the index with this id. Succeeds also if it is gone. */
    CompletableFuture<?> dropIndex(String bucket, Index index);
}
