package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.DueTable.DuePage;
import dev.quorate.core.storage.DueTable.Reminder;
import java.util.concurrent.CompletionStage;

/**
 * Reminders of the expiries that change feeds still have to log (changes.md X7). As in {@link DueTable}, each such record has one at or before its time. They
 * are stored in the change log under the id 0, which no bucket has. Confined to the event loop.
 */
public final class ExpiryTable {
    private static final int NO_BUCKET = 0;

    private final Storage storage;
    // The next walk begins here, so that it does not pass the deleted reminders again.
    private int firstSeconds;

    public ExpiryTable(Storage storage) {
        this.storage = storage;
    }

    /** Adds nothing for {@link DueTable#NEVER}. */
    public void add(WriteBatch batch, int seconds, KeyHash hash) {
        if (seconds != DueTable.NEVER) {
            batch.andPut(Table.CHANGES, keyOf(new Reminder(seconds, hash)), Bytes.EMPTY);
            revisit(seconds);
        }
    }

    public void delete(WriteBatch batch, Reminder reminder) {
        batch.andDelete(Table.CHANGES, keyOf(reminder));
    }

    /** Returns the place after which a walk up to that second begins. The walk has to {@link #revisit} what it leaves. */
    public Reminder beginWalk(int lastSeconds) {
        int first = Math.min(firstSeconds, lastSeconds);
        firstSeconds = lastSeconds + 1;
        return new Reminder(Math.max(0, first - 1), KeyHash.HIGHEST);
    }

    /** The next walk includes this second. */
    public void revisit(int seconds) {
        firstSeconds = Math.min(firstSeconds, seconds);
    }

    public CompletionStage<DuePage> page(Reminder after, int lastSeconds) {
        Storage.KeyRange range = ChangeTable.between(NO_BUCKET, 0, lastSeconds).after(keyOf(after));
        return storage.scan(Table.CHANGES, range, ChangeTable.PAGE).thenApply(page -> {
            Bytes last = page.resumeAfter();
            return new DuePage(
                    page.entries().stream()
                            .map(entry -> reminderOf(entry.key()))
                            .toList(),
                    last == null ? null : reminderOf(last));
        });
    }

    private static Bytes keyOf(Reminder reminder) {
        return ChangeTable.keyOf(NO_BUCKET, reminder.seconds(), reminder.hash());
    }

    private static Reminder reminderOf(Bytes key) {
        return new Reminder((int) ChangeTable.stampIn(key), ChangeTable.hashIn(key));
    }
}
