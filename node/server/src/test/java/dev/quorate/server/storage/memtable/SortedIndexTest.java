package dev.quorate.server.storage.memtable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SortedIndexTest {
    private static final int ENTRIES = 20_000;
    private static final int OWNER_BYTES = 4;
    private static final int PAGE = 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<byte[]> keys = new ArrayList<>();
    private long comparisons;
    private final SortedIndex.Keys counted = new SortedIndex.Keys() {
        @Override
        public int compare(long left, long right) {
            return compare(left, keys.get((int) right));
        }

        @Override
        public int compare(long address, byte[] key) {
            comparisons++;
            return Arrays.compareUnsigned(keys.get((int) address), key);
        }
    };

    /** While each page of hints sorted all of them, a node that handed over a hundred thousand was busy with that for seconds. */
    @Test
    void aPageSortsLittleAlthoughAllKeysBeginAlike() {
        SortedIndex index = indexOfOneOwner();
        byte[] middle = {0, 0, 0, 3, (byte) 0x80};

        PrimitiveIterator.OfLong page = index.walk(new KeyRange(Bytes.owning(middle), null), false, false);
        for (int i = 0; i < 64; i++) {
            page.nextLong();
        }

        assertThat(comparisons).isLessThan(ENTRIES / 10);
    }

    @Test
    void pagesBetweenAdditionsCompareFewKeysOfALargeBin() {
        SortedIndex index = indexOfOneBin();
        int rounds = 2 * SortedBin.MOST_RECENT;

        comparisons = 0;
        for (int round = 0; round < rounds; round++) {
            add(index);
            readPage(index, round % 2 == 0, false);
        }

        // Four binary searches of 10 to 15 steps, and two comparisons for each key of the page.
        assertThat(comparisons / rounds).isLessThan(4 * 15 + 2 * PAGE + 10);
    }

    @Test
    @Tag("full")
    void noStepSortsAllOfALargeBin() {
        SortedIndex index = new SortedIndex(0, counted);
        long most = 0;
        for (int i = 0; i < 5 * ENTRIES; i++) {
            comparisons = 0;
            add(index);
            most = Math.max(most, comparisons);
        }
        comparisons = 0;
        readPage(index, true, false);

        assertThat(Math.max(most, comparisons)).isLessThan(30L * SortedBin.MOST_RECENT);
    }

    @Test
    void aFrozenBinIsSortedOnce() {
        SortedIndex index = indexOfOneBin();
        readPage(index, false, true);

        comparisons = 0;
        readPage(index, true, true);

        assertThat(comparisons).isLessThan(2 * 15 + 2 * PAGE + 10);
    }

    @Test
    void aClearedIndexIsEmptyAndCanBeFilledAgain() {
        for (boolean keepArrays : new boolean[] {true, false}) {
            SortedIndex index = indexOfOneOwner();
            // After the second time nothing is left of this owner's, not even empty bins.
            for (int generation = 0; generation < 3; generation++) {
                index.clear(keepArrays);
                assertThat(index.walk(KeyRange.ALL, false, false)).isExhausted();
            }
            index.add(keys.get(7), 7);
            assertThat(index.walk(KeyRange.ALL, false, false)).toIterable().containsExactly(7L);
        }
    }

    @Test
    void aPrefixOfMoreThanFourBytesIsRefused() {
        assertThatThrownBy(() -> new SortedIndex(5, counted))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a prefix of 5 bytes; 0 to 4");
    }

    private void readPage(SortedIndex index, boolean descending, boolean frozen) {
        Bytes border = Bytes.owning(keys.get(random.nextInt(keys.size())));
        KeyRange range = descending ? KeyRange.ALL.before(border) : KeyRange.ALL.after(border);
        PrimitiveIterator.OfLong page = index.walk(range, descending, frozen);
        for (int i = 0; i < PAGE && page.hasNext(); i++) {
            page.nextLong();
        }
    }

    private SortedIndex indexOfOneOwner() {
        return filled(new SortedIndex(OWNER_BYTES, counted));
    }

    private SortedIndex indexOfOneBin() {
        return filled(new SortedIndex(0, counted));
    }

    private SortedIndex filled(SortedIndex index) {
        for (int i = 0; i < ENTRIES; i++) {
            add(index);
        }
        return index;
    }

    private void add(SortedIndex index) {
        byte[] key = new byte[OWNER_BYTES + Long.BYTES];
        random.nextBytes(key);
        Arrays.fill(key, 0, OWNER_BYTES - 1, (byte) 0);
        key[OWNER_BYTES - 1] = 3;
        keys.add(key);
        index.add(key, keys.size() - 1);
    }
}
