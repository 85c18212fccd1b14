package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import org.jspecify.annotations.Nullable;

/** Up to 65,536 keys whose entries no reader has passed. A key may push another one out, which is then logged once more. Confined to the event loop. */
final class LoggedKeys {
    private static final int PLACES = 1 << 16;

    // Two words of the hash for each place. The generation is added to the second, so clearing touches no memory.
    private long @Nullable [] hashes;
    private long generation;

    /** Returns false if it has the key already. */
    boolean add(KeyHash hash) {
        if (hashes == null) {
            hashes = new long[2 * PLACES];
        }
        int at = 2 * ((int) hash.low() & PLACES - 1);
        boolean known = hashes[at] == hash.high() && hashes[at + 1] == hash.low() + generation;
        hashes[at] = hash.high();
        hashes[at + 1] = hash.low() + generation;
        return !known;
    }

    void clear() {
        generation++;
    }
}
