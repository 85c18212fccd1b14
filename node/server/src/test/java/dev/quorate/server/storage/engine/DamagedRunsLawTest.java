package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.Seeds;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.StorageDamage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.CrashImages;
import dev.quorate.server.storage.FastDirectory;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.TestTables;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.DamagedBlockException;
import dev.quorate.server.storage.runs.DamagedRuns;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergeAdvisor;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Merger;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunReader;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever page of a run is damaged, no read gives an older record or a false absence, and the erasure loses little else (rules.md R7). */
class DamagedRunsLawTest {
    private static final int PAGE_BYTES = 4096;
    private static final long MAP_BYTES = 64 << 20;

    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final SortedMap<Bytes, Optional<Bytes>> expected = new TreeMap<>();
    // By key, the number of the newest run with an entry.
    private final Map<Bytes, Integer> newestRun = new HashMap<>();
    private Path directory;
    private LmdbTables tables;
    private RunReader reader;
    private Merger merger;
    private DamagedRuns damaged;
    private StorageDamage port;

    enum Harm {
        ZEROS,
        NOISE,
        A_FEW_BYTES,
        PAGE_OF_ANOTHER_RUN
    }

    @BeforeEach
    void create() throws IOException {
        directory = FastDirectory.create("quorate-damage-");
    }

