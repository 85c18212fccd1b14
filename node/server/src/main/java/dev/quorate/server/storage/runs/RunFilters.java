package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Bloom filters of one run. They stay in its map, and each is verified at its first use. A damaged one is ignored (rules.md R7). */
final class RunFilters {
    private static final Logger LOG = LoggerFactory.getLogger(RunFilters.class);

    private static final byte UNVERIFIED = 0;
    private static final byte SOUND = 1;
    private static final byte DAMAGED = 2;

    private final Path file;
    private final long runId;
    private final ByteBuffer[] tagged;
    private final ByteBuffer[] filters;
    // Two numbers for each filter: the last hash of its span.
    private final long[] ends;
    // Threads that race write the same value.
    private final byte[] states;
    private final int count;

    /** Reads only the keys of the table. */
    RunFilters(Path file, RunTable table, RunInfo info) {
        long entries = info.entries();
        this.runId = info.id();
        int expected = Math.toIntExact((entries - 1) / BloomFilter.MOST_KEYS + 1);
        this.file = file;
        this.filters = new ByteBuffer[expected];
        this.tagged = new ByteBuffer[expected];
        this.ends = new long[2 * expected];
        this.states = new byte[expected];
        int found = 0;
        for (KeyHash from = KeyHash.LOWEST;
                found < expected;
                from = end(found++).next()) {
            RunTable.SpanValue next = table.ceiling(from.high(), from.low());
            int length = next == null ? 0 : next.tagged().limit() - RunTable.TAG_BYTES;
            if (next == null || !isFilter(length, entries - (long) found * BloomFilter.MOST_KEYS)) {
                break;
            }
            ends[2 * found] = next.last().high();
            ends[2 * found + 1] = next.last().low();
            tagged[found] = next.tagged();
            filters[found] = next.tagged().slice(RunTable.TAG_BYTES, length);
        }
        this.count = found;
        if (found < expected) {
            warn();
        }
    }

    private static boolean isFilter(int length, long remainingKeys) {
        int keys = (int) Math.min(remainingKeys, BloomFilter.MOST_KEYS);
        return length == BloomFilter.length(keys, BloomFilter.BITS_PER_KEY)
                || length == BloomFilter.length(keys, BloomFilter.OLDEST_BITS_PER_KEY);
    }

    boolean mayHold(long high, long low) {
        int number = numberFor(high, low);
        return number == count || !isSound(number) || BloomFilter.mayHold(filters[number], high, low);
    }

    boolean isKnownToLack(long high, long low) {
        int number = numberFor(high, low);
        return number < count && states[number] == SOUND && !BloomFilter.mayHold(filters[number], high, low);
    }

    private int numberFor(long high, long low) {
        int from = 0;
        int to = count;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (RunCursor.compare(ends[2 * middle], ends[2 * middle + 1], high, low) < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private boolean isSound(int number) {
        byte state = states[number];
        if (state == UNVERIFIED) {
            Prefetch.from(filters[number], filters[number].limit());
            KeyHash from = number == 0 ? KeyHash.LOWEST : end(number - 1).next();
            state = RunTable.untagged(tagged[number], runId) != null
                            && BloomFilter.isSound(filters[number], from, end(number))
                    ? SOUND
                    : DAMAGED;
            states[number] = state;
            if (state == DAMAGED) {
                warn();
            }
        }
        return state == SOUND;
    }

    private KeyHash end(int number) {
        return new KeyHash(ends[2 * number], ends[2 * number + 1]);
    }

    private void warn() {
        LOG.warn(
                "a Bloom filter of {} is damaged. No data is lost, and the next merge replaces the filter. Next: check the disk",
                file);
    }
}
