package dev.quorate.cli.repair;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.proto.admin.v1.Loss;
import java.util.ArrayList;
import java.util.List;

/** Describes damage that no other replica can repair. */
final class Losses {
    private Losses() {}

    static boolean isAny(Loss loss) {
        return loss.getSlots() > 0 || loss.getRecords() > 0;
    }

    /** Follows "the only copy of". */
    static String text(Loss loss) {
        List<String> parts = new ArrayList<>();
        if (loss.getSlots() > 0) {
            parts.add("an unknown number of keys in " + counted(loss.getSlots(), "slot")
                    + (loss.getBucketsCount() == 1 ? " of bucket " : " of the buckets ")
                    + String.join(", ", loss.getBucketsList()));
        }
        if (loss.getRecords() > 0) {
            parts.add(counted(loss.getRecords(), "damaged record"));
        }
        return String.join(", and of ", parts);
    }

    private static String counted(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    static JsonObject json(Loss loss) {
        JsonArray buckets = new JsonArray();
        loss.getBucketsList().forEach(buckets::add);
        JsonObject json = new JsonObject();
        json.addProperty("slots", loss.getSlots());
        json.add("buckets", buckets);
        json.addProperty("records", loss.getRecords());
        return json;
    }
}