    @AfterEach
    void delete() throws Exception {
        close();
        FastDirectory.delete(directory);
        assertThat(fatal).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void anyPageMayBeDamagedLaw(Harm harm) {
        Seeds.forEachSeed(Integer.getInteger("damage.seeds", 2), seed -> {
            try {
                int page = 0;
                while (survivesDamageOf(page, harm, seed)) {
                    page++;
                }
                assertThat(page).isGreaterThan(8);
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        });
    }

    /** Returns false if the run has no such page. */
    private boolean survivesDamageOf(int page, Harm harm, long seed) throws Exception {
        delete();
        create();
        Random random = new Random(seed);
        List<Path> files = writeRuns(random, 400, 100, 1, 0.5, 0.2);
        int victim = (int) (seed % 2);
        byte[] bytes = Files.readAllBytes(files.get(victim));
        if (page * PAGE_BYTES >= bytes.length) {
            return false;
        }
        byte[] replacement = Arrays.copyOfRange(bytes, page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
        switch (harm) {
            case ZEROS -> Arrays.fill(replacement, (byte) 0);
            case NOISE -> random.nextBytes(replacement);
            // Headers and offsets are at the start of a page, and the nodes of a tree at its end.
            case A_FEW_BYTES ->
                new Random(seed + page)
                        .ints(6, -160, 160)
                        .forEach(at -> replacement[Math.floorMod(at, PAGE_BYTES)] ^= (byte) (1 << random.nextInt(8)));
            case PAGE_OF_ANOTHER_RUN ->
                ByteBuffer.wrap(Arrays.copyOf(Files.readAllBytes(files.get(1 - victim)), bytes.length))
                        .get(page * PAGE_BYTES, replacement);
        }
        overwrite(files.get(victim), page, replacement);
        open(RunDisk.REAL);
        assertOnlyLost(HashSpans.NONE, victim, true);
        HashSpans erased = repair();
        assertOnlyLost(erased, victim, false);
        return true;
    }

    @Test
    void damageToTheTreeOfALargeRunLosesNothing() throws Exception {
        Path file = writeRuns(new Random(1), 9000, 1000, 1).get(0);
        open(RunDisk.REAL);
        assertOnlyLost(HashSpans.NONE, 0, false);
        close();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        int pageBytes = bytes.getInt(40);
        int branches = 0;
        for (int at = 0; at < bytes.limit(); at += pageBytes) {
            if (bytes.getLong(at) == at / pageBytes && bytes.getShort(at + 10) == 1) {
                overwrite(file, at / PAGE_BYTES, new byte[PAGE_BYTES]);
                branches++;
            }
        }
        assertThat(branches).isPositive();
        open(RunDisk.REAL);

        assertThat(repair()).isEqualTo(HashSpans.NONE);
        assertThat(file).doesNotExist();
        assertOnlyLost(HashSpans.NONE, 0, false);
    }

    @Test
    @Tag("full")
    void aDamagedBlockOfASmallRunSparesTheOtherKeysOfItsSpan() throws Exception {
        List<Path> files = writeRuns(new Random(1), 20_000, 20, 1, 0.001);
        destroyBlockOf(files, 1);
        open(RunDisk.REAL);

        HashSpans erased = repair();
        assertThat(erased.complement()).isEqualTo(HashSpans.NONE);
        assertOnlyLost(erased, 1, false);
        assertThat(scan()).hasSizeGreaterThan(19_900);
    }

    @Test
    void aMergeReportsTheDamageAndWaitsForItsErasure() throws Exception {
        List<Path> files = writeRuns(new Random(1), 400, 100, 1, 0.9, 0.9);
        destroyBlockOf(files, 1);
        open(RunDisk.REAL);
        merger.start();
        await().until(() -> !port.found().isEmpty() && merger.running().isEmpty());
        erase(HashSpans.NONE);
        assertThat(files).allMatch(Files::exists);

        HashSpans erased = repair();
        await().until(() -> {
            merger.wake();
            return tables.runs().root().runCount() == 1;
        });
        assertOnlyLost(erased, 1, false);
    }

    @Test
    void aRepairGetsTheRoomThatIsKeptForMerges() throws Exception {
        destroyBlockOf(writeRuns(new Random(1), 400, 100, 1, 0.5), 1);
        AtomicBoolean full = new AtomicBoolean(true);
        open(new RunDisk() {
            @Override
            public void syncDirectory(Path synced) throws IOException {
                if (full.get()) {
                    throw new IOException("No space left on device");
                }
            }
        });
        merger.advise(new MergeAdvisor() {
            @Override
            public boolean failed(Merge merge, Exception failure) {
                return full.getAndSet(false);
            }
        });

        assertOnlyLost(repair(), 1, false);
        assertThat(full).isFalse();
    }

    @Test
    void aCrashWhileTwoRunsAreRepairedShowsNoOlderRecord() throws Exception {
        List<Path> files = writeRuns(new Random(1), 400, 100, 1, 0.5, 0.5);
        destroyBlockOf(files, 1);
        destroyBlockOf(files, 2);
        CrashImages images = new CrashImages(directory, new SplittableRandom(1), image -> {
            LmdbTables started = TestTables.open(image, MAP_BYTES, StorageConfig.ReadMode.POOL);
            try {
                assertOnlyLost(started.runs().newReader(), HashSpans.NONE.complement(), 2, true);
            } finally {
                started.close(1_000, List.of());
            }
        });
        open(images);
        images.begin();

        assertOnlyLost(repair(), 2, false);
        assertThat(images.steps()).contains("written", "committed", "deleted");
    }

    /** Each run changes its share of the keys. Returns their files, oldest first. */
    private List<Path> writeRuns(Random random, int keys, int valueBytes, double... shares) throws Exception {
        expected.clear();
        newestRun.clear();
        while (expected.size() < keys) {
            expected.put(new KeyHash(random.nextLong(), random.nextLong()).toBytes(), Optional.empty());
        }
        open(RunDisk.REAL);
        List<Path> files = new ArrayList<>();
        for (int run = 0; run < shares.length; run++) {
            MemoryTable table = new MemoryTable();
            for (Bytes key : expected.keySet()) {
                if (random.nextDouble() < shares[run]) {
                    Bytes record = run > 0 && random.nextInt(4) == 0 ? null : record(key, random, valueBytes);
                    table.apply(
                            run + 1,
                            record == null
                                    ? new WriteBatch().andDelete(Table.DATA, key)
                                    : WriteBatch.put(Table.DATA, key, record));
                    expected.put(key, Optional.ofNullable(record));
                    newestRun.put(key, run);
                }
            }
            table.freeze();
            new RunFlush(List.of(table), run + 1).writeTo(tables, Pace.FULL_SPEED);
            files.add(
                    tables.runs().file(tables.runs().root().runs().get(0).info().id()));
        }
        close();
        return files;
    }

    /** It ends with a checksum, as the records of core do. */
    private static Bytes record(Bytes key, Random random, int bytes) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        content[0] = 1;
        return sealed(key, content);
    }

    private static Bytes sealed(Bytes key, byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(key.unsafeArray());
        crc.update(content, 0, content.length - Integer.BYTES);
        return Bytes.owning(ByteBuffer.wrap(content)
                .putInt(content.length - Integer.BYTES, (int) crc.getValue())
                .array());
    }

    /** Changes each copy of a hash whose newest entry is in that run. */
    private void destroyBlockOf(List<Path> files, int run) throws IOException {
        Bytes key = expected.keySet().stream()
                .filter(each -> newestRun.get(each) == run)
                .findFirst()
                .orElseThrow();
        String content = Files.readString(files.get(run), StandardCharsets.ISO_8859_1);
        Files.writeString(
                files.get(run),
                content.replace(new String(key.unsafeArray(), StandardCharsets.ISO_8859_1), "x".repeat(KeyHash.LENGTH)),
                StandardCharsets.ISO_8859_1);
    }

    private static void overwrite(Path file, int page, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), (long) page * PAGE_BYTES);
        }
    }

    /** Acts as core does, until a scan passes. Returns the spans that were reported. */
    private HashSpans repair() throws Exception {
        HashSpans all = HashSpans.NONE;
        for (int attempt = 0; attempt < 5; attempt++) {
            // Waits for the work that earlier reads have caused.
            erase(HashSpans.NONE);
            HashSpans found = port.found();
            erase(found);
            all = all.plus(found);
            if (canScan()) {
                return all;
            }
        }
        throw new AssertionError("the damage stays after the erasure of " + all);
    }

    private void erase(HashSpans spans) throws Exception {
        port.erase(spans).toCompletableFuture().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private boolean canScan() {
        try {
            return scan() != null;
        } catch (DamagedBlockException stillDamaged) {
            return false;
        }
    }

    private Map<Bytes, Bytes> scan() {
        return reader
                .scan(Storage.KeyRange.ALL, new Storage.ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE))
                .entries()
                .stream()
                .collect(Collectors.toMap(Storage.Entry::key, Storage.Entry::value));
    }

    private void assertOnlyLost(HashSpans erased, int damagedRun, boolean mayFail) {
        Map<Bytes, Bytes> got = assertOnlyLost(reader, erased, damagedRun, mayFail);
        if (!mayFail) {
            assertThat(scan()).isEqualTo(got);
        }
    }

    private Map<Bytes, Bytes> assertOnlyLost(RunReader from, HashSpans erased, int damagedRun, boolean mayFail) {
        Map<Bytes, Bytes> got = new HashMap<>();
        expected.forEach((key, wanted) -> {
            boolean exposed = newestRun.get(key) <= damagedRun;
            try {
                Bytes record = got.compute(key, (same, none) -> from.get(key));
                boolean excused = record == null
                        ? erased.meets(HashRange.of(KeyHash.fromBytes(key)))
                        : !sealed(key, record.toByteArray()).equals(record);
                if (!(exposed && excused) && !wanted.equals(Optional.ofNullable(record))) {
                    throw new AssertionError(key.hex() + " has " + record + " in place of " + wanted);
                }
            } catch (DamagedBlockException failure) {
                assertThat(mayFail && exposed).as(failure.getMessage()).isTrue();
            }
        });
        return got;
    }

    private void open(RunDisk disk) throws IOException {
        tables = TestTables.open(directory, MAP_BYTES, StorageConfig.ReadMode.POOL, disk);
        tables.recordStart(1);
        reader = tables.runs().newReader();
        merger = new Merger(tables.runs(), MergePolicy.of(1 << 20, MAP_BYTES, 1), (what, cause) -> fatal.add(cause));
        damaged = new DamagedRuns(tables.runs(), merger, (what, cause) -> fatal.add(cause));
        port = damaged.on(Runnable::run);
    }

    private void close() throws InterruptedException {
        if (tables != null) {
            merger.stop();
            damaged.close();
            tables.close(1_000, List.of());
            tables = null;
        }
    }
}
