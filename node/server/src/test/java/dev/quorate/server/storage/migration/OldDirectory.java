package dev.quorate.server.storage.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.grpc.peer.PeerFixture;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.server.storage.damage.DataFileReader;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.engine.EngineAccess;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.storage.lmdb.Fact;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.RawTransactions;
import dev.quorate.server.storage.lmdb.TreePages;
import dev.quorate.server.storage.lmdb.TreePages.PageNode;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The data directory of an earlier release after a kill, with what a start must find in it. Its last writes are only in the commit log. */
public final class OldDirectory {
    /** Where the flushed records are. */
    public enum Shape {
        TREE,
        /** Some ranges are converted, and their pages are holes. Newer runs replace and delete records of the others. */
        HALF_CONVERTED,
        /** All ranges are converted, but {@code data.mdb} was not replaced yet. */
        CONVERTED,
        RUNS
    }

    static final Bytes RING = Bytes.utf8("ring");

    private static final int KEYS = 1200;
    private static final int RANGE_DEPTH = 2;
    private static final List<Table> TABLES = List.of(Table.DATA, Table.HINTS, Table.MERKLE, Table.META);

    final Path path;

    private final SplittableRandom random;
    private final List<Bytes> keys;
    private final Map<Table, Map<Bytes, Bytes>> content = new EnumMap<>(Table.class);

    /** @param meta changes of the tables, such as a ring; likewise {@code logged} for the log */
    public OldDirectory(Path path, long seed, Shape shape, int format, WriteBatch meta, WriteBatch logged)
            throws IOException, InterruptedException {
        SplittableRandom seeded = new SplittableRandom(seed);
        this.path = path;
        this.random = seeded;
        // About half of 32 slots, as on a node of a larger cluster, and the lowest and the highest hash.
        int slots = seeded.nextInt() | 0x10001;
        this.keys = Stream.concat(
                        Stream.of(KeyHash.LOWEST, KeyHash.HIGHEST),
                        LongStream.generate(seeded::nextLong)
                                .filter(high -> ((slots >> (int) (high >>> 59)) & 1) == 1)
                                .mapToObj(high -> new KeyHash(high, high)))
                .limit(KEYS)
                .map(KeyHash::toBytes)
                .toList();
        TABLES.forEach(table -> content.put(table, new TreeMap<>()));
        write(shape, format, meta, logged);
    }

    /** With a ring of that level in its tables, and that format. */
    public static OldDirectory atLevel(Path path, long seed, Shape shape, int level)
            throws IOException, InterruptedException {
        return new OldDirectory(path, seed, shape, level, ring(level), new WriteBatch());
    }

    static WriteBatch ring(int level) {
        return WriteBatch.put(Table.META, RING, ringBytes(level));
    }

    /** The format of the encoding, the generation and the epoch come before the level. */
    static Bytes ringBytes(int level) {
        byte[] bytes = RingCodec.encode(
                        PeerFixture.ring(2).edit().level(Feature.LATEST_LEVEL).build())
                .unsafeArray()
                .clone();
        bytes[3] = (byte) level;
        return Bytes.owning(bytes);
    }

