package dev.quorate.server.storage.damage;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.TestSize;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.RawTransactions;
import dev.quorate.server.storage.lmdb.TreePages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/** A false finding of {@link DataFileCheck} would refuse a sound directory, so nothing that LMDB or an earlier release does to the file may cause one. */
class SoundDataFileLawTest {
    private static final int MAP_BYTES = 32 << 20;
    private static final int KEYS = 4000;
    private static final List<Table> TABLES = List.of(Table.META, Table.HINTS, Table.CHANGES);

    private Path directory;
    private LmdbTables tables;

    private void start() throws IOException {
        tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.LOOP);
        tables.recordStart(tables.lastStartId() + (1L << 32));
    }

    @Test
    @Tag("full")
    void noSequenceOfTransactionsLooksDamagedLaw() {
        forEachSeed(2, seed -> {
            try {
                run(new SplittableRandom(seed));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    private void run(SplittableRandom random) throws IOException {
        directory = FastDirectory.create("sound-data-file");
        start();
        try {
            for (int steps = 0; steps < TestSize.of(15, 40); steps++) {
                step(random);
                assertSound();
            }
        } finally {
            tables.close(0, List.of());
            FastDirectory.delete(directory);
        }
    }

    @SuppressWarnings("try")
    private void step(SplittableRandom random) throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> tables.setAside(random.nextInt(200 << 10));
            case 1 -> tables.giveBack(random.nextInt(400 << 10));
            case 2 -> failTransaction(random);
            case 3 -> runEarlierRelease(changes(random));
            case 4 -> {
                // A reader keeps pages from being used again, which makes the list of free pages long.
                try (Txn<ByteBuffer> reader = RawTransactions.beginRead(tables)) {
                    tables.commit(changes(random));
                    tables.commit(changes(random));
                }
            }
            default -> tables.commitRuns(List.of(), List.of(), changes(random), random.nextLong(1000));
        }
    }

    /** Fills or empties a stretch of one table. Some values have pages of their own. */
    private static List<TableMutation> changes(SplittableRandom random) {
        Table table = TABLES.get(random.nextInt(TABLES.size()));
        boolean deletes = random.nextInt(3) == 0;
        int first = Math.max(0, random.nextInt(-KEYS, KEYS));
        int end = Math.min(KEYS, first + 1 + random.nextInt(2 * KEYS));
        List<TableMutation> changes = new ArrayList<>();
        for (int number = first; number < end; number++) {
            byte[] value = new byte[random.nextInt(random.nextInt(50) == 0 ? 12_000 : 100)];
            random.nextBytes(value);
            changes.add(new TableMutation(table, Bytes.utf8("key-" + number), deletes ? null : Bytes.owning(value)));
        }
        return changes;
    }

    private void failTransaction(SplittableRandom random) throws IOException {
        List<TableMutation> tooMuch = changes(random);
        tooMuch.add(new TableMutation(Table.DUE, Bytes.utf8("large"), Bytes.owning(new byte[MAP_BYTES])));
        assertThatThrownBy(() -> tables.commit(tooMuch)).isInstanceOf(Env.MapFullException.class);
        tables.commit(List.of());
    }

    private void runEarlierRelease(List<TableMutation> changes) throws IOException {
        RawTransactions.commitAsEarlierRelease(tables, changes);
        assertSound();
        tables.close(0, List.of());
        start();
    }

    private void assertSound() throws IOException {
        LmdbFile.FileHeader header = LmdbFile.header(tables.file());
        assertThat(header.truncation()).isNull();
        try (TreePages pages = new TreePages(tables.file(), tables.sizes().pageBytes())) {
            assertThat(DataFileCheck.of(pages, header.lastPage(), true).findings())
                    .isEmpty();
        }
    }
}
