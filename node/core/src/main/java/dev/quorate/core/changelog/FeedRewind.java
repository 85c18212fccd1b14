package dev.quorate.core.changelog;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.ChangeLog;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.replica.SweepPace;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.List;

/**
 * One repair of a shard's change feeds after the time has gone back (clocks.md Z5). Cursors and entries of the log are ahead of all changes to come, and
 * values are alive whose expiry has been reported. So it empties the log, makes all cursors expire, and then looks for such values. After a crash it
 * begins again. Confined to the event loop.
 */
final class FeedRewind {
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeLog log;
    private final BackgroundThrottle throttle;
    private boolean superseded;
    private boolean repeatsPage;

    FeedRewind(LocalReplica local, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.log = local.changes();
        this.throttle = throttle;
    }

    /** Cursors expire only after the log is empty, since one that was made earlier may need the removed entries. */
    void begin(ChangeTrim trim) {
        log.suspend(true);
        trim.wipe(() -> {
            // Keys that were logged during the wipe have lost their entries too.
            log.suspend(true);
            restartFeeds();
        });
    }

    /** The time has gone back once more, and another repair takes over. */
    void supersede() {
        superseded = true;
    }

    private void restartFeeds() {
        local.whole().restartFeeds(COMMIT_TIMEOUT, committed -> {
            if (superseded) {
                return;
            }
            if (committed) {
                resume();
            } else {
                node.timers().after(RETRY, this::restartFeeds);
            }
        });
    }

    private void resume() {
        log.suspend(false);
        walk(Storage.KeyRange.ALL);
    }

    private void walk(Storage.KeyRange rest) {
        Watched.whenComplete(node.storage().scan(Table.DATA, rest, SweepPace.PAGE), node.loop(), (page, failure) -> {
            if (page == null) {
                node.timers().after(RETRY, () -> walk(rest));
                return;
            }
            List<KeyHash> hashes = page.entries().stream()
                    .filter(entry -> {
                        StoredRecord record = local.records().decode(entry);
                        return record != null && isMisdated(record);
                    })
                    .map(entry -> KeyHash.fromBytes(entry.key()))
                    .toList();
            repeatsPage = false;
            RecordWalk.over(
                    local, hashes, (index, lookup) -> meet(hashes.get(index), lookup), () -> passed(rest, page));
        });
    }

    /** Whether the record has changed in the future, or counts an expiry as logged that had not passed when the time went back. */
    private boolean isMisdated(StoredRecord record) {
        int rewoundSeconds = local.clockMark().rewoundSeconds();
        return log.feedOf(record).isOn()
                && (record.changedSeconds() > log.nowSeconds()
                        || ChangeLog.nextExpiry(record.changedAt(rewoundSeconds)) <= record.changedSeconds());
    }

    private boolean mayWrite() {
        return node.storage().refusal(Storage.WriteKind.BACKGROUND) == null;
    }

    private void meet(KeyHash hash, Lookup lookup) {
        if (lookup instanceof Lookup.Damaged || !mayWrite()) {
            repeatsPage = true;
        } else if (lookup instanceof Lookup.Found found && isMisdated(found.record())) {
            log.logAgain(new WriteBatch(), hash, found.record());
        }
    }

    private void passed(Storage.KeyRange rest, Storage.Page page) {
        if (superseded) {
            return;
        }
        if (repeatsPage || !mayWrite()) {
            node.timers().after(RETRY, () -> walk(rest));
        } else if (page.resumeAfter() != null) {
            Storage.KeyRange next = Storage.KeyRange.ALL.after(page.resumeAfter());
            SweepPace.after(page, throttle, () -> walk(next));
        } else {
            WriteBatch batch = new WriteBatch();
            local.clockMark().feedsRepairedIn(batch);
            node.commitWithoutWaiting(batch);
        }
    }
}
