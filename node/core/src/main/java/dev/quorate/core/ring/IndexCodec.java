package dev.quorate.core.ring;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The section of a ring with the indexes. It completes the section of the buckets, and is written whenever that is. */
public final class IndexCodec {
    private IndexCodec() {}

    /** Empty if no bucket has or had an index. */
    public static Bytes encode(BucketCatalog catalog) {
        ByteWriter out = new ByteWriter(64);
        for (Bucket bucket : catalog.buckets()) {
            BucketIndexes indexes = bucket.indexes();
            if (!indexes.equals(BucketIndexes.NONE)) {
                out.varint(bucket.id());
                out.varint(indexes.sinceRing());
                out.varint(indexes.all().size());
                indexes.all().forEach(index -> write(out, index));
            }
        }
        return out.bytes();
    }

    private static void write(ByteWriter out, Index index) {
        out.text(index.name());
        write(out, index.partition());
        write(out, index.sort());
        out.varint(index.id());
        KeyHash from = index.buildsFrom();
        out.sized(from == null ? Bytes.EMPTY : from.toBytes());
        out.varint(index.skippedKeys());
    }

    private static void write(ByteWriter out, List<IndexField> fields) {
        out.varint(fields.size());
        for (IndexField field : fields) {
            out.text(field.path());
            out.varint(field.type().ordinal());
        }
    }

    /** Reads to the end of the input. */
    static BucketCatalog decode(ByteReader in, BucketCatalog catalog) {
        SortedMap<Integer, Bucket> byId = new TreeMap<>();
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        for (int id = 0; in.left() > 0; ) {
            id = (int) in.between(id + 1L, Integer.MAX_VALUE, "id of a bucket");
            long sinceRing = in.between(0, Long.MAX_VALUE, "ring of an index");
            List<Index> all = new ArrayList<>();
            for (int left = in.count(BucketIndexes.MAX_INDEXES, "indexes"); left > 0; left--) {
                all.add(readIndex(in));
            }
            Bucket bucket = byId.get(id);
            if (bucket == null || (all.isEmpty() && sinceRing == 0)) {
                throw in.malformed("the indexes of bucket " + id);
            }
            byId.put(id, bucket.withIndexes(new BucketIndexes(all, sinceRing)));
        }
        return catalog.withBuckets(List.copyOf(byId.values()));
    }

    private static Index readIndex(ByteReader in) {
        String name = in.text(64, "name of an index");
        List<IndexField> partition = readFields(in);
        List<IndexField> sort = readFields(in);
        int id = in.intBetween(1, Integer.MAX_VALUE, "id of an index");
        Bytes from = in.sized("bytes of a hash");
        if (!from.isEmpty() && from.length() != KeyHash.LENGTH) {
            throw in.malformed("the progress of index " + name);
        }
        long skipped = in.between(0, Long.MAX_VALUE, "skipped keys");
        return new Index(name, partition, sort, id, from.isEmpty() ? null : KeyHash.fromBytes(from), skipped);
    }

    private static List<IndexField> readFields(ByteReader in) {
        List<IndexField> fields = new ArrayList<>();
        for (int left = in.count(Index.MAX_FIELDS, "fields"); left > 0; left--) {
            String path = in.text(IndexField.MAX_PATH_BYTES, "path of a field");
            FieldType[] types = FieldType.values();
            fields.add(new IndexField(path, types[in.intBetween(0, types.length - 1, "type of a field")]));
        }
        return fields;
    }
}
