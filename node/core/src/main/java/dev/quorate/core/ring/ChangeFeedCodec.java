package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ChangeFeed.FeedHold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The two sections of a ring with change feeds: one for those that backups hold, which level 11 does not have, and one for the others. They complete
 * the section of the buckets, and are written whenever that is.
 */
final class ChangeFeedCodec {
    private ChangeFeedCodec() {}

    /** Empty if no bucket has such a feed. */
    static Bytes encode(BucketCatalog catalog, boolean held) {
        ByteWriter out = new ByteWriter(32);
        for (Bucket bucket : catalog.buckets()) {
            ChangeFeed feed = bucket.feed();
            if (feed.isOn() && held != feed.holds().isEmpty()) {
                out.varint(bucket.id());
                out.varint(feed.retentionSeconds());
                out.fixed64(feed.sinceRing());
                out.varint(feed.sinceSeconds());
                out.varint(feed.oldestHorizonSeconds());
                if (held) {
                    write(out, feed.holds());
                }
            }
        }
        return out.bytes();
    }

    private static void write(ByteWriter out, List<FeedHold> holds) {
        out.varint(holds.size());
        for (FeedHold hold : holds) {
            out.fixed64(hold.backup());
            out.varint(hold.sinceSeconds());
            out.varint(hold.untilSeconds());
        }
    }

    /** Reads to the end of the input. */
    static BucketCatalog decode(ByteReader in, BucketCatalog catalog, boolean held) {
        SortedMap<Integer, Bucket> byId = new TreeMap<>();
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        for (int id = 0; in.left() > 0; ) {
            id = (int) in.between(id + 1L, Integer.MAX_VALUE, "id of a bucket");
            Bucket bucket = byId.get(id);
            if (bucket == null || bucket.feed().isOn()) {
                throw in.malformed("the change feed of bucket " + id);
            }
            ChangeFeed feed = new ChangeFeed(
                    in.intBetween(held ? 0 : 1, Bucket.MAX_LIFE_SECONDS, "retention"),
                    in.fixed64(),
                    in.intBetween(0, Integer.MAX_VALUE, "start of a feed"),
                    in.intBetween(0, Integer.MAX_VALUE, "horizon"),
                    held ? holds(in) : List.of());
            byId.put(id, bucket.withFeed(feed));
        }
        return catalog.withBuckets(List.copyOf(byId.values()));
    }

    private static List<FeedHold> holds(ByteReader in) {
        List<FeedHold> holds = new ArrayList<>();
        for (int left = in.intBetween(1, ChangeFeed.MAX_HOLDS, "holds of a feed"); left > 0; left--) {
            holds.add(new FeedHold(
                    in.fixed64(),
                    in.intBetween(0, Integer.MAX_VALUE, "start of a hold"),
                    in.intBetween(0, Integer.MAX_VALUE, "end of a hold")));
        }
        return holds;
    }
}
