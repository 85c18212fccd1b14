package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The section of a ring that says which buckets are local or have a dictionary. It completes the section of the buckets, and is written whenever that is. */
final class BucketExtrasCodec {
    private BucketExtrasCodec() {}

    /** Empty if no bucket needs it. */
    static Bytes encode(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(32);
        for (Bucket bucket : catalog.buckets()) {
            if (bucket.local() || bucket.compresses()) {
                out.varint(bucket.id());
                out.varint(bucket.local() ? 1 : 0);
                out.sized(bucket.dictionary());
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
            boolean local = in.between(0, 1, "flag") == 1;
            Bytes dictionary = in.sized("bytes of a dictionary");
            Bucket bucket = byId.get(id);
            if (bucket == null || (!local && dictionary.isEmpty())) {
                throw in.malformed("the dictionary of bucket " + id);
            }
            byId.put(id, bucket.withLocal(local).withDictionary(dictionary));
        }
        return catalog.withBuckets(List.copyOf(byId.values()));
    }
}
