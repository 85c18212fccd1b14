package dev.quorate.cli.index;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.Index;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Indexes as a table and as JSON. */
public final class IndexText {
    private IndexText() {}

    static Table table(List<BucketIndex> indexes) {
        Table table = new Table("BUCKET", "NAME", "PARTITION", "SORT", "STATE", "BUILT", "SKIPPED KEYS", "OBSTACLE")
                .optional("OBSTACLE");
        for (BucketIndex each : indexes) {
            Index index = each.index();
            table.row(
                    each.bucket(),
                    index.getName(),
                    cell(index.getPartitionList(), IndexSpec::word),
                    cell(index.getSortList(), IndexSpec::word),
                    index.getReady() ? "ready" : index.getBuildObstacle().isEmpty() ? "building" : "stalled",
                    each.percent() + "%",
                    index.getSkippedKeys(),
                    index.getBuildObstacle().isEmpty() ? "-" : index.getBuildObstacle());
        }
        return table;
    }

    /** The names of the bucket's indexes, for a table of buckets. */
    public static String cell(Bucket bucket) {
        return cell(bucket.getIndexesList(), index -> index.getName() + (index.getReady() ? "" : "(building)"));
    }

    private static <T> String cell(List<T> items, Function<T, String> word) {
        return items.isEmpty() ? "-" : items.stream().map(word).collect(Collectors.joining(","));
    }

    public static JsonArray json(Bucket bucket) {
        return Json.array(BucketIndex.allOf(bucket), IndexText::json);
    }

    static JsonObject json(BucketIndex each) {
        Index index = each.index();
        JsonObject json = new JsonObject();
        json.addProperty("bucket", each.bucket());
        json.addProperty("name", index.getName());
        json.addProperty("id", Integer.toUnsignedLong(index.getId()));
        json.add("partition", Json.array(index.getPartitionList(), IndexText::fieldJson));
        json.add("sort", Json.array(index.getSortList(), IndexText::fieldJson));
        json.addProperty("ready", index.getReady());
        json.addProperty("builtPercent", each.percent());
        json.addProperty("skippedKeys", index.getSkippedKeys());
        if (!index.getBuildObstacle().isEmpty()) {
            json.addProperty("buildObstacle", index.getBuildObstacle());
        }
        return json;
    }

    private static JsonObject fieldJson(Index.Field field) {
        JsonObject json = new JsonObject();
        json.addProperty("path", field.getPath());
        json.addProperty("type", IndexSpec.typeName(field));
        return json;
    }

    /** So that a misspelt field does not pass as an empty index. */
    static Optional<String> skippedNote(BucketIndex each) {
        long skipped = each.index().getSkippedKeys();
        return skipped == 0
                ? Optional.empty()
                : Optional.of("the build of " + each + " skipped " + Quantities.count(skipped, "key")
                        + ", which only the index lacks. The value was not JSON, or a field was missing or had another type: "
                        + IndexSpec.fields(each.index()));
    }
}
