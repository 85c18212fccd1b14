package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.CrashImages;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The real tables and runs, driven step by step by one thread, with a kill and a loss of power at each step of each flush and merge.
 *
 * <p>Each image must hold exactly the batches up to its checkpoint in all tables, and that checkpoint must not be before the last completed flush.
 * The commit log has the later batches, which {@link CrashWorld} shows.
 */
class RunWorld implements AutoCloseable {
    private static final long MAP_BYTES = 64 << 20;
    private static final int KEYS = 120;
    private static final int TABLE_BYTES = 64;
    private static final List<Table> TABLES = List.of(Table.DATA, Table.HINTS, Table.MERKLE);

    final Path directory;
    final SplittableRandom random;
    final MergePolicy policy;
    final CrashImages images;
    LmdbTables tables;

    private final RunDisk disk;
    private final List<Bytes> keys;
    // The content at each checkpoint.
    private final List<Map<Table, Map<Bytes, Bytes>>> states = new ArrayList<>(List.of(Map.of()));
    private final Map<Integer, Merge> chosenByDepth = new TreeMap<>();
    private long flushed;

    RunWorld(long seed) throws IOException {
        this(seed, disk -> disk);
    }

    /** @param faults stands between the runs and the disk */
    RunWorld(long seed, UnaryOperator<RunDisk> faults) throws IOException {
        SplittableRandom seeded = new SplittableRandom(seed);
        this.directory = FastDirectory.create("quorate-runs-");
        this.random = seeded;
        this.policy = MergePolicy.of(TABLE_BYTES, MAP_BYTES, seed);
        this.keys = Stream.generate(() -> new KeyHash(seeded.nextLong(), seeded.nextLong()).toBytes())
                .limit(KEYS)
                .toList();
        this.images = new CrashImages(directory, random.split(), this::checkImage);
        this.disk = faults.apply(images);
        this.tables = open();
    }

