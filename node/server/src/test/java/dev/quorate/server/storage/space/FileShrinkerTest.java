package dev.quorate.server.storage.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TablesCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileShrinkerTest {
    private static final int KEYS = 3000;

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Bytes, Bytes> hints = new TreeMap<>();
    private LmdbTables tables;

    @BeforeEach
    void open() throws IOException {
        tables = TestTables.open(directory, 1L << 30, StorageConfig.ReadMode.POOL);
        tables.recordStart(1);
    }

    @AfterEach
    void close() {
        tables.close(1_000, List.of());
    }

    @Test
    void aFileIsReplacedOnlyWhenMostOfItsPagesAreFree() throws IOException {
        FileShrinker shrinker = new FileShrinker(tables, new DiskSpace(directory, 0, 0), (what, cause) -> {});
        write(IntStream.range(0, 40), 1 << 20);
        Object full = tables.attributes().fileKey();
        var unused = shrinker.step();
        assertThat(tables.attributes().fileKey()).isEqualTo(full);

        write(IntStream.range(0, 40), 10);
        unused = shrinker.step();

        assertThat(tables.sizes().extentBytes()).isLessThan(2 << 20);
        assertHints(tables.newReader());
    }

    @Test
    void aCopyOfLargeTablesHasWhatWasFlushedBetweenItsSteps() throws IOException {
        write(IntStream.range(0, KEYS), 4000);
        LmdbReader early = tables.newReader();
        assertHints(early);
        int[] flushes = {0};

        assertThat(new TablesCopy(tables)
                        .replaceFile(() -> assertThatCode(() -> {
                                    flushes[0]++;
                                    write(random.ints(100, 0, KEYS + 100), 8);
                                    write(random.ints(100, 0, KEYS), 0);
                                })
                                .doesNotThrowAnyException()))
                .isTrue();

        assertThat(flushes[0]).isGreaterThan(2);
        write(IntStream.of(0), 0);
        assertHints(early);
    }

    /** A length of 0 deletes. */
    private void write(IntStream numbers, int length) throws IOException {
        List<TableMutation> changes = new ArrayList<>();
        numbers.forEach(number -> {
            byte[] value = new byte[length];
            random.nextBytes(value);
            TableMutation change = new TableMutation(
                    Table.HINTS, Bytes.utf8("key-" + number), length == 0 ? null : Bytes.owning(value));
            hints.compute(change.key(), (key, old) -> change.value());
            changes.add(change);
        });
        tables.commit(changes);
    }

    private void assertHints(LmdbReader reader) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        reader.scan(Table.HINTS, Storage.KeyRange.ALL, new Storage.ScanBudget(1 << 20, 1 << 30))
                .entries()
                .forEach(entry -> found.put(entry.key(), entry.value()));
        assertThat(found.equals(hints))
                .as("%d of %d hints are found", found.size(), hints.size())
                .isTrue();
    }
}
