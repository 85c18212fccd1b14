package dev.quorate.server.storage.damage;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.core.Seeds.runsAllSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.OrderChecksum;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.FileDamage;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.engine.ModelledRuns;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.system.CapturedLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever byte of {@code data.mdb} is damaged, a start refuses the file with advice, or finds each table as it was or names it as lost. LMDB never sees the
 * damage, so it can go on writing (rules.md R9).
 */
class DamagedDataFileLawTest {
    private static final int SEEDS = Integer.getInteger("damage.seeds", 300);
    private static final List<Table> INDEXES = List.of(Table.HINTS, Table.DUE, Table.MARKS, Table.CHANGES);
    private static final Storage.ScanBudget ALL = new Storage.ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE);

    private final Set<String> outcomes = new TreeSet<>();
    private Path directory;
    private Path file;
    private byte[] sound;
    private Map<Table, List<Storage.Entry>> content;

    @BeforeEach
    void fill() throws IOException {
        directory = FastDirectory.create("damaged-data-file");
        file = LmdbFile.ofEnvironment(directory);
        SplittableRandom random = new SplittableRandom(1);
        int extentBytes;
        try (ModelledRuns runs = new ModelledRuns(directory, RunDisk.REAL)) {
            runs.tables().setAside(600 << 10);
            for (int round = 0; round < 6; round++) {
                runs.flush(IntStream.range(10 * round, 10 * round + 15), 20, round == 0 ? 5000 : 50);
                runs.tables().commit(changes(random).changes());
            }
            content = contentOf(runs.tables());
            extentBytes = (int) runs.tables().sizes().extentBytes();
        }
        try (InputStream in = Files.newInputStream(file)) {
            sound = in.readNBytes(extentBytes);
        }
    }

    @AfterEach
    void delete() throws IOException {
        FastDirectory.delete(directory);
    }

    /** Adds, replaces and deletes entries. */
    private static WriteBatch changes(SplittableRandom random) {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 100; i++) {
            batch.andAdd(new LeafDelta(random.nextInt(500), random.nextLong(), 1));
            Bytes inOrder = Bytes.utf8("key-" + random.nextInt(400));
            batch.andPut(Table.ORDER, inOrder, OrderChecksum.of(inOrder));
            for (Table table : INDEXES) {
                batch.andPut(
                        table, Bytes.utf8("key-" + random.nextInt(400)), Bytes.utf8("v".repeat(random.nextInt(30))));
                if (i % 4 == 0) {
                    batch.andDelete(table, Bytes.utf8("key-" + random.nextInt(400)));
                }
            }
        }
        return batch;
    }

    private static Map<Table, List<Storage.Entry>> contentOf(LmdbTables tables) {
        LmdbReader reader = tables.newReader();
        Map<Table, List<Storage.Entry>> found = new EnumMap<>(Table.class);
        for (Table table : Table.values()) {
            found.put(table, reader.scan(table, Storage.KeyRange.ALL, ALL).entries());
        }
        return found;
    }

    private LmdbTables open() throws IOException {
        return TestTables.open(directory, 64 << 20, StorageConfig.ReadMode.LOOP);
    }

    @Test
    @Tag("full")
    void aStartRefusesTheFileOrLosesOnlyTheTablesThatItNamesLaw() {
        forEachSeed(SEEDS, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            FileDamage damage =
                    seed % 10 == 0 ? FileDamage.SHORTENED : seed % 10 < 3 ? FileDamage.ZEROED : FileDamage.FLIPPED;
            try {
                check(damage, position(random), random);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        if (runsAllSeeds()) {
            assertThat(outcomes).contains("refused", "whole", "MERKLE", "HINTS", "DUE", "MARKS", "CHANGES", "ORDER");
        }
    }

    /** Most bytes are zeros or values. The few that lead LMDB through the file get more than their share. */
    private int position(SplittableRandom random) {
        int kind = random.nextInt(8);
        if (kind == 0) {
            return FileDamage.PAGE_BYTES * random.nextInt(2) + random.nextInt(152);
        }
        int position = random.nextInt(sound.length);
        while (sound[position] == 0) {
            position = random.nextInt(sound.length);
        }
        return kind < 3 ? position - position % FileDamage.PAGE_BYTES + random.nextInt(24) : position;
    }

    @Test
    void noWrongBitInTheNumberOfATransactionLeadsToTheOneBefore() throws IOException {
        for (int page = 0; page < 2; page++) {
            for (int flipped = 1; flipped < 16; flipped++) {
                byte[] damaged = Arrays.copyOf(sound, sound.length);
                damaged[page * FileDamage.PAGE_BYTES + 144] ^= (byte) flipped;
                Files.write(file, damaged);
                checkStart("page " + page + ", bits " + flipped, new SplittableRandom(1));
            }
        }
    }

    private void check(FileDamage damage, int position, SplittableRandom random) throws IOException {
        Files.write(file, sound);
        damage.applyAt(file, position, random);
        // The storage refuses an empty file, which for the tables alone is a new one.
        if (Files.size(file) > 0) {
            checkStart(damage + " at " + position, random);
        }
    }

    private void checkStart(String damage, SplittableRandom random) throws IOException {
        LmdbTables tables;
        try {
            tables = open();
        } catch (CorruptStorageException refused) {
            assertThat(refused).as(damage).hasMessageContainingAll("data.mdb", "Next: ");
            outcomes.add("refused");
            return;
        }
        Set<Table> lost = EnumSet.noneOf(Table.class);
        Map<Table, List<Storage.Entry>> written;
        try {
            lost.addAll(tables.lostTables());
            assertThat(lost).as(damage).doesNotContain(Table.DATA, Table.META);
            assertThat(tables.checkpoint()).as(damage).isEqualTo(6);
            Map<Table, List<Storage.Entry>> expected = new EnumMap<>(content);
            lost.forEach(table -> expected.put(table, List.of()));
            assertThat(contentOf(tables).equals(expected)).as(damage).isTrue();

            tables.recordStart(2L << 32);
            tables.giveBack(64 << 10);
            tables.commit(changes(random).changes());
            written = contentOf(tables);
        } finally {
            tables.close(0, List.of());
        }
        outcomes.add(lost.size() == 1 ? lost.iterator().next().name() : lost.isEmpty() ? "whole" : "several");

        try (CapturedLog said = new CapturedLog(DataFileRepair.class)) {
            tables = open();
            try {
                assertThat(said.lines()).as("the start after %s", damage).isEmpty();
                assertThat(tables.lostTables()).as(damage).isEqualTo(lost);
                assertThat(contentOf(tables).equals(written)).as(damage).isTrue();
            } finally {
                tables.close(0, List.of());
            }
        }
    }

    @Test
    void aSoundFileStaysAsItIs() throws IOException {
        try (CapturedLog said = new CapturedLog(DataFileRepair.class)) {
            checkStart("nothing", new SplittableRandom(1));
            assertThat(said.lines()).isEmpty();
        }
        assertThat(outcomes).containsExactly("whole");
    }
}
