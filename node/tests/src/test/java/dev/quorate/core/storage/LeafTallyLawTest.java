package dev.quorate.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.LeafTally.Digest;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeafTallyLawTest {
    private static final int KEYS = 12;
    private static final int PAGE = 3;

    private final TreeMap<KeyHash, Digest> records = new TreeMap<>();

    @Test
    void endsWithTheSumOfThePresentRecordsWhetherOrNotAPageShowsAWrite() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            records.clear();
            write(random, KEYS, new LeafTally());
            LeafTally tally = new LeafTally();
            for (int first = 0; first < KEYS; first += PAGE) {
                KeyHash last = new KeyHash(0, first + PAGE - 1L);
                write(random, random.nextInt(4), tally);
                Map<KeyHash, Digest> page = new TreeMap<>(records.subMap(new KeyHash(0, first), last.next()));
                write(random, random.nextInt(4), tally);
                tally.addPage(page, last);
            }
            long xor = records.values().stream().mapToLong(Digest::value).reduce(0, (one, other) -> one ^ other);
            assertThat(tally.sum()).as("seed %d", seed).isEqualTo(new MerkleTree.Root(xor, records.size()));
        }
    }

    private void write(Random random, int count, LeafTally tally) {
        for (int write = 0; write < count; write++) {
            int key = random.nextInt(KEYS);
            KeyHash hash = new KeyHash(0, key);
            Digest after = random.nextInt(3) == 0 ? null : new Digest(key % 2, random.nextLong());
            tally.replaced(hash, after == null ? records.remove(hash) : records.put(hash, after), after);
        }
    }
}
