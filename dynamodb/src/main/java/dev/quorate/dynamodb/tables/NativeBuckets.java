package dev.quorate.dynamodb.tables;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.KeyFormat;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.kv.v1.BucketType;
import java.util.Set;
import java.util.stream.Collectors;

/** The buckets that stand for a table (DB1) and for a namespace (DB4). */
final class NativeBuckets {
    private static final ByteString SEPARATOR = ByteString.copyFrom(new byte[] {KeyFormat.SEPARATOR});

    private NativeBuckets() {}

    static Bucket ofNamespace(String namespace) {
        return linearizable(namespace).setSeparator(SEPARATOR).build();
    }

    static Bucket ofTable(String namespace, TableDefinition table) {
        return linearizable(Names.bucket(namespace, table.name()))
                .setSeparator(table.keys().sort().isEmpty() ? ByteString.EMPTY : SEPARATOR)
                .addAllIndexes(table.indexes().stream().map(NativeIndexes::of).toList())
                .build();
    }

    private static Bucket.Builder linearizable(String name) {
        return Bucket.newBuilder().setName(name).setType(BucketType.BUCKET_TYPE_LINEARIZABLE);
    }

    static boolean isLinearizable(Bucket bucket) {
        return bucket.getType() == BucketType.BUCKET_TYPE_LINEARIZABLE;
    }

    /** Whether they have the same type, separator and indexes. */
    static boolean haveSameForm(Bucket one, Bucket other) {
        return one.getType() == other.getType()
                && one.getSeparator().equals(other.getSeparator())
                && indexesOf(one).equals(indexesOf(other));
    }

    private static Set<Index> indexesOf(Bucket bucket) {
        return bucket.getIndexesList().stream().map(NativeBuckets::definitionOf).collect(Collectors.toSet());
    }

    /** Its name and fields, without its id and the state of its build. */
    static Index definitionOf(Index listed) {
        return Index.newBuilder()
                .setName(listed.getName())
                .addAllPartition(listed.getPartitionList())
                .addAllSort(listed.getSortList())
                .build();
    }
}
