package dev.quorate.server.storage.snapshot;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.OrderChecksum;
import dev.quorate.core.storage.Storage.Durable;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.server.storage.engine.EngineAccess;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.space.Headroom;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parts on real files. Batch number i changes one record, its entry in the table order, and a count in META, so a part shows which batches it has. */
class SnapshotsTest {
    private static final int KEYS = 300;
    private static final Bytes COUNT = Bytes.utf8("batches");
    private static final ScanBudget ALL = new ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE);

    private final TestLoop loop = new TestLoop();
    private final List<Throwable> fatal = new ArrayList<>();
    private final AtomicInteger batches = new AtomicInteger();
    private int attempts;
    private Path folder;
    private LmdbStorage storage;

    private record Part(Path folder, PartFiles files) {}

    @BeforeEach
    void open() throws IOException {
        folder = FastDirectory.create("snapshots");
        storage = open("live", RunDisk.REAL);
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        EngineAccess.halt(storage);
        loop.close();
        FastDirectory.delete(folder);
        assertThat(fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void aPartBesideWritesFlushesAndMergesIsTheStateAfterOneBatch() throws Exception {
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (writing.get()) {
                        write(1);
                    }
                },
                task -> new Thread(task).start());
        Map<Part, Integer> acknowledged = new HashMap<>();
        try {
            for (int part = 0; part < 6; part++) {
                int least = batches.get() + KEYS / 2;
                await().until(() -> batches.get() >= least);
                acknowledged.put(take("s" + part), least);
            }
        } finally {
            writing.set(false);
            writer.join();
        }

        for (Map.Entry<Part, Integer> each : acknowledged.entrySet()) {
            assertThat(findings(each.getKey())).isEmpty();
            assertThat(restoredBatches(each.getKey())).isGreaterThanOrEqualTo(each.getValue());
        }
    }

    @Test
    void aPartWaitsForAFlushThatHasChangedOnlyTheTableOrder() throws Exception {
        write(KEYS / 10);
        storage.close();
        CompletableFuture<Void> reached = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        storage = open("live", new RunDisk() {
            @Override
            public void reached(String step) {
                if (step.equals("wrote a part of the table order")) {
                    reached.complete(null);
                    goOn.join();
                }
            }
        });
        // Until then the part waits, as it would for a copy that shrinks the file.
        assertThat(EngineAccess.tablesOf(storage).tryToBeginCopy()).isTrue();
        PartName name = begin("early");
        await().until(() -> isRunning("pause"));
        while (!reached.isDone()) {
            write(1);
        }

        try {
            EngineAccess.tablesOf(storage).endCopy();
            await().until(() -> isRunning("pin"));
        } finally {
            goOn.complete(null);
        }

        assertThat(restoredBatches(finish(name))).isGreaterThan(KEYS / 10);
    }

    private static boolean isRunning(String method) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().equals("quorate-snapshot-copy"))
                .flatMap(thread -> List.of(thread.getValue()).stream())
                .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    @Test
    void aWrongBitIsRefusedWithItsFileOrChangesNoRecordLaw() throws Exception {
        write(2 * KEYS);
        Part part = take("friday");
        // The files of the node and of the part are the same ones.
        EngineAccess.halt(storage);
        storage = open("other", RunDisk.REAL);
        List<PartFiles.LinkedRun> runs = part.files.runs();
        forEachSeed(60, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Path file = part.folder.resolve(
                    seed % 8 == 0
                            ? part.files.tables().path()
                            : runs.get(random.nextInt(runs.size())).path());
            long position = usedPosition(file, random);
            int bit = random.nextInt(Byte.SIZE);
            flip(file, position, bit);
            try {
                List<String> findings = findings(part);
                if (findings.isEmpty()) {
                    assertThat(restoredBatches(part)).isEqualTo(2 * KEYS);
                } else {
                    assertThat(findings).singleElement().asString().startsWith(file + " is damaged");
                }
            } finally {
                flip(file, position, bit);
            }
        });
    }

    @Test
    void missingAndTruncatedFilesAreNamed() throws Exception {
        write(KEYS);
        Part part = take("friday");
        Path missing = part.folder.resolve(part.files.runs().get(0).path());
        Path truncated = part.folder.resolve(part.files.runs().get(1).path());
        Files.delete(missing);
        Files.delete(truncated);
        Files.write(truncated, new byte[100]);

        assertThat(findings(part))
                .containsExactly(
                        missing + " is missing",
                        truncated + " is truncated: it has 100 bytes, not "
                                + part.files.runs().get(1).bytes());
    }

    @Test
    void aRunKeepsItsNameAndNoOtherGetsItAfterARestore() throws Exception {
        write(KEYS / 10);
        Part first = take("first");
        List<String> kept = paths(first);
        assertThat(paths(take("again"))).isEqualTo(kept);

        List<List<String>> later = new ArrayList<>();
        for (String cluster : List.of("one", "two")) {
            EngineAccess.halt(storage);
            restore(first, cluster);
            storage = open(cluster, RunDisk.REAL);
            commit(storage, WriteBatch.put(Table.DATA, hash(KEYS), record(Bytes.utf8(cluster))));
            Part next = take("next");
            assertThat(paths(next)).containsAll(kept);
            later.add(paths(next).stream().filter(path -> !kept.contains(path)).toList());
        }

        assertThat(later.get(0)).hasSize(1).doesNotContainAnyElementsOf(later.get(1));
        assertThat(later.get(1).get(0)).startsWith(later.get(0).get(0).split("-")[0]);
    }

    @Test
    void onlyTheRunsThatTheNodeHasGivenUpCountAsTheSpaceOfSnapshots() throws Exception {
        write(KEYS / 10);
        Part one = take("one");
        Part two = take("two");
        long runBytes = one.files.bytes() - one.files.tables().bytes();
        assertThat(space().ownBytes()).isEqualTo(ownFiles(one) + ownFiles(two));

        write(2 * KEYS);
        storage.compact();

        await().untilAsserted(() -> assertThat(space().ownBytes()).isEqualTo(ownFiles(one) + ownFiles(two) + runBytes));
        assertThat(space().parts().get(0).ownBytes()).isEqualTo(ownFiles(one));
        assertThat(call(() -> snapshots().remove("two"))).isTrue();
        assertThat(space().parts())
                .singleElement()
                .satisfies(part -> assertThat(part.ownBytes())
                        .isEqualTo(part.bytes())
                        .isEqualTo(ownFiles(one) + runBytes)
                        .isEqualTo(EngineAccess.roomOf(storage).snapshotBytes()));
        Headroom room = EngineAccess.roomOf(storage);
        // The storage's own threads find that the log is not blocked.
        await().untilAsserted(() -> {
            room.logBlocked(new IOException("No space left on device"));
            room.look();
            assertThat(room.shortage()).contains("Snapshots keep 1 MiB there: see 'kvctl snapshot ls'");
        });
    }

    private static long ownFiles(Part part) {
        return part.files.tables().bytes() + "list".length();
    }

    @Test
    void anUnfinishedPartGoesAtTheNextStartOrSnapshotOrWhenItIsAbandoned() throws Exception {
        write(10);
        take("finished");
        awaitTaken(begin("crashed"));
        Files.createDirectories(folder.resolve("live/snapshots/fetched/n1"));
        EngineAccess.halt(storage);
        storage = open("live", RunDisk.REAL);
        assertThat(names()).containsExactly("fetched", "finished");
        assertThat(call(() -> snapshots().remove("fetched"))).isTrue();

        PartName replaced = begin("replaced");
        awaitTaken(begin("abandoned"));
        assertThat(names()).containsExactly("abandoned", "finished");
        assertThatThrownBy(() -> call(() -> snapshots().progress(replaced.id())))
                .hasMessageContaining("its unfinished part is gone");

        discardIfIdleFor(Snapshots.ABANDONED_AFTER);
        assertThat(names()).containsExactly("abandoned", "finished");
        discardIfIdleFor(Duration.ZERO);
        assertThat(names()).containsExactly("finished");
    }

    @Test
    void aFinishedPartIsNotReplacedAndTheirNumberIsBounded() throws Exception {
        take("friday");
        assertThatThrownBy(() -> begin("friday")).hasMessageContaining("it has a snapshot of that name");

        for (int number = 1; number < Snapshots.MOST; number++) {
            Files.createDirectory(folder.resolve("live/snapshots/s" + number));
        }
        assertThatThrownBy(() -> begin("saturday")).hasMessageContaining("it has 64 snapshots, which is the limit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "../lmdb", "a/b", "/tmp", "a\\b", ".hidden", "-f", "a b", "a\n", "a\0"})
    void noNameLeadsOutOfItsFolder(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> snapshots().folderOf(name));
        assertThatIllegalArgumentException().isThrownBy(() -> new PartName(name, new NodeId(1), "0".repeat(16)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PartFiles(new PartFiles.CopiedTables(name, 1, 0), List.of()));
    }

    @Test
    void anInterruptedRestoreKeepsNodesOffAndCanBeRepeated() throws Exception {
        write(KEYS);
        Part part = take("friday");
        Path target = folder.resolve("restored");
        AtomicInteger files = new AtomicInteger();
        try (PartRestore restore = PartRestore.begin(target, "friday")) {
            assertThatThrownBy(() -> restore.bring(part.folder, part.files, true, bytes -> {
                        if (files.incrementAndGet() == 2) {
                            throw new IllegalStateException("killed");
                        }
                    }))
                    .hasMessage("killed");
        }
        assertThatIOException()
                .isThrownBy(() -> PartRestore.requireNoneUnderWay(target))
                .withMessageContaining("run the same 'kvnode restore' again");

        restore(part, "restored");

        PartRestore.requireNoneUnderWay(target);
        assertThat(batchesIn("restored")).isEqualTo(KEYS);
        assertThatIOException()
                .isThrownBy(() -> PartRestore.begin(target, "friday"))
                .withMessageContaining("has the files of a node");
    }

    private LmdbStorage open(String name, RunDisk disk) throws IOException {
        StorageConfig config = new StorageConfig(
                folder.resolve(name),
                1 << 20,
                1 << 18,
                32 << 10,
                Duration.ofHours(1),
                64 << 20,
                0,
                0,
                StorageConfig.ReadMode.LOOP,
                1,
                Patience.LIMIT,
                0);
        return EngineAccess.open(config, loop, (what, cause) -> fatal.add(cause), disk);
    }

    private Snapshots snapshots() {
        return storage.snapshots();
    }

    private <T> T call(Callable<T> work) {
        return snapshots().call(work).toCompletableFuture().join();
    }

    private SnapshotSpace space() {
        return call(snapshots()::measure);
    }

    private List<String> names() {
        return space().parts().stream().map(part -> part.folder().name()).toList();
    }

    private void discardIfIdleFor(Duration time) {
        call(() -> {
            snapshots().discardIfIdleFor(time);
            return true;
        });
    }

    private PartName begin(String snapshot) {
        PartName name = new PartName(snapshot, new NodeId(1), "%016x".formatted(++attempts));
        return call(() -> {
            snapshots().begin(name);
            return name;
        });
    }

    private TakenPart awaitTaken(PartName name) {
        snapshots().whenTaken(name.id(), Patience.LIMIT).toCompletableFuture().join();
        return call(() -> snapshots().progress(name.id()).taken());
    }

    private Part finish(PartName name) {
        TakenPart taken = awaitTaken(name);
        return call(() -> {
            snapshots().finish(name.id(), Bytes.utf8("list").toByteArray());
            return new Part(snapshots().folderOf(name.snapshot()).path(), taken.files());
        });
    }

    private Part take(String snapshot) {
        return finish(begin(snapshot));
    }

    private static List<String> paths(Part part) {
        return part.files.runs().stream().map(PartFiles.LinkedRun::path).toList();
    }

    private static List<String> findings(Part part) {
        AtomicLong checked = new AtomicLong();
        String ofTables = PartCheck.ofTables(part.folder, part.files.tables(), checked::addAndGet);
        if (ofTables != null) {
            return List.of(ofTables);
        }
        assertThat(checked).as("progress").hasValue(part.files.tables().bytes());
        return PartCheck.ofRuns(part.folder, part.files.runs(), bytes -> {});
    }

    private void restore(Part part, String name) throws IOException {
        try (PartRestore restore = PartRestore.begin(folder.resolve(name), "friday")) {
            restore.bring(part.folder, part.files, false, bytes -> {});
            restore.store(new WriteBatch(), Feature.LATEST_LEVEL);
            restore.complete();
        }
    }

    private int restoredBatches(Part part) {
        try {
            restore(part, "scratch");
            int restored = batchesIn("scratch");
            FileTree.delete(folder.resolve("scratch"));
            return restored;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    /** Also checks that the records and the table order are those after exactly so many batches. */
    private int batchesIn(String name) throws IOException, InterruptedException {
        LmdbStorage restored = open(name, RunDisk.REAL);
        try {
            assertThat(restored.lostTables()).isEmpty();
            int count = Integer.parseInt(all(restored, Table.META).get(COUNT).utf8());
            Map<Table, Map<Bytes, Bytes>> expected = Map.of(Table.DATA, new TreeMap<>(), Table.ORDER, new TreeMap<>());
            for (int number = 0; number < count; number++) {
                for (WriteBatch.TableMutation change : batch(number).changes()) {
                    expected.getOrDefault(change.table(), new TreeMap<>())
                            .compute(change.key(), (key, old) -> change.value());
                }
            }
            expected.forEach(
                    (table, entries) -> assertThat(all(restored, table)).isEqualTo(entries));
            return count;
        } finally {
            EngineAccess.halt(restored);
        }
    }

    private Map<Bytes, Bytes> all(LmdbStorage in, Table table) {
        Map<Bytes, Bytes> entries = new TreeMap<>();
        loop.await(loop.<CompletionStage<Page>>call(() -> in.scan(table, KeyRange.ALL, ALL)))
                .entries()
                .forEach(entry -> entries.put(entry.key(), entry.value()));
        return entries;
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            commit(storage, batch(batches.get()));
            batches.incrementAndGet();
        }
    }

    private void commit(LmdbStorage to, WriteBatch batch) {
        loop.await(loop.<CompletionStage<Durable>>call(() -> to.commit(batch)));
    }

    private static WriteBatch batch(int number) {
        int key = number % KEYS;
        Bytes entry = Bytes.utf8("group/%06d".formatted(key));
        WriteBatch batch = WriteBatch.put(Table.META, COUNT, Bytes.utf8(String.valueOf(number + 1)));
        if (number % 7 == 6) {
            return batch.andDelete(Table.DATA, hash(key)).andDelete(Table.ORDER, entry);
        }
        // Some go to a value file.
        Bytes value = Bytes.utf8(("value " + number).repeat(number % 29 == 0 ? 400 : 5));
        return batch.andPut(Table.DATA, hash(key), record(value)).andPut(Table.ORDER, entry, OrderChecksum.of(entry));
    }

    private static Bytes hash(int key) {
        SplittableRandom random = new SplittableRandom(key);
        return new KeyHash(random.nextLong(), random.nextLong()).toBytes();
    }

    /** With the header of a record, which is all that storage reads of it. */
    private static Bytes record(Bytes value) {
        CRC32C crc = new CRC32C();
        crc.update(new byte[] {0, 1});
        crc.update(value.toByteArray());
        return Bytes.owning(ByteBuffer.allocate(7 + value.length())
                .put(new byte[] {1, 0})
                .putInt((int) crc.getValue())
                .put((byte) 1)
                .put(value.toByteArray())
                .array());
    }

    /** Much of a small file is padding. */
    private static long usedPosition(Path file, SplittableRandom random) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int position = random.nextInt(bytes.length);
            while (bytes[position] == 0) {
                position = random.nextInt(bytes.length);
            }
            return position;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void flip(Path path, long position, int bit) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int sound = file.read();
            file.seek(position);
            file.write(sound ^ 1 << bit);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
