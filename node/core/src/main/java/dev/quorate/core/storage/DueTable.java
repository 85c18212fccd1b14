package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The records that have ended or will end, by time. An entry is a reminder, not a fact: each such record has one at or before its time, and whatever
 * meets an entry looks at the record, then uses, moves or drops it. So writing or touching a session again adds nothing here.
 */
public record DueTable(Storage storage, Schedule schedule) {
    /** For a record that needs no entry. */
    public static final int NEVER = Sibling.NO_EXPIRY;

    private static final int PAGE_ENTRIES = 1024;
    private static final int PAGE_BYTES = 1 << 20;

    /** Says when a record ends. */
    public interface Schedule {
        /** In seconds since 2020, and not before now; or {@link #NEVER}. */
        int dueSeconds(StoredRecord record);
    }

    /** One entry. */
    public record Reminder(int seconds, KeyHash hash) {
        private static Reminder of(Bytes key) {
            return new Reminder(key.asReadOnlyBuffer().getInt(), HintTable.hashIn(key));
        }

        private Bytes key() {
            return HintTable.prefix(seconds).concat(hash.toBytes());
        }
    }

    /** @param last the place to continue; null at the end */
    public record DuePage(
            List<Reminder> reminders, @Nullable Reminder last) {}

    /** Adds what the change of a record needs to its batch. {@code held} is null if there was none, or it had no entry. */
    public void index(WriteBatch batch, KeyHash hash, @Nullable StoredRecord held, StoredRecord record) {
        int seconds = schedule.dueSeconds(record);
        if (seconds != NEVER && (held == null || schedule.dueSeconds(held) > seconds)) {
            batch.andPut(Table.DUE, new Reminder(seconds, hash).key(), Bytes.EMPTY);
        } else if (seconds == NEVER && held != null && RegisterState.isLocked(held.object())) {
            forgetLock(
                    batch,
                    hash,
                    Objects.requireNonNull(RegisterState.of(held.object()).intent()));
        }
    }

    /** A lock is due at once, and usually ends milliseconds later. If its entry has another second than its intent, the scan drops it. */
    private void forgetLock(WriteBatch batch, KeyHash hash, Intent intent) {
        long seconds = intent.lockedMillis() / 1000 - Sibling.EPOCH_SECONDS;
        if (seconds > 0 && seconds < NEVER) {
            delete(batch, new Reminder((int) seconds, hash));
        }
    }

    public void delete(WriteBatch batch, Reminder reminder) {
        batch.andDelete(Table.DUE, reminder.key());
    }

    /** Entries before that second, oldest first. {@code after} null begins. */
    public CompletionStage<DuePage> page(@Nullable Reminder after, int beforeSeconds, int most) {
        Storage.ScanBudget budget = new Storage.ScanBudget(Math.min(most, PAGE_ENTRIES), PAGE_BYTES);
        Storage.KeyRange due = new Storage.KeyRange(Bytes.EMPTY, HintTable.prefix(beforeSeconds));
        return storage.scan(Table.DUE, after == null ? due : due.after(after.key()), budget)
                .thenApply(page -> {
                    Bytes last = page.resumeAfter();
                    return new DuePage(
                            page.entries().stream()
                                    .map(entry -> Reminder.of(entry.key()))
                                    .toList(),
                            last == null ? null : Reminder.of(last));
                });
    }
}
