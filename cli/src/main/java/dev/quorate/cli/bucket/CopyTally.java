package dev.quorate.cli.bucket;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.key.Key;
import java.util.function.Consumer;

/** What became of the keys of one run of {@code bucket copy}. Names the keys that were not copied as they occur. */
final class CopyTally {
    /** After a change of most keys, a line for each would bury the failures. */
    private static final int DIFFERENT_NAMED = 10;

    private final Consumer<String> messages;
    private long copied;
    private long same;
    private long expired;
    private long different;
    private long failed;

    CopyTally(Consumer<String> messages) {
        this.messages = messages;
    }

    void copied() {
        copied++;
    }

    void same() {
        same++;
    }

    void expired() {
        expired++;
    }

    void different(ByteString key) {
        if (++different <= DIFFERENT_NAMED) {
            messages.accept("not copied: " + new Key(key) + ": the target holds another value");
        }
    }

    void failed(ByteString key, String why) {
        failed++;
        messages.accept("failed: " + new Key(key) + ": " + why);
    }

    boolean hasDifferent() {
        return different > 0;
    }

    boolean isComplete() {
        return different == 0 && failed == 0;
    }

    String line() {
        return copied + (copied == 1 ? " key" : " keys") + " copied" + part(same, "already there")
                + part(expired, "expired") + part(different, "kept with other values") + part(failed, "failed");
    }

    private static String part(long keys, String what) {
        return keys == 0 ? "" : ", " + keys + " " + what;
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("copied", copied);
        json.addProperty("same", same);
        json.addProperty("expired", expired);
        json.addProperty("different", different);
        json.addProperty("failed", failed);
        return json;
    }
}