    private void write(Shape shape, int format, WriteBatch meta, WriteBatch logged)
            throws IOException, InterruptedException {
        Map<Boolean, List<RangeId>> isConverted = LongStream.range(0, 1 << (2 * RANGE_DEPTH))
                .mapToObj(prefix -> new RangeId(RANGE_DEPTH, prefix))
                .collect(Collectors.partitioningBy(range -> shape == Shape.HALF_CONVERTED
                        ? range.prefix() == 0 || (range.prefix() != 1 && random.nextBoolean())
                        : shape != Shape.TREE));
        List<RangeId> converted = isConverted.getOrDefault(true, List.of());
        WriteBatch inFile = meta.andAdd(new LeafDelta(1, 5, 1));
        WriteBatch inOldestRun = new WriteBatch().andAdd(new LeafDelta(1, 6, 1));
        for (Bytes key : keys) {
            inFile.andPut(Table.HINTS, key, value(8));
            if (shape != Shape.RUNS) {
                inFile.andPut(Table.DATA, key, anyRecord());
            }
            if (converted.stream()
                    .anyMatch(range -> range.contains(KeyHash.fromBytes(key).high()))) {
                // The tree still has an older record, also of a key that was deleted since.
                var unused = random.nextInt(5) == 0
                        ? inOldestRun.andDelete(Table.DATA, key)
                        : inOldestRun.andPut(Table.DATA, key, anyRecord());
            }
        }
        List<WriteBatch> flushed = shape == Shape.TREE ? List.of() : List.of(inOldestRun, changes(new WriteBatch()));
        List<WriteBatch> batches =
                Stream.concat(flushed.stream(), Stream.of(changes(logged))).toList();
        Stream.concat(Stream.of(inFile), batches.stream()).forEach(this::note);

        try (TestLoop loop = new TestLoop()) {
            LmdbStorage storage = open(config(path, 0), loop);
            batches.forEach(
                    batch -> loop.await(loop.<CompletionStage<Storage.Durable>>call(() -> storage.commit(batch))));
            EngineAccess.halt(storage);
        }
        Files.delete(path.resolve("spare"));
        flush(flushed);
        RawTransactions.writeOldTree(
                path.resolve("lmdb"),
                format,
                inFile.changes(),
                shape == Shape.HALF_CONVERTED ? isConverted.getOrDefault(false, List.of()) : List.of());
        if (shape != Shape.RUNS) {
            punch(converted);
        }
    }

    private void flush(List<WriteBatch> batches) throws IOException {
        LmdbTables tables = TestTables.open(path.resolve("lmdb"), 64 << 20, StorageConfig.ReadMode.POOL);
        for (int lsn = 1; lsn <= batches.size(); lsn++) {
            MemoryTable table = new MemoryTable();
            table.apply(lsn, batches.get(lsn - 1));
            table.freeze();
            EngineAccess.flush(table, lsn, tables);
        }
        tables.close(0, List.of());
    }

    private WriteBatch changes(WriteBatch batch) {
        for (int number : random.ints(0, KEYS).distinct().limit(100).toArray()) {
            var unused = random.nextBoolean()
                    ? batch.andDelete(Table.DATA, keys.get(number))
                    : batch.andPut(Table.DATA, keys.get(number), value(50));
        }
        return batch.andAdd(new LeafDelta(1, random.nextLong(), 1));
    }

    private Bytes anyRecord() {
        return value(1 + random.nextInt(random.nextInt(30) == 0 ? 9000 : 1000));
    }

    private Bytes value(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.owning(bytes);
    }

    private void note(WriteBatch batch) {
        for (TableMutation change : batch.changes()) {
            Bytes value = change.value();
            Objects.requireNonNull(content.get(change.table()))
                    .compute(
                            change.key(),
                            (key, old) -> value != null && change.table().combining()
                                    ? LeafDelta.combine(old, value)
                                    : value);
        }
    }

    /** A leaf of the tree, and the lowest key for which a search ends there. */
    record OldLeaf(long page, Bytes from, List<PageNode> entries) {}

    List<OldLeaf> leaves() throws IOException {
        try (DataFileReader stored = new DataFileReader(LmdbFile.in(path))) {
            TreePages.TreeRoot root = stored.tree(Table.DATA).root();
            return leaves(stored.pages(), root.page(), root.depth(), Bytes.EMPTY);
        }
    }

    private static List<OldLeaf> leaves(TreePages pages, long page, int depth, Bytes from) throws IOException {
        List<PageNode> nodes = pages.writableNodes(page, depth == 1);
        if (depth == 1) {
            return List.of(new OldLeaf(page, from, nodes));
        }
        List<OldLeaf> leaves = new ArrayList<>();
        for (int at = 0; at < nodes.size(); at++) {
            leaves.addAll(leaves(
                    pages,
                    nodes.get(at).child(),
                    depth - 1,
                    at == 0 ? from : nodes.get(at).key()));
        }
        return leaves;
    }

