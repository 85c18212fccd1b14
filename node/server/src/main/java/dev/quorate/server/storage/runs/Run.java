package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Immutable entries in the order of their hashes. Any thread may read them, under the protection of its {@link RunReader}. */
public interface Run {
    /** The answer of {@link #get} for a deletion marker. Only its identity counts. */
    Bytes DELETED = Bytes.utf8("deleted");

    RunInfo info();

    /** False only if the run has no entry for the hash. */
    boolean mayHold(long high, long low);

    /** Whether a filter that was in use before excludes the hash. Unlike {@link #mayHold}, it loads no filter from the disk. */
    default boolean isKnownToLack(long high, long low) {
        return false;
    }

    /** The record, {@link #DELETED}, or null without an entry. */
    @Nullable
    Bytes get(RunReader reader, long high, long low);

    /** Both ends are inclusive. */
    RunCursor cursor(RunReader reader, KeyHash first, KeyHash last);

    /** A hash of its range with about that share of its bytes before it, from 0 to below 1. For samples: damage may make it wrong. */
    KeyHash hashAt(double share);

    /** Call after the last read. */
    void close();

    /** The unverified {@link BucketIndex} of the span with this hash; null if the run has none. */
    default @Nullable ByteBuffer bucketIndex(KeyHash hash) {
        return null;
    }
}
