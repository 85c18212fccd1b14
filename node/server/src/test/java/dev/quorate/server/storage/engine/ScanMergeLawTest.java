package dev.quorate.server.storage.engine;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.TableScan;
import dev.quorate.server.storage.memtable.MemoryTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scan of buckets finds the newest of their records in the memory tables and on disk, whether the tables have lists of them or not (Q14). */
class ScanMergeLawTest {
    private static final int MAX_LISTED_KEYS = 4096;
    private static final int LARGE = 1;
    private static final int SMALL = 1000;

    private final Random random = new Random();
    private final SortedMap<Bytes, Bytes> onDisk = new TreeMap<>();
    private final SortedMap<Bytes, Bytes> model = new TreeMap<>();
    private final List<MemoryTable> newestFirst = new ArrayList<>();
    private long lsn;
    private long unlistedReads;

    @Test
    @Tag("full")
    void aScanOfBucketsEqualsTheModel() {
        forEachSeed(200, seed -> new ScanMergeLawTest().compareWithTheModel(seed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Q14_A_LIST_THAT_HAS_OVERFLOWED_IS_USED",
                "Q14_A_MARKER_IN_A_NEWER_TABLE_IS_MISSED",
                "Q14_A_DAMAGED_RECORD_IS_SKIPPED"
            })
    @WithMistakes
    void theLawCatches(String mistake) {
        assertThatThrownBy(() -> Planted.during(
                        mistake,
                        () -> LongStream.range(0, 50)
                                .forEach(seed -> new ScanMergeLawTest().compareWithTheModel(seed))))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the records of");
    }

    @Test
    void onlyABucketWithTooManyKeysIsReadWithTheOthers() {
        newestFirst.add(new MemoryTable());
        put(anyHash(), record(SMALL));
        List<Bytes> listed =
                Stream.generate(this::anyHash).limit(MAX_LISTED_KEYS).toList();
        listed.forEach(hash -> put(hash, record(LARGE)));
        listed.forEach(hash -> put(hash, record(LARGE)));
        assertThat(scan(Set.of(LARGE), KeyRange.ALL)).hasSize(MAX_LISTED_KEYS);
        assertThat(unlistedReads).isZero();

        put(anyHash(), record(LARGE));

        assertThat(scan(Set.of(SMALL), KeyRange.ALL)).hasSize(1);
        assertThat(unlistedReads).isZero();
        assertThat(scan(Set.of(LARGE), KeyRange.ALL)).hasSize(MAX_LISTED_KEYS + 1);
        assertThat(unlistedReads).isPositive();
    }

    private void compareWithTheModel(long seed) {
        random.setSeed(seed);
        List<Bytes> hashes = new ArrayList<>(List.of(KeyHash.LOWEST.toBytes(), KeyHash.HIGHEST.toBytes()));
        Stream.generate(this::anyHash).limit(60).forEach(hashes::add);
        hashes.stream().filter(hash -> random.nextBoolean()).forEach(hash -> onDisk.put(hash, anyRecord()));
        model.putAll(onDisk);
        for (int table = 0; table < 3; table++) {
            newestFirst.add(0, new MemoryTable());
            if (random.nextInt(8) == 0) {
                Bytes large = record(LARGE);
                Stream.generate(this::anyHash).limit(MAX_LISTED_KEYS).forEach(hash -> put(hash, large));
            }
            for (int round = 0; round < 3; round++) {
                random.ints(random.nextInt(20), 0, hashes.size()).forEach(number -> change(hashes.get(number)));
                Set<Integer> buckets = random.nextBoolean()
                        ? Set.of(SMALL + random.nextInt(3))
                        : Set.of(SMALL, random.nextBoolean() ? LARGE : SMALL + 1);
                KeyRange range = new KeyRange(hashes.get(random.nextInt(9)), hashes.get(random.nextInt(9)));
                range = range.isEmpty() ? KeyRange.ALL : range;
                assertThat(scan(buckets, range))
                        .as("the records of %s", buckets)
                        .isEqualTo(entriesOf(model, buckets, range).toList());
            }
            newestFirst.get(0).freeze();
        }
    }

    private void change(Bytes hash) {
        if (random.nextInt(3) == 0) {
            newestFirst.get(0).apply(++lsn, new WriteBatch().andDelete(Table.DATA, hash));
            model.remove(hash);
        } else {
            put(hash, random.nextInt(200) == 0 ? Bytes.utf8("damaged") : anyRecord());
        }
    }

    private void put(Bytes hash, Bytes record) {
        newestFirst.get(0).apply(++lsn, WriteBatch.put(Table.DATA, hash, record));
        model.put(hash, record);
    }

    private Bytes anyHash() {
        return new KeyHash(random.nextLong(), random.nextLong()).toBytes();
    }

    private Bytes anyRecord() {
        return record(random.nextInt(3) == 0 ? LARGE : SMALL + random.nextInt(2));
    }

    private Bytes record(int bucket) {
        Actor actor = new Actor(1, 1, 1);
        Sibling value = new Sibling(new Dot(actor, 1), 1, Sibling.Content.VALUE, Bytes.utf8("v" + random.nextInt()));
        VersionedObject object = VersionedObject.of(CausalContext.EMPTY.withInterval(actor, 1, 1, 0), List.of(value));
        return new RecordCodec().encode(new StoredRecord(new Key(bucket, Bytes.utf8("k")), object, null));
    }

    private static Stream<Entry> entriesOf(SortedMap<Bytes, Bytes> records, Set<Integer> buckets, KeyRange range) {
        return records.entrySet().stream()
                .filter(entry -> range.contains(entry.getKey()) && RecordCodec.mayBeIn(buckets, entry.getValue()))
                .map(entry -> new Entry(entry.getKey(), entry.getValue()));
    }

    /** In pages with random budgets, for each of which the disk covers a random part. */
    private List<Entry> scan(Set<Integer> buckets, KeyRange range) {
        List<Entry> entries = new ArrayList<>();
        for (KeyRange rest = range; !rest.isEmpty(); ) {
            int most = 1 + random.nextInt(10);
            List<Entry> read = entriesOf(onDisk, buckets, rest).limit(most).toList();
            LmdbReader.Found found = new LmdbReader.Found(
                    read, read.size() < most ? null : read.get(most - 1).key(), 0);
            ScanBudget budget = new ScanBudget(1 + random.nextInt(random.nextBoolean() ? 5 : 500), 1 << 20);
            Page page = ScanMerge.page(
                    newestFirst, TableScan.ofBuckets(buckets, rest, budget), found, reads -> unlistedReads += reads);
            // A record on disk may have been replaced by one of another bucket, which the caller skips.
            page.entries().stream()
                    .filter(entry -> RecordCodec.mayBeIn(buckets, entry.value()))
                    .forEach(entries::add);
            if (page.resumeAfter() == null) {
                break;
            }
            rest = rest.after(page.resumeAfter());
        }
        return entries;
    }
}
