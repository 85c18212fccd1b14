package dev.quorate.cli.key;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.sdk.routing.PartitionFormat;
import java.util.HashMap;
import java.util.Map;

/** Begins the document of a key that a scan, a query or a watch has found, with the partition key and the sort key that the SDKs would give. */
final class ListedKeys {
    private final Map<String, ByteString> separators = new HashMap<>();

    void learn(Topology topology) {
        topology.getBucketsList().forEach(bucket -> separators.put(bucket.getName(), bucket.getSeparator()));
    }

    boolean knows(String bucket) {
        return separators.containsKey(bucket);
    }

    JsonObject json(String bucket, ByteString key) {
        JsonObject json = new Key(key).json(bucket);
        ByteString separator = separators.getOrDefault(bucket, ByteString.EMPTY);
        PartitionFormat.Parts parts = separator.isEmpty() ? null : PartitionFormat.divide(key, separator.byteAt(0));
        if (parts != null) {
            new Key(parts.partitionKey()).addTo(json, "partitionKey");
            ByteString sortKey = parts.storedSortKey();
            if (PartitionFormat.isNumber(sortKey)) {
                json.addProperty("sortKey", Long.parseLong(sortKey.toStringUtf8()));
            } else {
                new Key(PartitionFormat.textOf(sortKey)).addTo(json, "sortKey");
            }
        }
        return json;
    }
}
