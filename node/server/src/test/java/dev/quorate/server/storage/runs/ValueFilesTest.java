package dev.quorate.server.storage.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.server.TestSize;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large records are written about once, return their space, and never read as an older version. */
class ValueFilesTest {
    private static final int LARGE = 4100;
    private static final MergePolicy POLICY = MergePolicy.of(50 * LARGE, 1L << 40, 1);

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Bytes, Bytes> model = new TreeMap<>();
    private TestRuns runs;

    @BeforeEach
    void create() {
        runs = new TestRuns(directory);
    }

    @AfterEach
    void close() {
        runs.close();
    }

    @Test
    @Tag("full")
    void aLoadWritesEachRecordOnceAndOverwritesLessThanTwice() throws IOException {
        for (int table = 0; table < 20; table++) {
            flushAndSettle(TestRuns.anyEntries(random, 50, LARGE));
        }
        assertThat(writesPerRecord()).isLessThan(1.1);

        List<Bytes> keys = List.copyOf(model.keySet());
        for (int table = 0; table < 100; table++) {
            Map<Bytes, Bytes> overwrites = new TreeMap<>();
            random.ints(50, 0, keys.size())
                    .forEach(key -> overwrites.put(keys.get(key), TestRuns.anyRecord(random, LARGE)));
            flushAndSettle(overwrites);
            assertThat(runs.store.root().values().bytes()).isLessThan(keys.size() * 16L * LARGE / 10);
        }

        assertThat(writesPerRecord()).isLessThan(2);
        assertThat(runs.scan(KeyRange.ALL)).isEqualTo(model);
    }

    @Test
    void aCompactionFindsAFewDeadRecordsAndDeletionsRemoveTheFile() throws IOException {
        flushAndSettle(TestRuns.anyEntries(random, 500, LARGE));
        flushAndSettle(
                model.keySet().stream().limit(10).collect(Collectors.toMap(key -> key, key -> Bytes.utf8("small"))));
        assertThat(runs.store.root().values().entries()).isEqualTo(500);

        runs.store.valueGarbage().compact();
        while (runs.store.valueGarbage().uncompactedBytes() > 0) {
            settle();
        }
        assertThat(runs.store.root().values().entries()).isEqualTo(490);
        assertThat(runs.scan(KeyRange.ALL)).isEqualTo(model);

        flushAndSettle(model.keySet().stream().collect(Collectors.toMap(key -> key, key -> Run.DELETED)));
        assertThat(directory.resolve(RunFolder.NAME)).isEmptyDirectory();
    }

    /** A move or a recovery delivers slot after slot, so its files span few hashes. */
    @Test
    void theEstimateSeesDeadRecordsAnywhereInAFileOfFewSlots() throws IOException {
        Map<Bytes, Bytes> entries = new TreeMap<>();
        random.longs(1500, 1L << 62, (1L << 62) + (1L << 50))
                .forEach(high ->
                        entries.put(new KeyHash(high, random.nextLong()).toBytes(), TestRuns.anyRecord(random, LARGE)));
        runs.flush(entries);
        runs.flush(entries.keySet().stream().skip(375).collect(Collectors.toMap(key -> key, key -> Run.DELETED)));

        runs.store.valueGarbage().estimate(false, Long.MAX_VALUE);

        assertThat((double) runs.store.valueGarbage().liveFileBytes()
                        / runs.store.root().values().fileBytes())
                .isBetween(0.15, 0.35);
    }

    @Test
    void aDamagedBlockLosesOnlyItsRecordsAndShowsNoOlderOnes() throws IOException {
        Map<Bytes, Bytes> entries = TestRuns.anyEntries(random, 40, LARGE);
        runs.flush(entries);
        entries.replaceAll((key, older) -> TestRuns.anyRecord(random, LARGE));
        runs.flush(entries);
        RunRange values = runs.store.root().values();
        Bytes lost = List.copyOf(entries.keySet()).get(17);
        Path file = runs.store.file(values.runs().get(0).info().id());
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(Files.readString(file, StandardCharsets.ISO_8859_1)
                    .lastIndexOf(new String(lost.unsafeArray(), StandardCharsets.ISO_8859_1)));
            open.writeLong(0);
        }

        Map<Bytes, Bytes> before = runs.scan(KeyRange.ALL);
        assertThat(runs.store.valueGarbage().due(POLICY)).as("the rewrite").isNotNull();
        runs.store.merge(new Merge(values, values.runs(), false), Pace.FULL_SPEED);