    private LmdbTables open() throws IOException {
        LmdbTables opened = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.POOL, disk);
        opened.recordStart(1);
        images.begin();
        return opened;
    }

    /** A merge is chosen some steps before it runs, as flushes and other merges overtake it on a node. */
    void run(int steps) throws IOException {
        for (int step = 0; step < steps; step++) {
            int choice = random.nextInt(100);
            if (choice < 45) {
                flush();
            } else if (choice < 97) {
                mergeAChosenRange();
            } else {
                restart();
            }
            chooseMerges();
            check(tables);
        }
    }

    private void chooseMerges() {
        RunRange values = tables.runs().root().values();
        if (values.runCount() > 1 && random.nextInt(3) == 0) {
            int from = random.nextInt(values.runCount() - 1);
            chosenByDepth.putIfAbsent(
                    values.id().depth(),
                    new Merge(values, values.runs().subList(from, from + 1 + random.nextInt(2)), false));
        }
        for (RunRange range : tables.runs().root().ranges()) {
            boolean inPlace = range.runs().size() > 2 && random.nextInt(3) == 0;
            Merge merge = inPlace ? new Merge(range, range.runs().subList(0, 2), false) : policy.due(range);
            if (merge != null) {
                chosenByDepth.putIfAbsent(range.id().depth(), merge);
            }
        }
    }

    private void mergeAChosenRange() throws IOException {
        if (!chosenByDepth.isEmpty()) {
            Merge merge = List.copyOf(chosenByDepth.values()).get(random.nextInt(chosenByDepth.size()));
            chosenByDepth.remove(merge.range().id().depth());
            merge(merge);
        }
    }

    void merge(Merge merge) throws IOException {
        tables.runs().merge(merge, Pace.FULL_SPEED);
    }

    final void flush() throws IOException {
        RunFlush flush = nextTables();
        write(flush);
        flushed = flush.checkpoint();
    }

    void write(RunFlush flush) throws IOException {
        flush.writeTo(tables, Pace.FULL_SPEED);
    }

    /** After a loss of power. */
    final void restart() throws IOException {
        tables.close(1_000, List.of());
        images.losePower();
        chosenByDepth.clear();
        tables = open();
    }

    /** Random changes by two loops. */
    private RunFlush nextTables() {
        int lsn = states.size();
        Map<Table, Map<Bytes, Bytes>> state = new EnumMap<>(Table.class);
        states.get(lsn - 1).forEach((table, entries) -> state.put(table, new TreeMap<>(entries)));
        List<MemoryTable> loops = List.of(new MemoryTable(), new MemoryTable());
        for (int left = 1 + random.nextInt(25); left > 0; left--) {
            int number = random.nextInt(KEYS);
            WriteBatch batch = anyBatch(keys.get(number), lsn);
            loops.get(number % loops.size()).apply(lsn, batch);
            for (TableMutation change : batch.changes()) {
                Bytes value = change.value();
                state.computeIfAbsent(change.table(), table -> new TreeMap<>())
                        .compute(
                                change.key(),
                                (key, old) -> value != null && change.table().combining()
                                        ? LeafDelta.combine(old, value)
                                        : value);
            }
        }
        loops.forEach(MemoryTable::freeze);
        states.add(state);
        return new RunFlush(loops, lsn);
    }

    private WriteBatch anyBatch(Bytes key, int lsn) {
        WriteBatch batch = new WriteBatch().andAdd(new LeafDelta(random.nextInt(3), random.nextLong(), 1));
        if (random.nextInt(4) == 0) {
            return batch.andDelete(Table.DATA, key).andDelete(Table.HINTS, key);
        }
        String padding = "x".repeat(random.nextInt(random.nextInt(30) == 0 ? 9000 : 200));
        return batch.andPut(Table.DATA, key, Bytes.utf8(lsn + padding)).andPut(Table.HINTS, key, Bytes.utf8("h" + lsn));
    }

    private void checkImage(Path image) throws IOException {
        LmdbTables started = TestTables.open(image, MAP_BYTES, StorageConfig.ReadMode.POOL);
        try (Stream<Path> files = Files.walk(image)) {
            check(started);
            assertThat(files.filter(file -> file.toString().endsWith(".run")).count())
                    .as("files of runs")
                    .isEqualTo(started.runs().root().allListed().size());
        } finally {
            started.close(1_000, List.of());
        }
    }

    final void check(LmdbTables found) {
        assertThat(found.checkpoint()).as("checkpoint").isGreaterThanOrEqualTo(flushed);
        Map<Table, Map<Bytes, Bytes>> expected = states.get((int) found.checkpoint());
        LmdbReader reader = found.newReader();
        try {
            for (Table table : TABLES) {
                assertThat(scan(reader, table)).as("table %s", table).isEqualTo(expected.getOrDefault(table, Map.of()));
            }
            Map<Bytes, Bytes> got = new TreeMap<>();
            keys.forEach(key -> got.compute(key, (same, none) -> reader.get(Table.DATA, key)));
            assertThat(got).as("gets").isEqualTo(expected.getOrDefault(Table.DATA, Map.of()));
        } finally {
            reader.closeTransaction();
        }
    }

    private Map<Bytes, Bytes> scan(LmdbReader reader, Table table) {
        Map<Bytes, Bytes> entries = new TreeMap<>();
        KeyRange rest = KeyRange.ALL;
        while (true) {
            LmdbReader.Found page = reader.scan(table, rest, new ScanBudget(1 + random.nextInt(KEYS), 1 << 20));
            page.entries().forEach(entry -> entries.put(entry.key(), entry.value()));
            Bytes last = page.coveredTo();
            if (last == null) {
                return entries;
            }
            rest = rest.after(last);
        }
    }

    @Override
    public void close() throws IOException {
        tables.close(1_000, List.of());
        FastDirectory.delete(directory);
    }
}
