package dev.quorate.cli;

import com.google.protobuf.Message;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.CreateIndexRequest;
import dev.quorate.proto.admin.v1.CreateIndexResponse;
import dev.quorate.proto.admin.v1.DropIndexRequest;
import dev.quorate.proto.admin.v1.DropIndexResponse;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.admin.v1.RebuildIndexRequest;
import dev.quorate.proto.admin.v1.RebuildIndexResponse;
import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryIndexResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The indexes of {@link FakeBuckets}. A build takes a step whenever the buckets are listed. */
final class FakeIndexes {
    /** The next steps of builds. */
    final Queue<Consumer<Index.Builder>> steps = new ConcurrentLinkedQueue<>();

    /** The step after those. */
    volatile Consumer<Index.Builder> lastStep = index -> index.setReady(true).clearBuildObstacle();

    /** The answers to the next queries. */
    final Queue<Supplier<QueryIndexResponse>> pages = new ConcurrentLinkedQueue<>();

    private final Map<String, Bucket> buckets;
    private final List<Message> requests;
    private final AtomicInteger ids = new AtomicInteger(100);

    FakeIndexes(Map<String, Bucket> buckets, List<Message> requests) {
        this.buckets = buckets;
        this.requests = requests;
    }

    List<Index> ofNewBucket(Bucket wanted) {
        return wanted.getIndexesList().stream()
                .map(index -> index.toBuilder()
                        .setId(ids.incrementAndGet())
                        .setReady(true)
                        .build())
                .toList();
    }

    void build() {
        buckets.replaceAll((name, bucket) -> {
            Bucket.Builder next = bucket.toBuilder();
            next.getIndexesBuilderList().stream()
                    .filter(index -> !index.getReady())
                    .forEach(index ->
                            Objects.requireNonNullElse(steps.poll(), lastStep).accept(index));
            return next.build();
        });
    }

    CreateIndexResponse create(CreateIndexRequest request) {
        requests.add(request);
        return CreateIndexResponse.newBuilder()
                .setIndex(add(request.getBucket(), request.getIndex()))
                .build();
    }

    RebuildIndexResponse rebuild(RebuildIndexRequest request) {
        requests.add(request);
        return RebuildIndexResponse.newBuilder()
                .setIndex(add(request.getBucket(), remove(request.getBucket(), request.getName())))
                .build();
    }

    DropIndexResponse drop(DropIndexRequest request) {
        requests.add(request);
        remove(request.getBucket(), request.getName());
        return DropIndexResponse.getDefaultInstance();
    }

    QueryIndexResponse query(QueryIndexRequest request) {
        requests.add(request);
        return pages.remove().get();
    }

    private Index add(String bucket, Index definition) {
        Index index = definition.toBuilder()
                .setId(ids.incrementAndGet())
                .setReady(false)
                .build();
        buckets.put(bucket, buckets.get(bucket).toBuilder().addIndexes(index).build());
        return index;
    }

    private Index remove(String name, String index) {
        Bucket bucket = buckets.get(name);
        int place =
                bucket.getIndexesList().stream().map(Index::getName).toList().indexOf(index);
        buckets.put(name, bucket.toBuilder().removeIndexes(place).build());
        return bucket.getIndexes(place);
    }
}
