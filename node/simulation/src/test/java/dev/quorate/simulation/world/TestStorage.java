package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Scratch;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.StorageDamage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A test's control over the {@link SimStorage} of a node. Syncs and reads complete at once, unless the test holds them. */
public final class TestStorage implements Storage {
    /** The load that the storage reports, 0 to 100. */
    public int load;

    public boolean flushing;

    /** Whether the storage refuses background work, as a real one does whose queue is half full. */
    public boolean halfFull;

    /** Whether scratch files can be written and read. */
    public boolean scratchWorks = true;

    /** The sizes that the storage reports. */
    public Space space = new Space(0, 0);

    private final Map<Map.Entry<Table, Bytes>, Bytes> presets = new HashMap<>();

    private final SimWorld world;
    private final int lane;
    private final SimRandom random;
    private SimDisk disk = new SimDisk();
    private final EnumSet<Table> lostTables = EnumSet.noneOf(Table.class);
    private final List<Runnable> heldReads = new ArrayList<>();
    private final EnumMap<Table, Integer> scans = new EnumMap<>(Table.class);
    private final EnumMap<Table, Integer> gets = new EnumMap<>(Table.class);
    private SimStorage.Character character = SimStorage.Character.MANUAL;
    private SimEventLoop loop;
    private SimStorage storage;
    private int commits;
    private int recordsScanned;
    private boolean syncsHeld;
    private boolean readsHeld;
    private boolean bucketScansHeld;
    private boolean readsBroken;
    private boolean full;
    private @Nullable Pressure refusal;
    private int mostInAPage = Integer.MAX_VALUE;
    private long largestBatchBytes = Long.MAX_VALUE;

    TestStorage(SimWorld world, int lane) {
        this.world = world;
        this.lane = lane;
        this.random = world.random("disk", lane);
    }

    void open(SimEventLoop ofProcess) {
        loop = ofProcess;
        storage = new SimStorage(world, loop, disk, random, character, lane, this::checkAllowed);
        fill(full);
    }

    /** From the next start on, the disk syncs by itself in about this time. */
    public void syncsTake(Duration time) {
        character = new SimStorage.Character(time.toNanos(), 0, 0);
    }

    /** Like {@link #snapshot}, but for the next start, whose log then ends where that of the copy does. */
    public Runnable imageOfDisk() {
        SimDisk copy = disk.copy();
        return () -> disk = copy;
    }

    public void holdSyncs() {
        syncsHeld = true;
    }

    /** Syncs all batches, and holds no more. */
    public void sync() {
        syncsHeld = false;
        storage.sync(Integer.MAX_VALUE);
    }

    public void syncOldest() {
        if (hasUnsynced()) {
            storage.sync(1);
        }
    }

    public boolean hasUnsynced() {
        return storage.hasUnsynced();
    }

    /** No stage under way completes. This share of the unsynced batches, the oldest, is on the disk all the same. */
    public void crash(double keptShare) {
        storage.crash(keptShare);
        heldReads.clear();
    }

    /** A get finds this value wherever the disk lacks the key, also after the disk was cleared. */
    public void preset(Table table, Bytes key, Bytes value) {
        presets.put(Map.entry(table, key), value);
    }

    public void holdReads() {
        readsHeld = true;
    }

    /** As {@link #holdReads}, for scans of buckets. */
    public void holdBucketScans() {
        bucketScansHeld = true;
    }

    public void releaseReads() {
        takeHeldReads().run();
    }

    /** Holds no more reads. Those that are held complete when the result is run. */
    public Runnable takeHeldReads() {
        readsHeld = false;
        bucketScansHeld = false;
        List<Runnable> due = List.copyOf(heldReads);
        heldReads.clear();
        return () -> due.forEach(Runnable::run);
    }

    /** From now on each read throws, or none. */
    public void breakReads(boolean broken) {
        readsBroken = broken;
    }

    /** From now on the storage refuses all writes, or with null none. */
    public void refuse(@Nullable Pressure why) {
        refusal = why;
    }

    /** From now on the storage accepts only deletions, like a full disk, or everything again. */
    public void fill(boolean now) {
        full = now;
        storage.pressure(full ? Pressure.STORAGE_FULL : null);
    }

    /** From now on larger batches end the process, as with a real log. */
    public void takeBatchesOf(long mostBytes) {
        largestBatchBytes = mostBytes;
    }

    /** Limit for the entries of one page, whatever its scan requests. */
    public void pagesOf(int most) {
        mostInAPage = most;
    }

    /** The number of pages of that table that were requested. */
    public int scans(Table table) {
        return scans.getOrDefault(table, 0);
    }

    /** The number of single entries of that table that were requested. */
    public int gets(Table table) {
        return gets.getOrDefault(table, 0);
    }

    /** The batches that were committed. */
    public int commits() {
        return commits;
    }

    /** The records that plain scans have returned. */
    public int recordsScanned() {
        return recordsScanned;
    }

    public Map<Bytes, Bytes> content(Table table) {
        return storage.content(table);
    }

    /** Flips the last byte of the first record. */
    public void damageData() {
        changeOnDisk(Table.DATA, records -> {
            byte[] bytes = records.firstEntry().getValue().toByteArray();
            bytes[bytes.length - 1] ^= 1;
            records.put(records.firstKey(), Bytes.owning(bytes));
        });
    }

    /** All synced records are in one damaged block, which no read has met yet. */
    public void damageBlock() {
        damageBlock(new HashRange(KeyHash.LOWEST, KeyHash.HIGHEST));
    }

