package dev.quorate.cli.bulk;

import com.google.gson.JsonObject;
import dev.quorate.cli.bulk.RowListener.Result;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.Key;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** What became of the keys of one run of {@code bucket copy} or {@code backup restore}. Names the keys that were not copied as they occur. */
public final class CopyTally implements RowListener {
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

    public long deletedKeys() {
        return deleted;
    }

    @Override
    public void ended(Row row, Result result) {
        switch (result) {
            case WRITTEN -> copied++;
            case SAME -> same++;
            case EMPTY -> {
                if (row.values().isEmpty()) {
                    deleted++;
                } else {
                    expired++;
                }
            }
            case KEPT -> {
                different++;
                if (differentMet.incrementAndGet() <= DIFFERENT_NAMED) {
                    messages.accept("not copied: " + new Key(row.key()) + ": the target holds another value or expiry");
                }
            }
        }
    }

    @Override
    public void failed(Row row, String cause) {
        failed++;
        messages.accept("failed: " + new Key(row.key()) + ": " + cause);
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

    /** @param unconfirmed as {@link BulkWriter#settle} has returned it */
    public JsonObject json(long unconfirmed) {
        JsonObject json = new JsonObject();
        json.addProperty("copied", copied);
        json.addProperty("same", same);
        json.addProperty("expired", expired);
        json.addProperty("different", different);
        json.addProperty("failed", failed);
        json.addProperty("unconfirmed", unconfirmed);
        return json;
    }
}
