package dev.quorate.cli.connect;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.proto.admin.v1.Loss;
import java.util.ArrayList;
import java.util.List;

/** Describes damage that no other replica can repair. */
public final class Losses {
    private Losses() {}

    public static boolean isAny(Loss loss) {
        return loss.getSlots() > 0 || loss.getRecords() > 0;
    }

    /** Follows "the only copy of". */
    public static String text(Loss loss) {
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

    /** The loss, what it blocks, and the cure. */
    public static String warning(String node, Loss loss) {
        return node + " may have lost the only copy of " + text(loss)
                + ". Reads, writes, scans, backups and moves that need these keys fail or wait. Next: 'kvctl repair accept-loss "
                + node + "', and then bring the keys back from a backup";
    }

    private static String counted(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    public static JsonObject json(Loss loss) {
        JsonArray buckets = new JsonArray();
        loss.getBucketsList().forEach(buckets::add);
        JsonObject json = new JsonObject();
        json.addProperty("slots", loss.getSlots());
        json.add("buckets", buckets);
        json.addProperty("records", loss.getRecords());
        return json;
    }
}
