package dev.quorate.core.changelog;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.ChangeLog;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.ExpiryTable;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import java.util.List;

/** Logs the keys of change feeds in which something has expired (changes.md X7). Confined to the event loop. */
final class ExpiryWalk {
    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeLog log;
    private final ExpiryTable table;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter logged;
    private boolean running;

    ExpiryWalk(LocalReplica local, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.log = local.changes();
        this.table = log.expiries();
        this.throttle = throttle;
        this.logged = node.metrics().counter("changes_expiries_total", "Expiries logged for change feeds");
    }

    void tick() {
        if (!running) {
            running = true;
            int nowSeconds = local.nowSeconds();
            walk(table.beginWalk(nowSeconds), nowSeconds);
        }
    }

    private void walk(DueTable.Reminder after, int lastSeconds) {
        Watched.whenComplete(table.page(after, lastSeconds), node.loop(), (page, failure) -> {
            if (page == null || !mayWrite()) {
                table.revisit(after.seconds());
                running = false;
                return;
            }
            List<DueTable.Reminder> reminders = page.reminders();
            RecordWalk.over(
                    local,
                    reminders.stream().map(DueTable.Reminder::hash).toList(),
                    (index, lookup) -> meet(reminders.get(index), lookup),
                    () -> {
                        DueTable.Reminder last = page.last();
                        if (last == null) {
                            running = false;
                        } else {
                            throttle.after(
                                    BackgroundActivity.CHANGES, reminders.size(), 0, () -> walk(last, lastSeconds));
                        }
                    });
        });
    }

    private boolean mayWrite() {
        return node.storage().refusal(Storage.WriteKind.BACKGROUND_DELETE) == null;
    }

    private void meet(DueTable.Reminder reminder, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged || !mayWrite()) {
            table.revisit(reminder.seconds());
            return;
        }
        WriteBatch batch = new WriteBatch();
        table.delete(batch, reminder);
        if (lookup instanceof Lookup.Found found && log.feedOf(found.record()).isOn()) {
            int expiry = ChangeLog.nextExpiry(found.record());
            if (expiry <= local.nowSeconds()) {
                logged.increment();
                log.logAgain(batch, reminder.hash(), found.record());
                return;
            }
            table.add(batch, expiry, reminder.hash());
        }
        node.commitWithoutWaiting(batch);
    }
}