        assertThat(runs.scan(KeyRange.ALL)).isEqualTo(before).containsOnlyKeys(entries.keySet());
        before.entrySet().removeAll(entries.entrySet());
        assertThat(before).containsKey(lost).hasSizeLessThan(9);
        assertThat(before.values()).allMatch(ValueReference::hasShape);
    }

    @Test
    void aSampleCanReachEveryBlock() throws IOException {
        flushAndSettle(TestRuns.anyEntries(random, 500, 3800));
        RunFile file = (RunFile) runs.store.root().values().runs().get(0);

        KeyHash next = KeyHash.LOWEST;
        int records = 0;
        for (long number = 0; number < file.blockCount(); number++) {
            Block block = file.blockAt(runs.reader, number);
            assertThat(block.from()).isEqualTo(next);
            next = block.to().next();
            records += block.count();
        }
        assertThat(records).isEqualTo(500);
    }

    @Test
    void aRecordThatLooksLikeAReferenceIsStoredAsItIs() throws IOException {
        Bytes key = TestRuns.anyHash(random);
        runs.flush(Map.of(key, TestRuns.anyRecord(random, LARGE)));
        KeyHash hash = KeyHash.fromBytes(key);
        Bytes reference =
                Objects.requireNonNull(runs.store.root().runs().get(0).get(runs.reader, hash.high(), hash.low()));

        runs.flush(Map.of(key, reference));

        assertThat(reference.length()).isEqualTo(ValueReference.BYTES);
        assertThat(runs.reader.get(key)).isEqualTo(reference);
    }

    @Test
    void theBudgetOfAScanCountsTheRecordsAndNotTheirReferences() throws IOException {
        runs.flush(TestRuns.anyEntries(random, 10, LARGE));

        assertThat(runs.reader
                        .scan(KeyRange.ALL, new ScanBudget(100, 2 * LARGE))
                        .entries())
                .hasSize(2);
    }

    @Test
    @Tag("full")
    void aTerabyteStaysWithinTheLimitOfFiles() {
        long tableBytes = 32 << 20;
        int tables = TestSize.of(4 * ValuePolicy.HURRIED_FILES, 32_768);
        RunRange root = RunRange.EMPTY;
        long mergedBytes = 0;
        for (long lsn = 1; lsn <= tables; lsn++) {
            root = root.replaced(
                    List.of(),
                    List.of(SizedRun.of(
                            lsn, RangeId.VALUES, lsn, random.nextLong(tableBytes * 3 / 4, tableBytes * 5 / 4))));
            int files = root.values().runCount();
            assertThat(files).isLessThanOrEqualTo(ValuePolicy.HURRIED_FILES + 1);
            Merge merge = files > ValuePolicy.USUAL_FILES
                    ? new ValuePolicy(root.values(), new double[files], tableBytes).due(2)
                    : null;
            if (merge != null) {
                root = root.replaced(
                        merge.inputs(),
                        List.of(SizedRun.of(-lsn, RangeId.VALUES, merge.outputLsn(), merge.inputBytes())));
                mergedBytes += merge.inputBytes();
                assertThat(merge.inputBytes()).isLessThanOrEqualTo(root.fileBytes() / 32);
            }
        }

        double writes = 1 + (double) mergedBytes / root.fileBytes();
        System.out.printf(
                Locale.ROOT, "%d GiB of large records: %.1f writes of each%n", tables * tableBytes >> 30, writes);
        assertThat(writes).isLessThan(5);
    }

    @Test
    void atTheLimitOfFilesAFlushKeepsLargeRecordsInItsRun() throws IOException {
        // These stand for the files that merges have not caught up with.
        List<Run> backlog = LongStream.range(1, ValuePolicy.MOST_FILES)
                .mapToObj(file -> SizedRun.of(-file, RangeId.VALUES, -file, LARGE))
                .toList();
        runs.store.commit(List.of(), backlog, (removed, added) -> {});
        model.putAll(TestRuns.anyEntries(random, 10, LARGE));
        runs.flush(model);
        assertThat(runs.store.root().values().runCount()).isEqualTo(ValuePolicy.MOST_FILES);

        model.replaceAll((key, former) -> TestRuns.anyRecord(random, LARGE));
        runs.flush(model);

        assertThat(runs.store.root().values().runCount()).isEqualTo(ValuePolicy.MOST_FILES);
        assertThat(runs.store.counts().flushesAtValueFileLimit.sum()).isOne();
        assertThat(runs.scan(KeyRange.ALL)).isEqualTo(model);

        runs.store.commit(backlog, List.of(), (removed, added) -> {});
        flushAndSettle(TestRuns.anyEntries(random, 5, LARGE));
        assertThat(runs.store.root().values().entries())
                .as("the new records, without the overwritten ones")
                .isEqualTo(5);
        assertThat(runs.scan(KeyRange.ALL)).isEqualTo(model);
    }

    /** Since the last call. */
    private double writesPerRecord() {
        return 1
                + (double) runs.store.counts().mergedBytes.sumThenReset()
                        / runs.store.counts().flushedBytes.sumThenReset();
    }

    private void flushAndSettle(Map<Bytes, Bytes> entries) throws IOException {
        runs.flush(entries);
        model.putAll(entries);
        settle();
    }

    private void settle() throws IOException {
        runs.store.valueGarbage().estimate(false, Long.MAX_VALUE);
        for (Merge merge = due(); merge != null; merge = due()) {
            runs.store.merge(merge, Pace.FULL_SPEED);
        }
    }

    private @Nullable Merge due() {
        Merge ofRuns = POLICY.due(runs.store.root());
        return ofRuns == null ? runs.store.valueGarbage().due(POLICY) : ofRuns;
    }
}
