package dev.quorate.core.gc;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.version.Tally;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Eligible keys of one span, which one message carries. They are kept as plain numbers, of 24 bytes a key. */
final class KeyBatch {
    static final int MAX_KEYS = 4096;

    private static final int WORDS = 3;

    // By position, for the few keys that are counters to fold.
    private final SortedMap<Integer, Tally.Cut> cuts = new TreeMap<>();
    private final Span span;
    private final boolean linked;
    private long[] words = new long[WORDS * 4];
    private int size;
    private int oldestSeconds = DueTable.NEVER;

    KeyBatch(Span span, boolean linked) {
        this.span = span;
        this.linked = linked;
    }

    void add(KeyDigest key, int endedSeconds) {
        KeyHash hash = key.hash();
        // An outsider of the span has not voted on any other key (rules.md G12).
        Check.state(span.contains(hash), "a key lies outside of %s", span);
        if (key.cut() != null) {
            cuts.put(size, key.cut());
        }
        int at = WORDS * size++;
        if (at == words.length) {
            words = Arrays.copyOf(words, 2 * at);
        }
        words[at] = hash.high();
        words[at + 1] = hash.low();
        words[at + 2] = key.digest();
        oldestSeconds = Math.min(oldestSeconds, endedSeconds);
    }

    /** In the order of their hashes, neighbours share a block of storage, and their removals share an entry of the log. */
    KeyBatch sorted() {
        List<KeyDigest> keys = keys(all());
        keys.sort(Comparator.comparing(KeyDigest::hash));
        KeyBatch sorted = new KeyBatch(span, linked);
        sorted.words = new long[WORDS * size];
        keys.forEach(key -> sorted.add(key, oldestSeconds));
        return sorted;
    }

    /** False for {@link LocalKeys}. */
    boolean concernsLinks() {
        return linked;
    }

    int size() {
        return size;
    }

    /** When its oldest key ended. */
    int oldestSeconds() {
        return oldestSeconds;
    }

    /** Those at the given positions. */
    List<KeyDigest> keys(BitSet positions) {
        List<KeyDigest> keys = new ArrayList<>(positions.cardinality());
        for (int i = positions.nextSetBit(0); i >= 0; i = positions.nextSetBit(i + 1)) {
            keys.add(new KeyDigest(
                    new KeyHash(words[WORDS * i], words[WORDS * i + 1]), words[WORDS * i + 2], cuts.get(i)));
        }
        return keys;
    }

    Span span() {
        return span;
    }

    BitSet all() {
        BitSet all = new BitSet(size);
        all.set(0, size);
        return all;
    }

    void write(ByteWriter out) {
        out.varint(span.firstLeaf());
        out.varint(span.lastLeaf());
        out.varint(linked ? 1 : 0);
        out.varint(oldestSeconds);
        out.varint(cuts.size());
        cuts.forEach((position, cut) -> {
            out.varint(position);
            out.varint(cut.cluster());
            out.fixed64(cut.epoch());
        });
        byte[] bytes = new byte[Long.BYTES * WORDS * size];
        ByteBuffer.wrap(bytes).asLongBuffer().put(words, 0, WORDS * size);
        out.sized(Bytes.owning(bytes));
    }

    static KeyBatch read(ByteReader in) {
        KeyBatch batch = new KeyBatch(new Span((int) in.varint(), (int) in.varint()), in.varint() == 1);
        batch.oldestSeconds = (int) in.varint();
        for (long left = in.varint(); left > 0; left--) {
            batch.cuts.put((int) in.varint(), new Tally.Cut((int) in.varint(), in.fixed64()));
        }
        LongBuffer words = in.sized("bytes of keys").asReadOnlyBuffer().asLongBuffer();
        batch.size = words.remaining() / WORDS;
        batch.words = new long[words.remaining()];
        words.get(batch.words);
        return batch;
    }
}
