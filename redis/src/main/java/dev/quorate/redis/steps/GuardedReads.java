package dev.quorate.redis.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.commands.KeyState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The other keys that a connection has read while it watches an absent one. That may be a lock, which can come and go without a trace while its holder changes
 * them. So the transaction checks their versions instead. Confined to the loop, except that a worker may ask {@link #areUnchanged} after {@link #settle}.
 */
final class GuardedReads {
    private static final class Read {
        final Key key;
        long version = Drafts.UNWRITTEN;

        Read(Key key) {
            this.key = key;
        }

        void note(Drafts<KeyState> drafts) {
            if (version == Drafts.UNWRITTEN) {
                version = drafts.version(key);
            }
        }
    }

    private final WatchMemory memory;
    private final Map<Key, Read> reads = new LinkedHashMap<>();
    private long nameBytes;

    /** Why a read is missing here. */
    private @Nullable Refusal excess;

    GuardedReads(WatchMemory memory) {
        this.memory = memory;
    }

    /** Returns what the reading unit has to call; null if there is nothing to note. A key keeps the version of its first read. */
    @Nullable
    Consumer<Drafts<KeyState>> add(List<Key> keys) {
        List<Key> added = keys.stream().filter(key -> !reads.containsKey(key)).toList();
        long addedNameBytes = WatchMemory.nameBytesOf(added);
        if (excess == null) {
            excess = Limits.excessOfKeys(reads.size() + added.size(), nameBytes + addedNameBytes);
        }
        if (excess != null || keys.isEmpty()) {
            return null;
        }
        memory.take(added);
        nameBytes += addedNameBytes;
        List<Read> ofUnit =
                keys.stream().map(key -> reads.computeIfAbsent(key, Read::new)).toList();
        return drafts -> ofUnit.forEach(read -> read.note(drafts));
    }

    void remove(List<Key> keys) {
        List<Key> known = keys.stream().filter(reads::containsKey).toList();
        known.forEach(reads::remove);
        nameBytes -= WatchMemory.nameBytesOf(known);
        memory.release(known);
    }

    void clear() {
        remove(List.copyOf(reads.keySet()));
        excess = null;
    }

    /**
     * Drops the reads that have no version yet, since the client has sent its transaction without their replies.
     *
     * @throws Refusal if the reads have exceeded the limits of a transaction
     */
    void settle() {
        if (excess != null) {
            throw excess;
        }
        remove(reads.values().stream()
                .filter(read -> read.version == Drafts.UNWRITTEN)
                .map(read -> read.key)
                .toList());
    }

    Set<Key> keys() {
        return reads.keySet();
    }

    boolean areUnchanged(Drafts<KeyState> drafts) {
        return reads.values().stream().allMatch(read -> drafts.version(read.key) == read.version);
    }
}