    /** The same for a block with only this span. */
    public void damageBlock(HashRange span) {
        storage.damageBlock(span, key -> false);
    }

    /** The same, and a merge meets the block at once. */
    public void findDamagedBlock() {
        findDamagedBlock(new HashRange(KeyHash.LOWEST, KeyHash.HIGHEST));
    }

    public void findDamagedBlock(HashRange span) {
        damageBlock(span);
        storage.merge();
    }

    @Override
    public StorageDamage damage() {
        return storage.damage();
    }

    /** A start has dropped the table as damaged, and says so until it is rebuilt. */
    public void lose(Table table) {
        clear(table);
        lostTables.add(table);
    }

    @Override
    public Set<Table> lostTables() {
        return EnumSet.copyOf(lostTables);
    }

    @Override
    public void tablesRebuilt() {
        lostTables.clear();
    }

    /** Copies the disk. The result puts that copy back. */
    public Runnable snapshot() {
        SimDisk copy = disk.copy();
        return () -> {
            for (Table table : Table.values()) {
                changeOnDisk(table, entries -> {
                    entries.clear();
                    entries.putAll(copy.table(table));
                });
            }
        };
    }

    public void clear() {
        for (Table table : Table.values()) {
            clear(table);
        }
    }

    public void clear(Table table) {
        changeOnDisk(table, TreeMap::clear);
    }

    /** Changes the synced entries of a table behind the back of the node. */
    public void changeOnDisk(Table table, Consumer<TreeMap<Bytes, Bytes>> change) {
        Check.state(!hasUnsynced(), "sync or crash before changing table %s on the disk", table);
        change.accept(disk.table(table));
        open(loop);
    }

    private void checkAllowed(WriteBatch batch) {
        Check.state(refusal == null, "committed in spite of a refusal: %s", batch.changes());
        long bytes = 0;
        for (WriteBatch.TableMutation change : batch.changes()) {
            bytes += change.key().length()
                    + (change.value() == null ? 0 : change.value().length());
        }
        Check.state(
                bytes <= largestBatchBytes,
                "a batch of %s bytes, but the log accepts at most %s",
                bytes,
                largestBatchBytes);
    }

    @Override
    public CompletionStage<@Nullable Bytes> get(Table table, Bytes key) {
        if (readsBroken) {
            throw new IllegalStateException("broken");
        }
        gets.merge(table, 1, Integer::sum);
        Bytes preset = presets.get(Map.entry(table, key));
        CompletionStage<@Nullable Bytes> stored = storage.get(table, key);
        CompletionStage<@Nullable Bytes> found =
                preset == null ? stored : stored.thenApply(value -> value == null ? preset : value);
        return readsHeld ? held(found) : found;
    }

    /** Read now and delivered later, so that a slow reader gets outdated data. */
    private <T extends @Nullable Object> CompletionStage<T> held(CompletionStage<T> read) {
        SimFuture<T> late = new SimFuture<>(world);
        heldReads.add(() -> read.thenAccept(late::complete));
        return late;
    }

    @Override
    public CompletionStage<Durable> commit(WriteBatch batch) {
        commits++;
        CompletionStage<Durable> durable = storage.commit(batch);
        if (!syncsHeld && character.equals(SimStorage.Character.MANUAL)) {
            sync();
        }
        return durable;
    }

    @Override
    public long syncedLsn() {
        return storage.syncedLsn();
    }

    @Override
    public CompletionStage<Durable> barrier() {
        return storage.barrier();
    }

    @Override
    public @Nullable Pressure refusal(WriteKind kind) {
        if (halfFull && (kind == WriteKind.BACKGROUND || kind == WriteKind.BACKGROUND_DELETE)) {
            return Pressure.OVERLOADED;
        }
        return refusal != null ? refusal : storage.refusal(kind);
    }

    @Override
    public CompletionStage<Page> scan(Table table, KeyRange range, ScanBudget budget) {
        scans.merge(table, 1, Integer::sum);
        CompletionStage<Page> scanned = storage.scan(
                table, range, new ScanBudget(Math.min(mostInAPage, budget.maxEntries()), budget.maxBytes()));
        if (table == Table.DATA) {
            var unused =
                    scanned.thenAccept(page -> recordsScanned += page.entries().size());
        }
        return scanned;
    }

    @Override
    public CompletionStage<Page> scanOrderDescending(KeyRange range, ScanBudget budget) {
        scans.merge(Table.ORDER, 1, Integer::sum);
        return storage.scanOrderDescending(
                range, new ScanBudget(Math.min(mostInAPage, budget.maxEntries()), budget.maxBytes()));
    }

    @Override
    public CompletionStage<Page> scanBuckets(Set<Integer> bucketIds, KeyRange range, ScanBudget budget) {
        scans.merge(Table.DATA, 1, Integer::sum);
        CompletionStage<Page> scanned = storage.scanBuckets(
                bucketIds, range, new ScanBudget(Math.min(mostInAPage, budget.maxEntries()), budget.maxBytes()));
        return bucketScansHeld ? held(scanned) : scanned;
    }

    @Override
    public long largestBatchBytes() {
        return largestBatchBytes;
    }

    @Override
    public Scratch newScratch() {
        return new SimScratch(() -> CompletableFuture.completedFuture(scratchWorks));
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public int load() {
        return load;
    }

    @Override
    public boolean isFlushing() {
        return flushing;
    }
}
