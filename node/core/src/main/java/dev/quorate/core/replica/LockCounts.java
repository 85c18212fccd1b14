package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How many intents that write one shard has stored or granted since its start, for each bucket (changes.md X14). Confined to the event loop. */
public final class LockCounts {
    private final ChangeLog log;
    private final SortedMap<Integer, Long> byBucket = new TreeMap<>();

    LockCounts(ChangeLog log) {
        this.log = log;
    }

    /** Whether the record has an intent that writes, which the one before it lacks. */
    static boolean locksForWrite(@Nullable StoredRecord held, StoredRecord record) {
        Intent intent = intentOf(record);
        return intent != null && intent.next() != null && !intent.equals(intentOf(held));
    }

    private static @Nullable Intent intentOf(@Nullable StoredRecord record) {
        return record != null && RegisterState.isLocked(record.object())
                ? RegisterState.of(record.object()).intent()
                : null;
    }

    /** For every record that is stored, in whichever way. */
    void stored(@Nullable StoredRecord held, StoredRecord record) {
        if (locksForWrite(held, record)) {
            count(record.key());
        }
    }

    /**
     * Call before this shard answers a lock for a write. It has stored the intent earlier, when a read at the other owners could still miss it. The owner
     * that has completed the majority since may be the one that a backup does not reach.
     */
    public void granted(Key key, KeyHash hash) {
        count(key);
        log.logLockAgain(key, hash);
    }

    private void count(Key key) {
        byBucket.merge(key.bucketId(), 1L, Long::sum);
    }

    /** A copy, by the id of the bucket. */
    public SortedMap<Integer, Long> byBucket() {
        return new TreeMap<>(byBucket);
    }
}
