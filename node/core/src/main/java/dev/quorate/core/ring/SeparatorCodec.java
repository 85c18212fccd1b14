package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The section of a ring with the separators of present and dropped buckets. It completes the section of the buckets, and is written whenever that is. */
final class SeparatorCodec {
    private SeparatorCodec() {}

    /** Empty if no bucket has ever had a separator. */
    static Bytes encode(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(32);
        catalog.storedSeparators().forEach((id, separator) -> {
            out.varint(id);
            out.varint(Byte.toUnsignedInt(separator.at(0)));
        });
        return out.bytes();
    }

    /** Reads to the end of the input. */
    static BucketCatalog decode(ByteReader in, BucketCatalog catalog) {
        SortedMap<Integer, Bucket> byId = new TreeMap<>();
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        SortedMap<Integer, Bytes> ofDropped = new TreeMap<>();
        for (int id = 0; in.left() > 0; ) {
            id = (int) in.between(id + 1L, Integer.MAX_VALUE, "id of a bucket");
            Bytes separator = Bytes.owning(new byte[] {(byte) in.intBetween(0, 255, "separator")});
            Bucket bucket = byId.get(id);
            if (bucket != null) {
                byId.put(id, bucket.withSeparator(separator));
            } else if (catalog.isDropped(id)) {
                ofDropped.put(id, separator);
            } else {
                throw in.malformed("the separator of bucket " + id);
            }
        }
        return catalog.withBuckets(List.copyOf(byId.values())).withDroppedSeparators(ofDropped);
    }
}
