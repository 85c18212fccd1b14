package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import dev.quorate.server.TestSize;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.StorageConfig.ReadMode;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunCursor;
import dev.quorate.server.storage.runs.RunStore;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans of buckets on real files. {@code -Dbucket.neighbours=10000000} sets the number of records beside the small bucket. */
class BucketScanTest {
    private static final int LARGE = 1;
    private static final int SMALL = 1000;
    private static final ScanBudget PAGE = new ScanBudget(192, 256 << 10);

    private static Bytes record(int bucket, int version) {
        Actor actor = new Actor(1, 1, 1);
        Sibling value = new Sibling(new Dot(actor, 1), 1, Sibling.Content.VALUE, Bytes.utf8("v" + version));
        VersionedObject object = VersionedObject.of(CausalContext.EMPTY.withInterval(actor, 1, 1, 0), List.of(value));
        return new RecordCodec().encode(new StoredRecord(new Key(bucket, Bytes.utf8("k")), object, null));
    }

    private static List<Entry> scan(RealStorageHost host, Set<Integer> buckets, KeyRange range, ScanBudget budget) {
        List<Entry> entries = new ArrayList<>();
        for (KeyRange rest = range; ; ) {
            KeyRange asked = rest;
            Page page = host.await(
                    host.<CompletionStage<Page>>onLoop(() -> host.storage().scanBuckets(buckets, asked, budget)));
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(budget.maxEntries());
            entries.addAll(page.entries());
            Bytes last = page.resumeAfter();
            if (last == null) {
                return entries;
            }
            assertThat(asked.contains(last)).isTrue();
            rest = range.after(last);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, LOOP", "2, POOL", "3, LOOP"})
    @Tag("full")
    void findsTheNewestRecordsOfItsBucketsWhileRunsAreFlushedAndMerged(int seed, ReadMode mode) {
        Random random = new Random(seed);
        List<Bytes> keys = new ArrayList<>(List.of(KeyHash.LOWEST.toBytes(), KeyHash.HIGHEST.toBytes()));
        // With the third seed, every other quarter of the first two depths stays empty.
        long used = seed == 3 ? 0x5L << 60 : 0;
        while (keys.size() < 3000) {
            keys.add(new KeyHash(random.nextLong() | used, random.nextLong()).toBytes());
        }
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        try (RealStorageHost host = new RealStorageHost(directory -> LmdbStorageContractTest.small(directory, mode))) {

            for (int round = 0; round < TestSize.of(30, 100); round++) {
                WriteBatch batch = new WriteBatch();
                // Some runs have mostly keys of the small buckets, and so no lists.
                for (int number : random.ints(
                                random.nextBoolean() ? 5 : 150, 0, random.nextInt(5) == 0 ? 120 : keys.size())
                        .distinct()
                        .toArray()) {
                    Bytes key = keys.get(number);
                    if (random.nextInt(5) == 0) {
                        batch.andDelete(Table.DATA, key);
                        model.remove(key);
                    } else {
                        Bytes record = record(number < 100 ? SMALL + number % 3 : LARGE, round);
                        batch.andPut(Table.DATA, key, record);
                        model.put(key, record);
                    }
                }
                host.commit(batch);
                if (round % 3 == 0) {
                    await().pollInterval(Duration.ofMillis(1))
                            .until(() -> !host.<Boolean>onLoop(host.storage()::isFlushing));
                }

                Set<Integer> buckets = round % 20 == 0 ? Set.of(LARGE) : Set.of(SMALL, SMALL + 1 + random.nextInt(3));
                KeyRange range = random.nextBoolean()
                        ? KeyRange.ALL
                        : new KeyRange(keys.get(random.nextInt(100)), keys.get(random.nextInt(100)));
                Predicate<Entry> wanted = entry -> buckets.contains(
                        new RecordCodec().decode(entry.value()).key().bucketId());
                List<Entry> expected = model.entrySet().stream()
                        .filter(entry -> range.contains(entry.getKey()))
                        .map(entry -> new Entry(entry.getKey(), entry.getValue()))
                        .filter(wanted)
                        .toList();
                ScanBudget budget = new ScanBudget(1 + random.nextInt(30), 1 + random.nextInt(2000));
                assertThat(scan(host, buckets, range, budget).stream()
                                .filter(wanted)
                                .toList())
                        .as("round %d", round)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void readsOnlyASmallBucketAndTheDamagedRecordsBesideManyOthers() throws IOException {
        int neighbours = Integer.getInteger("bucket.neighbours", 150_000);
        Bytes large = record(LARGE, 0);
        Bytes small = record(SMALL, 0);
        byte[] damaged = small.toByteArray();
        // The first byte of the bucket's id.
        damaged[6] ^= 1;
        long stride = Long.divideUnsigned(-1, neighbours);
        var sorted = IntStream.range(0, neighbours)
                .mapToObj(number -> new WriteBatch.TableMutation(
                        Table.DATA,
                        new KeyHash(number * stride, number * stride).toBytes(),
                        number == 7 ? Bytes.owning(damaged) : number % (neighbours / 1000) == 0 ? small : large));
        try (RealStorageHost host = new RealStorageHost(BucketScanTest::withLargeTables)) {
            RunStore store = host.storage().shared().tables.runs();
            store.replace(
                    List.of(), store.write(RunCursor.of(sorted.iterator()), 0, 1, range -> true, Pace.FULL_SPEED));
            WriteBatch inMemory = new WriteBatch();
            IntStream.range(0, 15_000)
                    .forEach(number -> inMemory.andPut(Table.DATA, new KeyHash(1, number).toBytes(), large));
            host.commit(inMemory.andPut(Table.DATA, new KeyHash(2, 0).toBytes(), small));

            List<Entry> bySlot = new ArrayList<>();
            for (int slot = 0; slot < 1024; slot++) {
                bySlot.addAll(scan(host, Set.of(SMALL), KeyRange.ofSlots(slot, slot + 1, 10), PAGE));
            }

            assertThat(bySlot.stream().map(Entry::value)).hasSize(1002).containsOnly(small, Bytes.owning(damaged));
            assertThat(store.counts().blocksRead.sum()).isLessThan(2 * 1002);
            assertThat(scan(host, Set.of(SMALL), KeyRange.ALL, PAGE)).isEqualTo(bySlot);
        }
    }

    private static StorageConfig withLargeTables(Path directory) {
        return new StorageConfig(
                directory,
                8 << 20,
                2 << 20,
                32 << 20,
                Duration.ofHours(1),
                0,
                0,
                0,
                ReadMode.POOL,
                2,
                Patience.LIMIT,
                0);
    }
}
