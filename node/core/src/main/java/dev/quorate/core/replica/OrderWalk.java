package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Goes through the grouped records of one leaf, and finds those that lack a sound entry in the table {@code order}. A group may have millions, so it takes a
 * few at a time and pauses in between. Confined to the event loop.
 */
final class OrderWalk {
    static final Storage.ScanBudget PAGE = new Storage.ScanBudget(64, 256 << 10);
    static final Duration PAUSE = Duration.ofMillis(1);

    private final LocalReplica local;
    private final NodeContext node;
    private final int leaf;
    private final Predicate<StoredRecord> unlisted;
    private final Consumer<Boolean> done;
    private boolean complete = true;
    private int outstanding;

    /**
     * @param unlisted receives such a record inside its update, so that it cannot change meanwhile. It returns whether it could do its work
     * @param done receives false if a record could not be read, or {@code unlisted} has returned false
     */
    OrderWalk(LocalReplica local, int leaf, Predicate<StoredRecord> unlisted, Consumer<Boolean> done) {
        this.local = local;
        this.node = local.node();
        this.leaf = leaf;
        this.unlisted = unlisted;
        this.done = done;
    }

    void begin() {
        read(LeafRebuild.rangeOf(leaf));
    }

    private void read(Storage.KeyRange range) {
        Watched.whenComplete(
                node.storage().scanBuckets(local.keyspace().groupedIds(), range, PAGE),
                node.loop(),
                (page, failure) -> {
                    if (page == null) {
                        done.accept(false);
                    } else {
                        check(range, page);
                    }
                });
    }

    private void check(Storage.KeyRange range, Storage.Page page) {
        Bytes last = page.resumeAfter();
        Runnable oneChecked = () -> {
            if (--outstanding > 0) {
                return;
            }
            if (last == null) {
                done.accept(complete);
            } else {
                node.loop().after(PAUSE, () -> read(range.after(last)));
            }
        };
        outstanding = page.entries().size() + 1;
        page.entries().forEach(entry -> check(entry, oneChecked));
        oneChecked.run();
    }

    private void check(Storage.Entry stored, Runnable then) {
        StoredRecord record = local.records().decode(stored);
        if (record == null) {
            complete = false;
            then.run();
            return;
        }
        check(KeyHash.fromBytes(stored.key()), record, then);
    }

    private void check(KeyHash hash, StoredRecord record, Runnable then) {
        Watched.whenComplete(local.records().order().lists(record), node.loop(), (listed, failure) -> {
            if (Boolean.FALSE.equals(listed)) {
                report(hash, record, then);
            } else {
                complete &= failure == null;
                then.run();
            }
        });
    }

    /** The record may have been erased with its entry since the page was read. */
    private void report(KeyHash hash, StoredRecord checked, Runnable then) {
        boolean accepted = local.records().update(hash, lookup -> {
            if (lookup instanceof Lookup.Found found
                    && IndexEntry.isEntry(checked.object())
                    && !found.record().object().equals(checked.object())) {
                // An entry of an index is not listed while it is deleted, which is no damage.
                check(hash, found.record(), then);
                return;
            }
            complete &= lookup instanceof Lookup.Found found
                    ? unlisted.test(found.record())
                    : lookup instanceof Lookup.Absent;
            then.run();
        });
        if (!accepted) {
            complete = false;
            then.run();
        }
    }
}
