package dev.quorate.server.grpc.monitoring;

import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Index;
import org.jspecify.annotations.Nullable;

/** What operators call an internal bucket. */
record IndexName(String bucket, String index) {
    /** Null unless an index has this id now. */
    static @Nullable IndexName of(int id, Keyspace keyspace) {
        Bucket bucket = keyspace.indexedBy(id);
        Index index = bucket == null ? null : bucket.indexes().withId(id);
        return bucket == null || index == null ? null : new IndexName(bucket.name(), index.name());
    }
}
