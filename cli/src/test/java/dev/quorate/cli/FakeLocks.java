package dev.quorate.cli;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.HoldChangesRequest;
import dev.quorate.proto.kv.v1.HoldChangesResponse;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** The locks of transactions in {@link FakeBuckets}. All linearizable buckets share one count, whose digits are the counts of an answer. */
final class FakeLocks {
    final AtomicLong stored = new AtomicLong();

    /** Of each pause. */
    final List<Long> pauseSeconds = new CopyOnWriteArrayList<>();

    /** Runs when a pause is about to end, before the counts are taken. */
    volatile Runnable duringPause = () -> {};

    /** Of the last call. */
    volatile List<String> unread = List.of();

    volatile Runnable beforeCount = () -> {};

    private final Map<String, Bucket> buckets;
    private final FakeFeed feed;

    FakeLocks(Map<String, Bucket> buckets, FakeFeed feed) {
        this.buckets = buckets;
        this.feed = feed;
    }

    PauseTransactionsResponse count(PauseTransactionsRequest request) {
        beforeCount.run();
        unread = request.getUnreadNodesList();
        if (request.hasDuration()) {
            pauseSeconds.add(request.getDuration().getSeconds());
        } else if (request.getPauseId() != 0) {
            duringPause.run();
        }
        ByteString counts = ByteString.copyFromUtf8(stored.toString());
        PauseTransactionsResponse.Builder answer =
                PauseTransactionsResponse.newBuilder().setCounts(counts);
        for (Bucket bucket : buckets.values()) {
            if (bucket.getType() == BucketType.BUCKET_TYPE_LINEARIZABLE
                    && (request.getBucketsCount() == 0
                            || request.getBucketsList().contains(bucket.getName()))) {
                answer.addBucketsBuilder()
                        .setName(bucket.getName())
                        .setId(bucket.getId())
                        .setN(bucket.getN())
                        .setHasLocks(stored.get() > 0)
                        .addAllQuiet(request.getSinceList().stream()
                                .map(counts::equals)
                                .toList());
            }
        }
        return answer.build();
    }

    HoldChangesResponse hold(HoldChangesRequest request) {
        feed.held = request.getBucketsList().contains("carts");
        return HoldChangesResponse.getDefaultInstance();
    }
}
