package dev.quorate.redis.steps;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Budget;
import dev.quorate.gateway.store.Key;
import java.util.Collection;

/** Counts the keys of one {@link Watch} in the memory for commands. Confined to the loop. */
final class WatchMemory {
    /** What a key takes on the heap beside its name. */
    private static final int KEY_BYTES = 256;

    /** A watch may always hold this much, so that others' large commands cannot stop small transactions. */
    private static final int SMALL_BYTES = 8 << 10;

    private final Budget budget;
    private long heldBytes;

    WatchMemory(Budget budget) {
        this.budget = budget;
    }

    static long nameBytesOf(Collection<Key> keys) {
        return keys.stream().mapToLong(key -> key.name().length).sum();
    }

    /** @throws Refusal if there is no room */
    void take(Collection<Key> keys) {
        long bytes = bytesOf(keys);
        if (heldBytes + bytes > SMALL_BYTES && !budget.hasRoom(bytes)) {
            throw new Refusal(
                    Refusal.Kind.BUSY,
                    "memory for watched keys",
                    "commands and watched keys hold " + budget.usedBytes() + " of the gateway's " + budget.limitBytes()
                            + " bytes for commands; nothing was written");
        }
        budget.take(bytes);
        heldBytes += bytes;
    }

    void release(Collection<Key> keys) {
        long bytes = bytesOf(keys);
        heldBytes -= bytes;
        budget.release(bytes);
    }

    private static long bytesOf(Collection<Key> keys) {
        return nameBytesOf(keys) + (long) KEY_BYTES * keys.size();
    }
}
