package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTables;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.storage.runs.RunReader;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs without threads, beside a map of what they must hold. */
public final class ModelledRuns implements AutoCloseable {
    /** The keys from this number on are one group, so their hashes begin alike. */
    public static final int FIRST_OF_GROUP = 1 << 30;

    private static final int REMOVED = -1;

    private final Path directory;
    private final RunDisk disk;
    private final Map<Bytes, @Nullable Bytes> model = new TreeMap<>();
    private long lsn;
    private LmdbTables tables;

    public ModelledRuns(Path directory, RunDisk disk) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.disk = disk;
        this.tables = TestTables.open(directory, 64 << 20, StorageConfig.ReadMode.LOOP, disk);
        tables.recordStart(1);
    }

    static Bytes key(int number) {
        return new KeyHash(new SplittableRandom(number).nextLong(), number).toBytes();
    }

    private static Bytes keyInGroup(int number) {
        long group = 0x9abc_def0L << Integer.SIZE;
        return new KeyHash(group | new SplittableRandom(number).nextLong() >>> Integer.SIZE, number).toBytes();
    }

    public LmdbTables tables() {
        return tables;
    }

    public RunRange root() {
        return tables.runs().root();
    }

    /** The flush also adds to the main file, as hints and feeds do. */
    public void flush(IntStream keys, int valueBytes, int otherBytes) throws IOException {
        byte[] value = new byte[Math.max(0, valueBytes)];
        Arrays.fill(value, (byte) lsn);
        WriteBatch batch =
                WriteBatch.put(Table.META, Bytes.utf8("other-" + lsn), Bytes.owning(new byte[otherBytes + 1]));
        List<TableMutation> records = keys.mapToObj(key -> new TableMutation(
                        Table.DATA,
                        key < FIRST_OF_GROUP ? key(key) : keyInGroup(key),
                        valueBytes == REMOVED ? null : Bytes.owning(value)))
                .toList();
        batch.changes().addAll(records);
        MemoryTables memory = new MemoryTables(1 << 20);
        memory.apply(lsn + 1, batch);
        new RunFlush(List.of(memory.freeze(lsn + 1)), lsn + 1).writeTo(tables, Pace.FULL_SPEED);
        lsn++;
        records.forEach(record -> model.put(record.key(), record.value()));
    }

    public void flushDeletes(IntStream keys, int otherBytes) throws IOException {
        flush(keys, REMOVED, otherBytes);
    }

    public Merge merge(RangeId id, boolean intoQuarters) throws IOException {
        RunRange range = Objects.requireNonNull(root().find(id));
        Merge merge = new Merge(range, range.runs(), intoQuarters || range.isDivided());
        tables.runs().merge(merge, Pace.FULL_SPEED);
        return merge;
    }

    public void check() {
        RunReader reader = tables.runs().newReader();
        assertThat(model.keySet().stream().filter(key -> !Objects.equals(reader.get(key), model.get(key))))
                .as("keys with a wrong answer")
                .isEmpty();
        assertThat(tables.checkpoint()).isEqualTo(lsn);
        assertThat(Objects.requireNonNullElse(directory.resolve("runs").toFile().list(), new String[0]))
                .hasSize(root().runCount());
    }

    void restart() throws IOException {
        close();
        tables = TestTables.open(directory, 64 << 20, StorageConfig.ReadMode.LOOP, disk);
    }

    @Override
    public void close() {
        assertThat(tables.close(Patience.LIMIT.toMillis(), List.of())).isTrue();
    }
}
