package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The section of a ring with the change feeds. It completes the section of the buckets, and is written whenever that is. */
final class ChangeFeedCodec {
    private ChangeFeedCodec() {}

    /** Empty if no bucket has a feed. */
    static Bytes encode(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(32);
        for (Bucket bucket : catalog.buckets()) {
            ChangeFeed feed = bucket.feed();
            if (feed.isOn()) {
                out.varint(bucket.id());
                out.varint(feed.retentionSeconds());
                out.fixed64(feed.sinceRing());
                out.varint(feed.sinceSeconds());
                out.varint(feed.oldestHorizonSeconds());
            }
        }
        return out.bytes();
    }

    /** Reads to the end of the input. */
    static BucketCatalog decode(ByteReader in, BucketCatalog catalog) {
        SortedMap<Integer, Bucket> byId = new TreeMap<>();
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        for (int id = 0; in.left() > 0; ) {
            id = (int) in.between(id + 1L, Integer.MAX_VALUE, "id of a bucket");
            Bucket bucket = byId.get(id);
            if (bucket == null) {
                throw in.malformed("the change feed of bucket " + id);
            }
            ChangeFeed feed = new ChangeFeed(
                    in.intBetween(1, Bucket.MAX_LIFE_SECONDS, "retention"),
                    in.fixed64(),
                    in.intBetween(0, Integer.MAX_VALUE, "start of a feed"),
                    in.intBetween(0, Integer.MAX_VALUE, "horizon"));
            byId.put(id, bucket.withFeed(feed));
        }
        return catalog.withBuckets(List.copyOf(byId.values()));
    }
}
