package dev.quorate.server.storage.memtable;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MemoryTableTest {
    /** Keys of one, two and many bytes, so that shelves are empty, shared and crossed, beginnings that many share; values outgrow their place; each table is used three times. */
    @Test
    @Tag("full")
    void equalsASortedMapLaw() {
        forEachSeed(500, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Table of = random.nextBoolean() ? Table.DATA : Table.HINTS;
            MemoryTable table = new MemoryTable();
            for (int generation = 0; generation < 3; generation++) {
                checkGeneration(table, of, random);
                table.beginAgain();
                assertThat(table.isEmpty()).isTrue();
                assertThat(table.bytes()).isZero();
                assertThat(table.writtenBytes()).isZero();
                assertThat(table.range(Table.MERKLE, KeyRange.ALL)).isExhausted();
            }
        });
    }

    /** The keys of a group share a bin, which sorts its additions in steps. They come in rising, falling or random order. */
    @Test
    void aLargeGroupEqualsASortedMapLaw() {
        forEachSeed(30, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            MemoryTable table = new MemoryTable();
            for (int generation = 0; generation < 2; generation++) {
                NavigableMap<Bytes, TableMutation> expected = new TreeMap<>();
                int slope = random.nextInt(3) - 1;
                int steps = random.nextInt(1, 4 * SortedBin.MOST_RECENT);
                for (int step = 1; step <= steps; step++) {
                    Bytes key = keyInGroup(slope == 0 ? random.nextInt(10_000) : 5000 + slope * step);
                    WriteBatch batch = random.nextInt(5) == 0
                            ? new WriteBatch().andDelete(Table.ORDER, key)
                            : WriteBatch.put(Table.ORDER, key, Bytes.utf8("v" + step));
                    expected.put(key, batch.changes().get(0));
                    table.apply(step, batch);
                    if (random.nextInt(400) == 0) {
                        checkRange(table, Table.ORDER, expected, rangeInGroup(random));
                    }
                }
                table.freeze();
                checkRange(table, Table.ORDER, expected, rangeInGroup(random));
                checkRange(table, Table.ORDER, expected, KeyRange.ALL);
                table.beginAgain();
            }
        });
    }

    private static Bytes keyInGroup(int number) {
        return KeyRange.below("group").key(number);
    }

    private static KeyRange rangeInGroup(SplittableRandom random) {
        return new KeyRange(keyInGroup(random.nextInt(6000)), keyInGroup(random.nextInt(4000, 10_000)));
    }

    private static void checkGeneration(MemoryTable table, Table of, SplittableRandom random) {
        NavigableMap<Bytes, TableMutation> expected = new TreeMap<>();
        for (int step = 1; step <= 100; step++) {
            Bytes key = anyKey(of, random);
            WriteBatch batch = random.nextInt(5) == 0
                    ? new WriteBatch().andDelete(of, key)
                    : WriteBatch.put(of, key, Bytes.utf8("v" + step + "+".repeat(40 * random.nextInt(4))));
            expected.put(key, batch.changes().get(0));
            table.apply(step, batch.andAdd(new LeafDelta(random.nextInt(LeafSums.LEAVES), step, 1)));
            if (step == 80 && random.nextBoolean()) {
                table.freeze();
                break;
            }
            if (random.nextInt(10) == 0) {
                checkRange(table, of, expected, random);
            }
        }
        for (int i = 0; i < 10; i++) {
            checkRange(table, of, expected, random);
        }
        Bytes key = anyKey(of, random);
        assertThat(table.get(of, key)).isEqualTo(expected.get(key));
        assertThat(table.get(Table.META, key)).isNull();
    }

    @Test
    void aTableGrowsIntoTheChunksOfAFlushedOneUnlessThatHasAReader() {
        MemoryTables tables = new MemoryTables(8 << 20);
        fill(tables, 1);
        MemoryTable read = tables.freeze(1);
        read.pin();
        fill(tables, 2);
        MemoryTable unread = tables.freeze(2);

        tables.flushedUpTo(2);
        fill(tables, 3);

        assertThat(unread.isEmpty()).isTrue();
        assertThat(read.range(Table.META, KeyRange.ALL))
                .toIterable()
                .hasSize(300)
                .allMatch(change -> valueOf(1).equals(change.value()));
        tables.unpin(read);
        assertThat(read.isEmpty()).isTrue();
        assertThat(tables.active().range(Table.META, KeyRange.ALL))
                .toIterable()
                .hasSize(300)
                .allMatch(change -> valueOf(3).equals(change.value()));
    }

    private static void fill(MemoryTables tables, int lsn) {
        for (int key = 0; key < 300; key++) {
            tables.apply(lsn, WriteBatch.put(Table.META, Bytes.utf8("k" + key), valueOf(lsn)));
        }
    }

    private static Bytes valueOf(int lsn) {
        return Bytes.utf8(Integer.toString(lsn).repeat(8_000));
    }

    @Test
    void countsItsEntriesAndAllWrites() {
        MemoryTable table = new MemoryTable();
        assertThat(table.isEmpty()).isTrue();
        table.apply(7, WriteBatch.put(Table.DATA, Bytes.utf8("key"), Bytes.owning(new byte[100])));
        long first = table.bytes();
        table.apply(8, WriteBatch.put(Table.DATA, Bytes.utf8("key"), Bytes.owning(new byte[100])));
        assertThat(first).isGreaterThan(103);
        assertThat(table.bytes()).isEqualTo(first);
        assertThat(table.writtenBytes()).isEqualTo(206);
        table.apply(9, new WriteBatch().andDelete(Table.DATA, Bytes.utf8("key")));
        assertThat(table.bytes()).as("the room stays until the table goes").isEqualTo(first);
        table.apply(10, WriteBatch.put(Table.DATA, Bytes.utf8("key"), Bytes.owning(new byte[200])));
        assertThat(table.bytes()).as("the old room too").isGreaterThan(first + 200);
        assertThat(table.lastLsn()).isEqualTo(10);
    }

    private static void checkRange(
            MemoryTable table, Table of, NavigableMap<Bytes, TableMutation> expected, SplittableRandom random) {
        Bytes from = random.nextInt(4) == 0 ? Bytes.EMPTY : anyKey(of, random);
        @Nullable Bytes end = random.nextInt(4) == 0 ? null : anyKey(of, random);
        checkRange(table, of, expected, new KeyRange(from, end));
    }

    private static void checkRange(
            MemoryTable table, Table of, NavigableMap<Bytes, TableMutation> expected, KeyRange range) {
        List<TableMutation> found = new ArrayList<>();
        table.range(of, range).forEachRemaining(found::add);
        assertThat(found)
                .isEqualTo(expected.values().stream()
                        .filter(change -> range.contains(change.key()))
                        .toList());
        List<TableMutation> descending = new ArrayList<>();
        table.descending(of, range).forEachRemaining(descending::add);
        Collections.reverse(descending);
        assertThat(descending).isEqualTo(found);
    }

    private static Bytes anyKey(Table of, SplittableRandom random) {
        int owner = of == Table.HINTS && random.nextBoolean() ? Integer.BYTES : 0;
        byte[] key = new byte[owner + (owner > 0 ? random.nextInt(4) : 1 + random.nextInt(3))];
        if (owner > 0) {
            key[0] = (byte) (random.nextInt(4) == 0 ? 0x80 : 0);
            key[3] = (byte) random.nextInt(3);
        }
        for (int i = owner; i < key.length; i++) {
            key[i] = (byte) (random.nextBoolean() ? random.nextInt(3) : 255 - random.nextInt(3));
        }
        return Bytes.owning(key);
    }
}
