package dev.quorate.cli.bulk;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Key;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** What became of the keys of one run of {@code bucket copy} or {@code backup restore}. Names the keys that were not copied as they occur. */
public final class CopyTally {
    /** After a change of most keys, a line for each would bury the failures. */
    private static final int DIFFERENT_NAMED = 10;

    private final Consumer<String> messages;
    private final AtomicLong differentMet;
    private long copied;
    private long deleted;
    private long same;
    private long expired;
    private long different;
    private long failed;

    public CopyTally(Consumer<String> messages) {
        this(messages, new AtomicLong());
    }

    private CopyTally(Consumer<String> messages, AtomicLong differentMet) {
        this.messages = messages;
        this.differentMet = differentMet;
    }

    /** A tally for one thread, which is then given to {@link #add}. */
    public CopyTally newPart() {
        return new CopyTally(messages, differentMet);
    }

    public synchronized void add(CopyTally part) {
        copied += part.copied;
        deleted += part.deleted;
        same += part.same;
        expired += part.expired;
        different += part.different;
        failed += part.failed;
    }

    public void same(long keys) {
        same += keys;
    }

    void copied() {
        copied++;
    }

    void deleted() {
        deleted++;
    }

    public long deletedKeys() {
        return deleted;
    }

    void same() {
        same++;
    }

    void expired() {
        expired++;
    }

    void different(ByteString key) {
        different++;
        if (differentMet.incrementAndGet() <= DIFFERENT_NAMED) {
            messages.accept("not copied: " + new Key(key) + ": the target holds another value");
        }
    }

    void failed(ByteString key, String why) {
        failed++;
        messages.accept("failed: " + new Key(key) + ": " + why);
    }

    public boolean hasDifferent() {
        return different > 0;
    }

    public boolean isComplete() {
        return different == 0 && failed == 0;
    }

    /** @param verb says what was done with the keys, such as "copied" */
    public synchronized String line(String verb) {
        return copied
                + (copied == 1 ? " key " : " keys ")
                + verb
                + part(deleted, "deleted")
                + part(same, "already there")
                + part(expired, "expired")
                + part(different, "kept with other values")
                + part(failed, "failed");
    }

    private static String part(long keys, String what) {
        return keys == 0 ? "" : ", " + keys + " " + what;
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("copied", copied);
        json.addProperty("same", same);
        json.addProperty("expired", expired);
        json.addProperty("different", different);
        json.addProperty("failed", failed);
        return json;
    }
}
