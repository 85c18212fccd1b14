package dev.quorate.server.storage.conversion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.FileHoles;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.engine.EngineAccess;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Merger;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/** The real tables with a B-tree of records, which one thread writes and converts step by step. The disk has the room that the test says. */
final class ConversionWorld implements AutoCloseable, ConversionDisk {
    static final long DISK_BYTES = 1L << 30;

    /** Enough for each step, and so little that all that is possible gets punched. */
    static final long SHORT_BYTES = DISK_BYTES / 20;

    private static final List<Table> TABLES = List.of(Table.DATA, Table.HINTS);

    final Path directory;
    final List<Bytes> keys;
    final SplittableRandom random;
    LmdbTables tables;
    Merger merger;
    Conversion conversion;
    long freeBytes = SHORT_BYTES;
    boolean holes = true;

    private final MergePolicy policy = MergePolicy.of(1 << 20, DISK_BYTES, 0);
    private final RunDisk disk;

    // The batch of each checkpoint, from 1.
    private final List<WriteBatch> batches = new ArrayList<>();
    private long flushed;

    /** The keys lie in about half of 32 slots, as on a node of a larger cluster. */
    ConversionWorld(Path directory, long seed, int keyCount, RunDisk disk) throws IOException {
        SplittableRandom seeded = new SplittableRandom(seed);
        int slots = seeded.nextInt() | 0x10001;
        this.keys = seeded.longs()
                .filter(high -> ((slots >> (int) (high >>> 59)) & 1) == 1)
                .limit(keyCount)
                .mapToObj(high -> new KeyHash(high, high).toBytes())
                .toList();
        this.random = seeded;
        this.directory = directory;
        this.disk = disk;
        open();
    }

    /** A node that starts on what a crash left of this one. */
    private ConversionWorld(ConversionWorld crashed, Path image) throws IOException {
        this.keys = crashed.keys;
        this.random = crashed.random.split();
        this.directory = image;
        this.disk = RunDisk.REAL;
        this.flushed = crashed.flushed;
        open();
        batches.addAll(crashed.batches.subList(0, (int) tables.checkpoint()));
    }

    ConversionWorld startedOn(Path image) throws IOException {
        return new ConversionWorld(this, image);
    }

    private void open() throws IOException {
        FatalErrors fatal = (what, cause) -> {
            throw new AssertionError(what, cause);
        };
        tables = TestTables.open(directory, DISK_BYTES, StorageConfig.ReadMode.POOL, disk);
        tables.recordStart(1);
        merger = new Merger(tables.runs(), policy, fatal);
        conversion = new Conversion(tables, merger, this, fatal);
        merger.advise(conversion);
    }

    void restart() throws IOException {
        close();
        open();
    }

    @Override
    public boolean punchesHoles() throws IOException {
        return holes && FileHoles.workIn(directory, tables.sizes().pageBytes());
    }

    @Override
    public ConversionRoom measure(boolean withHoles) {
        return new ConversionRoom(freeBytes, DISK_BYTES, 0, withHoles);
    }

    /** Two flushes, so that the file has free pages too. */
    void fill() throws IOException {
        change(2 * keys.size());
        change(keys.size() / 2);
    }

    void change(int count) throws IOException {
        WriteBatch batch = new WriteBatch();
        for (int left = count; left > 0; left--) {
            Bytes key = keys.get(random.nextInt(keys.size()));
            if (random.nextInt(5) == 0) {
                batch.andDelete(Table.DATA, key).andDelete(Table.HINTS, key);
            } else {
                batch.andPut(Table.DATA, key, value(1 + random.nextInt(random.nextInt(20) == 0 ? 9000 : 1500)))
                        .andPut(Table.HINTS, key, value(8));
            }
        }
        flush(batch);
    }

    Bytes value(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    void flush(WriteBatch batch) throws IOException {
        batches.add(batch);
        long lsn = batches.size();
        if (tables.usesRuns()) {
            MemoryTable table = new MemoryTable();
            table.apply(lsn, batch);
            table.freeze();
            EngineAccess.flush(table, lsn, tables);
        } else {
            tables.commit(batch.changes(), lsn);
        }
        flushed = lsn;
    }

    boolean upgrade() throws IOException {
        return conversion.begin(Feature.RUNS.level());
    }

    /** One step of the conversion's thread, and then any one of the merges that it allows. */
    void step() throws IOException {
        var unused = conversion.step();
        List<Merge> possible = new ArrayList<>();
        for (RunRange range : tables.runs().root().ranges()) {
            Merge merge = range.runs().size() > 1 ? policy.whole(range) : conversion.propose(range, policy);
            if (merge != null && conversion.allows(merge, List.of())) {
                possible.add(merge);
            }
        }
        if (!possible.isEmpty()) {
            Merge merge = possible.get(random.nextInt(possible.size()));
            tables.runs().merge(merge, Pace.FULL_SPEED);
            conversion.merged(merge);
        }
    }

    boolean isConverted() {
        return tables.usesRuns() && tables.isTreeEmpty();
    }

    void finish() throws IOException {
        assertThat(upgrade()).isTrue();
        for (int step = 0; step < 1000 && !isConverted(); step++) {
            step();
        }
        assertThat(isConverted()).as("converted").isTrue();
        assertThat(conversion.report().progress()).isNull();
        assertThat(TablesCopy.folderBeside(LmdbFile.ofEnvironment(directory))).doesNotExist();
        check();
    }

    /** Scans and gets find exactly the batches up to the checkpoint, which covers each flush that has ended. */
    void check() {
        assertThat(tables.checkpoint()).as("checkpoint").isGreaterThanOrEqualTo(flushed);
        assertThat(tables.level() >= Feature.RUNS.level())
                .as("earlier releases refuse the data")
                .isEqualTo(tables.usesRuns());
        LmdbReader reader = tables.newReader();
        for (Table table : TABLES) {
            Map<Bytes, Bytes> expected = new HashMap<>();
            batches.stream()
                    .flatMap(batch -> batch.changes().stream())
                    .filter(change -> change.table() == table)
                    .forEach(change -> expected.compute(change.key(), (key, old) -> change.value()));
            Map<Bytes, Bytes> scanned = new HashMap<>();
            reader.scan(table, KeyRange.ALL, new ScanBudget(1 << 20, 1 << 30))
                    .entries()
                    .forEach(entry -> scanned.put(entry.key(), entry.value()));
            assertThat(keys.stream()
                            .filter(key -> !Objects.equals(expected.get(key), scanned.get(key))
                                    || !Objects.equals(expected.get(key), reader.get(table, key)))
                            .count())
                    .as("wrong keys in table %s", table)
                    .isZero();
        }
        reader.closeTransaction();
    }

    @Override
    public void close() {
        tables.close(1_000, List.of());
    }
}
