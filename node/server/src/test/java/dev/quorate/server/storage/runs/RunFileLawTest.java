package dev.quorate.server.storage.runs;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.core.Seeds.runsAllSeeds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.server.log.CorruptStorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run answers what was written to it. With any bytes changed, it never claims that one of its keys is absent. */
class RunFileLawTest {
    @TempDir
    Path directory;

    private TestRuns runs;

    @BeforeEach
    void create() {
        runs = new TestRuns(directory);
    }

    @Test
    void getsAndCursorsReturnWhatWasWrittenLaw() {
        forEachSeed(40, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            NavigableMap<Bytes, Bytes> entries = mixedEntries(random);
            Run run = write(entries, false);

            entries.forEach((key, record) -> assertThat(get(run, key)).isEqualTo(record));
            assertThat(read(run, KeyHash.LOWEST, KeyHash.HIGHEST)).isEqualTo(entries);
            for (int i = 0; i < 10; i++) {
                Bytes absent = TestRuns.anyHash(random);
                List<Bytes> ends = Stream.of(
                                absent, List.copyOf(entries.keySet()).get(random.nextInt(entries.size())))
                        .sorted()
                        .toList();
                assertThat(get(run, absent)).isNull();
                assertThat(read(run, KeyHash.fromBytes(ends.get(0)), KeyHash.fromBytes(ends.get(1))))
                        .isEqualTo(entries.subMap(ends.get(0), true, ends.get(1), true));
            }
            run.close();
        });
    }

    /** The keys of a partition share their first bits, so a search guesses their place badly. */
    @Test
    void keysAreFoundHoweverUnevenTheirHashesAreLaw() {
        forEachSeed(5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            long crowded = random.nextLong();
            NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
            for (int i = 0; i < 1000; i++) {
                long high = crowded + (random.nextLong() >> Math.min(63, random.nextInt(100)));
                entries.put(new KeyHash(high, random.nextLong()).toBytes(), TestRuns.anyRecord(random, 1900));
            }
            Run run = write(entries, false);

            entries.forEach((key, record) -> assertThat(get(run, key)).isEqualTo(record));
            run.close();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    void severalFiltersKnowAllKeysAndExcludeMostOthers(boolean oldest) {
        SplittableRandom random = new SplittableRandom(1);
        Map<Bytes, Bytes> entries = TestRuns.anyEntries(random, 2 * BloomFilter.MOST_KEYS + (oldest ? 0 : 1), 20);
        Run run = write(entries, oldest);

        assertThat(run.isKnownToLack(1, 1)).as("before a filter was used").isFalse();
        assertThat(entries.keySet().stream().map(KeyHash::fromBytes))
                .allMatch(hash -> run.mayHold(hash.high(), hash.low()));
        assertThat(IntStream.range(0, 100_000)
                        .filter(i -> !run.isKnownToLack(random.nextLong(), random.nextLong()))
                        .count())
                .isLessThan(oldest ? 1_300 : 200);
        run.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 1100, 2100, 4100, 9100})
    @Tag("full")
    void aFileIsAtMostASixthLargerThanItsEntries(int length) {
        Run run = write(TestRuns.anyEntries(new SplittableRandom(1), (5 << 20) / length, length), true);

        assertThat(run.info().fileBytes()).isLessThan(run.info().bytes() * 7 / 6);
        run.close();
    }

    @Test
    @Tag("full")
    void aRunMayOutgrowTheFirstMapOfItsWriter() {
        SplittableRandom random = new SplittableRandom(1);
        Bytes large = TestRuns.anyRecord(random, 7 << 20);
        Map<Bytes, Bytes> entries = TestRuns.anyEntries(random, 10, 0);
        entries.replaceAll((key, empty) -> large);
        Run run = write(entries, true);

        entries.keySet().forEach(key -> assertThat(get(run, key)).isEqualTo(large));
        run.close();
    }

    @Test
    void aTruncatedOrMissingFileIsRefused() throws IOException {
        Run run = write(mixedEntries(new SplittableRandom(1)), false);
        run.close();
        Path file = runs.store.file(run.info().id());

        Files.write(
                file, Arrays.copyOf(Files.readAllBytes(file), (int) run.info().fileBytes() - 1));
        assertThatThrownBy(() -> runs.open(run.info()))
                .isInstanceOf(CorruptStorageException.class)
                .hasMessageContaining(file + " is truncated");
        Files.delete(file);
        assertThatThrownBy(() -> runs.open(run.info()))
                .isInstanceOf(CorruptStorageException.class)
                .hasMessageContaining(file + " is missing");
    }

    /** Records have their own checksums, so only their lengths are compared. */
    @Test
    void changedBytesNeverHideAnEntryFuzz() {
        AtomicInteger noticed = new AtomicInteger();
        forEachSeed(100, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Map<Bytes, Bytes> entries = mixedEntries(random);
            Run run = garbled(write(entries, false), random);
            List<Runnable> reads = new ArrayList<>();
            reads.add(
                    () -> assertThat(read(run, KeyHash.LOWEST, KeyHash.HIGHEST).keySet())
                            .isEqualTo(entries.keySet()));
            entries.forEach((key, record) -> reads.add(
                    () -> assertThat(get(run, key)).extracting(Bytes::length).isEqualTo(record.length())));
            for (Runnable read : reads) {
                try {
                    read.run();
                } catch (DamagedBlockException damaged) {
                    noticed.incrementAndGet();
                }
            }
            run.close();
        });
        if (runsAllSeeds()) {
            assertThat(noticed).hasPositiveValue();
        }
    }

    /** Mostly near the borders of pages, where headers, directories and the nodes of LMDB are. */
    private Run garbled(Run run, SplittableRandom random) {
        run.close();
        try {
            Path file = runs.store.file(run.info().id());
            byte[] bytes = Files.readAllBytes(file);
            for (int left = 1 + random.nextInt(20); left > 0; left--) {
                bytes[
                                Math.floorMod(
                                        random.nextInt(bytes.length / 4096) * 4096 + random.nextInt(-100, 100),
                                        bytes.length)] =
                        (byte) random.nextInt();
            }
            Files.write(file, bytes);
            return runs.open(run.info());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static NavigableMap<Bytes, Bytes> mixedEntries(SplittableRandom random) {
        NavigableMap<Bytes, Bytes> entries =
                TestRuns.anyEntries(random, 1 + random.nextInt(1 << random.nextInt(10)), 0);
        Stream.of(KeyHash.LOWEST, new KeyHash(7, -1), new KeyHash(8, 0), new KeyHash(8, 1), KeyHash.HIGHEST)
                .filter(edge -> random.nextBoolean())
                .forEach(edge -> entries.put(edge.toBytes(), Bytes.EMPTY));
        entries.replaceAll((key, empty) -> random.nextInt(5) == 0
                ? Run.DELETED
                : TestRuns.anyRecord(random, random.nextInt(1 << random.nextInt(15))));
        return entries;
    }

    private Run write(Map<Bytes, Bytes> entries, boolean oldest) {
        try {
            return runs.store
                    .write(TestRuns.cursor(entries), 0, 1, range -> oldest, Pace.FULL_SPEED)
                    .get(0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private @Nullable Bytes get(Run run, Bytes key) {
        KeyHash hash = KeyHash.fromBytes(key);
        return run.mayHold(hash.high(), hash.low()) ? run.get(runs.reader, hash.high(), hash.low()) : null;
    }

    private Map<Bytes, Bytes> read(Run run, KeyHash first, KeyHash last) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        try (RunCursor cursor = run.cursor(runs.reader, first, last)) {
            while (cursor.next()) {
                found.put(cursor.hash().toBytes(), cursor.isMarker() ? Run.DELETED : cursor.record());
            }
        }
        return found;
    }
}
