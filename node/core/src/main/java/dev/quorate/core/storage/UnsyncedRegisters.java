package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Counts the changes of linearizable keys that the log has not synced yet, so that a read need not wait for the writes of other keys. Keys share
 * counters, which at worst makes a read wait in vain. Confined to the event loop.
 */
final class UnsyncedRegisters {
    private static final int COUNTERS = 4096;

    private final int[] changes = new int[COUNTERS];

    void committed(KeyHash hash, @Nullable StoredRecord record, CompletionStage<Storage.Durable> durable) {
        if (record != null && Ballots.areIn(record.object())) {
            int index = indexOf(hash);
            changes[index]++;
            var unused = durable.thenRun(() -> changes[index]--);
        }
    }

    boolean mayContain(KeyHash hash) {
        return changes[indexOf(hash)] != 0;
    }

    private static int indexOf(KeyHash hash) {
        return Math.floorMod(hash.low(), COUNTERS);
    }
}
