package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Three nodes that all own every key, with a bucket that has a separator. They exchange hash trees every few seconds. */
final class GroupWorld {
    static final String BUCKET = "chats";
    static final int BUCKET_ID = 3;
    static final Bucket CHATS = LifecycleWorld.bucket(BUCKET, BUCKET_ID, 3, 0).withSeparator(Bytes.utf8("/"));
    static final String GROUP = "chat/";
    static final Duration EXCHANGES = Duration.ofSeconds(5);

    final ManualCluster cluster;
    final ManualCluster.Node a;
    final ManualCluster.Node b;
    final ManualCluster.Node c;

    GroupWorld() {
        this(Duration.ofDays(14));
    }

    GroupWorld(Duration scrubPeriod) {
        Duration soon = Duration.ofMillis(100);
        this.cluster = new ManualCluster(
                RingState.of(SlotAllocator.initial(CoreNode.members(3), 3, 3)),
                Bucket.BlindWrites.OVERWRITE_SEEN,
                new AntiEntropyConfig(
                        true, EXCHANGES, soon, soon, Duration.ofSeconds(2), 4, 50_000, 32 << 20, scrubPeriod),
                ReplicationConfig.DEFAULTS);
        this.a = cluster.node(1);
        this.b = cluster.node(2);
        this.c = cluster.node(3);
        commitBuckets(catalog -> catalog.with(CHATS));
        cluster.allAdoptTheRing();
        pass(3);
    }

    /** No node has the new ring yet. */
    void commitBuckets(UnaryOperator<BucketCatalog> change) {
        BucketCatalog present =
                cluster.committedRing().buckets().or(replica(a).keyspace().buckets());
        cluster.commit(edit -> edit.buckets(change.apply(present)));
    }

    void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    static LocalReplica replica(CoreNode node) {
        return node.core().shard().replica();
    }

    KeyHash hash(String key) {
        return replica(a).keyspace().hash(new Key(BUCKET_ID, Bytes.utf8(key)));
    }

    /** The key of the entry for a sort key of {@link #GROUP}. */
    Bytes entry(String sortKey) {
        return new OrderTable.OrderKey(hash(GROUP), Bytes.utf8(sortKey)).toBytes();
    }

    /** @param value null deletes */
    static ClientWrite writing(String bucket, String key, @Nullable String value) {
        OptionalInt none = OptionalInt.empty();
        Bytes bytes = value == null ? null : Bytes.utf8(value);
        return new ClientWrite(
                bucket,
                Bytes.utf8(key),
                bytes,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                none,
                none,
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    CompletableFuture<Result<ClientAnswer>> write(ClientWrite write) {
        return ClientCalls.write(cluster, a.id, write);
    }

    void put(String... keys) {
        for (String key : keys) {
            ClientCalls.answer(write(writing(BUCKET, key, "v")));
        }
    }

    /** The sort keys of {@link #GROUP} from this one on, as the node lists them for a query; null if it refuses. */
    @Nullable
    List<String> listing(CoreNode node, String from) {
        return replica(node)
                .records()
                .order()
                .list(hash(GROUP), new Storage.KeyRange(Bytes.utf8(from), null), false, 100)
                .handle((listing, failure) -> listing == null
                        ? null
                        : listing.sortKeys().stream().map(Bytes::utf8).toList())
                .toCompletableFuture()
                .getNow(null);
    }

    int stored(Table table) {
        return cluster.nodes().stream()
                .mapToInt(node -> node.storage.content(table).size())
                .sum();
    }
}