    /** As the conversion did: all large values of a range, and its leaves except the first three and the last. */
    private void punch(List<RangeId> ranges) throws IOException {
        List<OldLeaf> leaves = leaves();
        for (RangeId range : ranges) {
            int first = searchEnd(leaves, range.first());
            int last = searchEnd(leaves, range.last());
            for (int at = first; at <= last; at++) {
                for (PageNode entry : leaves.get(at).entries()) {
                    if (entry.overflows()
                            && range.contains(KeyHash.fromBytes(entry.key()).high())) {
                        overwrite(entry.firstOverflowPage(), 0, new byte[100]);
                    }
                }
                if (at >= first + 3 && at < last) {
                    overwrite(leaves.get(at).page(), 0, new byte[100]);
                }
            }
        }
    }

    private static int searchEnd(List<OldLeaf> leaves, KeyHash hash) {
        return (int) leaves.stream()
                        .filter(leaf -> leaf.from().compareTo(hash.toBytes()) <= 0)
                        .count()
                - 1;
    }

    void overwrite(long page, int offset, byte[] bytes) throws IOException {
        Path file = LmdbFile.in(path);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(page * LmdbFile.header(file).pageBytes() + offset);
            open.write(bytes);
        }
    }

    /** Starts on this directory or on an image of it, and compares all tables. Returns the format. */
    int startAndCheck(Path directory, int migrateTo) throws IOException {
        try (TestLoop loop = new TestLoop()) {
            LmdbStorage storage = open(config(directory, migrateTo), loop);
            try {
                content.forEach((table, expected) -> {
                    Map<Bytes, Bytes> found = new TreeMap<>();
                    loop.await(loop.<CompletionStage<Storage.Page>>call(() -> storage.scan(
                                    table, Storage.KeyRange.ALL, new Storage.ScanBudget(1 << 20, 1 << 30))))
                            .entries()
                            .forEach(entry -> found.put(entry.key(), entry.value()));
                    assertThat(found.equals(expected))
                            .as("table %s has its %d entries, and has %d", table, expected.size(), found.size())
                            .isTrue();
                });
                Map<Bytes, Bytes> records = Objects.requireNonNull(content.get(Table.DATA));
                assertThat(loop.<Long>call(() -> keys.stream()
                                .filter(key -> !Objects.equals(
                                        records.get(key),
                                        storage.get(Table.DATA, key)
                                                .toCompletableFuture()
                                                .join()))
                                .count()))
                        .as("wrong gets")
                        .isZero();
                return storage.format();
            } finally {
                assertThatCode(() -> EngineAccess.halt(storage)).doesNotThrowAnyException();
            }
        }
    }

    static LmdbStorage open(StorageConfig config, TestLoop loop) throws IOException {
        return EngineAccess.open(config, loop, (what, cause) -> {}, RunDisk.REAL);
    }

    static StorageConfig config(Path directory, int migrateTo) {
        return config(directory, migrateTo, 32 << 20);
    }

    static StorageConfig config(Path directory, int migrateTo, long memoryTableBytes) {
        return new StorageConfig(
                directory,
                2 << 20,
                256 << 10,
                memoryTableBytes,
                Duration.ofHours(1),
                64 << 20,
                0,
                0,
                StorageConfig.ReadMode.LOOP,
                1,
                Patience.LIMIT,
                migrateTo);
    }

    public static int formatOf(Path directory) throws IOException {
        try (DataFileReader stored = new DataFileReader(LmdbFile.in(directory))) {
            return Fact.formatIn(stored.facts());
        }
    }

    /** The content of each file that is no lock. */
    public static Map<Path, Bytes> filesOf(Path directory) throws IOException {
        Map<Path, Bytes> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("LOCK") && !file.endsWith("lock.mdb")) {
                    files.put(directory.relativize(file), Bytes.owning(Files.readAllBytes(file)));
                }
            }
        }
        return files;
    }
}
