package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Scratch;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.StorageDamage;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.RecordCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage in memory, over a {@link SimDisk}. Committed data is visible at once, and durable when a simulated
 * log has synced it, one group after the other. A crash keeps a prefix of the unsynced batches, as a real log would:
 * synced batches always survive, and a later one never without the earlier ones of its loop.
 */
public final class SimStorage implements Storage {
    static final Space UNKNOWN_SPACE = new Space(0, 0);

    /** Observes every batch before it becomes visible. */
    public interface Watcher {
        /** Called before the batch changes {@link #stored}. */
        void committing(WriteBatch batch);
    }

    /**
     * The behaviour of this disk.
     *
     * @param syncNanos the usual time of one sync
     * @param coldReads share of reads that complete later, in any order among themselves (rules.md A3)
     * @param coldNanos the usual time of such a read
     */
    @SuppressWarnings("JavaLangClash") // The simulation has no use for java.lang.Character.
    public record Character(long syncNanos, double coldReads, long coldNanos) {
        /** Reads complete at once, and only {@link SimStorage#sync} syncs. */
        public static final Character MANUAL = new Character(Long.MAX_VALUE, 0, 0);
    }

    private record Unsynced(
            SimEventLoop loop,
            WriteBatch batch,
            long lsn,
            CompletableFuture<Durable> committed,
            List<CompletableFuture<Durable>> barriers) {}

    /** In the queue of the log: above this, work that can wait is refused. */
    private static final long MOST_BACKGROUND_BYTES = 4 << 20;

    private static final double FAILED_SCRATCH_CALLS = 0.15;

    private final SimWorld world;
    private final SimEventLoop loop;
    private final SimDisk disk;
    private Supplier<Space> space = () -> UNKNOWN_SPACE;
    private final SimRandom random;
    private final Character character;
    private final int lane;
    private final Watcher watcher;
    private final EnumMap<Table, TreeMap<Bytes, Bytes>> visible = new EnumMap<>(Table.class);
    private final ArrayDeque<Unsynced> unsynced = new ArrayDeque<>();
    private final TreeSet<Bytes> damaged = new TreeSet<>();
    private final TreeSet<Bytes> readDamaged = new TreeSet<>();
    private final SimDamage blocks;
    private Consumer<List<Bytes>> onErased = keys -> {};
    private final long firstLsn;
    private long lsn;
    // A loop learns of no sync but those of its own writes.
    private final Map<SimEventLoop, Long> lastLsnByLoop = new LinkedHashMap<>();
    private long unsyncedBytes;
    private boolean syncing;
    private boolean gone;
    private boolean failed;
    private double slowness = 1;
    private long syncDelayNanos;
    private boolean stalled;
    private boolean refillsSlowly;
    // The size of the group whose sync ends with the stall; 0 if there is none.
    private int stalledGroup;
    private @Nullable Pressure pressure;
    // Bytes of the stored records, and their limit.
    private long held;
    private long room = Long.MAX_VALUE;
    private long coldReads;
    private long barriersWaited;
    private long freed;
    private @Nullable SimCheckpoints checkpoints;

    public SimStorage(
            SimWorld world,
            SimEventLoop loop,
            SimDisk disk,
            SimRandom random,
            Character character,
            int lane,
            Watcher watcher) {
        this.world = world;
        this.loop = loop;
        this.disk = disk;
        this.random = random;
        this.character = character;
        this.lane = lane;
        this.watcher = watcher;
        this.blocks = new SimDamage(world, loop, disk, this::erase);
        this.firstLsn = disk.lsn();
        this.lsn = firstLsn;
        for (Table table : Table.values()) {
            visible.put(table, new TreeMap<>(disk.table(table)));
        }
        visible(Table.DATA).values().forEach(value -> held += value.length());
    }

    private TreeMap<Bytes, Bytes> visible(Table table) {
        TreeMap<Bytes, Bytes> content = visible.get(table);
        if (content == null) {
            throw new IllegalStateException("no table " + table);
        }
        return content;
    }

    /** The value in the node's memory, without simulated damage: for the checker. */
    @Nullable
    Bytes stored(Bytes key) {
        return visible(Table.DATA).get(key);
    }

    /** The disk as it would be if all batches so far were flushed. */
    SimDisk flushedCopy() {
        SimDisk copy = disk.copy();
        visible.forEach((table, content) -> {
            copy.table(table).clear();
            copy.table(table).putAll(content);
        });
        copy.apply(new WriteBatch(), lsn);
        return copy;
    }

    /** All values in the node's memory, without simulated damage: for the checker. */
    public Map<Bytes, Bytes> content(Table table) {
        return Collections.unmodifiableMap(visible(table));
    }

    @Override
    public CompletionStage<@Nullable Bytes> get(Table table, Bytes key) {
        @Nullable Bytes value = visible(table).get(key);
        if (table == Table.DATA && blocks.meets(block -> block.hides(key, stored(key)))) {
            readDamaged.add(key);
            return blocks.<@Nullable Bytes>failure();
        }
        if (value != null && table == Table.DATA && damaged.contains(key)) {
            value = flipped(value);
            readDamaged.add(key);
        }
        // Every start looks for a change log and a note. Where there is none, that takes no random number from the run.
        boolean usuallyAbsent = value == null
                && table == Table.META
                && (ShardEntries.plainKey(key).utf8().startsWith("changes-") || ShardEntries.LONE_NOTES.contains(key));
        if (usuallyAbsent || !random.chance(character.coldReads)) {
            return SimFuture.<@Nullable Bytes>completed(world, value);
        }
        coldReads++;
        return this.<@Nullable Bytes>later(
                value, (long) (character.coldNanos * (0.1 + 2 * random.nextDouble()) * slowness));
    }

    private <T extends @Nullable Object> CompletionStage<T> later(@Nullable T value, long delayNanos) {
        SimFuture<T> answer = new SimFuture<>(world);
        SimEventLoop asking = loop.current();
        world.after(delayNanos, lane, SimWorld.EventKind.DISK, () -> asking.run(() -> answer.complete(value)));
        return answer;
    }

    private static Bytes flipped(Bytes value) {
        byte[] bytes = value.toByteArray();
        bytes[bytes.length / 2] ^= 0x10;
        return Bytes.owning(bytes);
    }

    @Override
    public CompletionStage<Durable> commit(WriteBatch batch) {
        watcher.committing(batch);
        boolean wasFull = isFull();
        for (WriteBatch.TableMutation change : batch.changes()) {
            held -= recordBytes(change);
            SimDisk.change(visible(change.table()), change);
            held += recordBytes(change);
            if (change.table() == Table.DATA) {
                // New bytes are in another place on the disk.
                damaged.remove(change.key());
                readDamaged.remove(change.key());
            }
        }
        if (wasFull && !isFull()) {
            freed++;
        }
        lsn++;
        lastLsnByLoop.put(loop.current(), lsn);
        unsyncedBytes += bytesOf(batch);
        Unsynced entry = new Unsynced(loop.current(), batch, lsn, new SimFuture<>(world), new ArrayList<>(0));
        unsynced.add(entry);
        syncMore();
        return entry.committed;
    }

    private int recordBytes(WriteBatch.TableMutation change) {
        Bytes value = change.table() == Table.DATA ? stored(change.key()) : null;
        return value == null ? 0 : value.length();
    }

    /** Whether a fault slows this disk down, or makes it refuse writes or reads. */
    boolean isImpaired() {
        return failed
                || stalled
                || slowness != 1
                || syncDelayNanos != 0
                || pressure != null
                || isFull()
                || !damaged.isEmpty();
    }

    private boolean isFull() {
        return held >= room;
    }

    /** One group at a time: batches that arrive during a sync form the next group. */
    private void syncMore() {
        if (syncing || unsynced.isEmpty() || gone || character.equals(Character.MANUAL)) {
            return;
        }
        syncing = true;
        int group = unsynced.size();
        long time = (long) (character.syncNanos * (0.3 + 1.4 * random.nextDouble()) * slowness);
        endSyncAfter(time + syncDelayNanos, group);
    }

    private void endSyncAfter(long nanos, int group) {
        world.after(nanos, lane, SimWorld.EventKind.DISK, () -> {
            if (stalled) {
                stalledGroup = group;
            } else {
                synced(group);
            }
        });
    }

    /** Syncs the oldest batches of a {@link Character#MANUAL} disk. */
    void sync(int mostBatches) {
        synced(Math.min(mostBatches, unsynced.size()));
    }

    /** The disk continues while the process is suspended; only the notification waits. */
    private void synced(int group) {
        if (gone) {
            return;
        }
        List<Unsynced> done = new ArrayList<>(group);
        for (int i = 0; i < group; i++) {
            Unsynced entry = unsynced.remove();
            store(entry);
            unsyncedBytes -= bytesOf(entry.batch);
            done.add(entry);
        }
        syncing = false;
        complete(done, (stage, entry) -> stage.complete(new Durable(entry.lsn)));
        syncMore();
    }

    private void store(Unsynced entry) {
        disk.apply(entry.batch, Math.max(disk.lsn(), entry.lsn));
        if (checkpoints != null) {
            checkpoints.synced(entry.loop.index(), entry.batch);
        }
    }

    /** Ends all that waits for these batches, with one task for each loop. */
    private void complete(List<Unsynced> batches, BiConsumer<CompletableFuture<Durable>, Unsynced> end) {
        for (SimEventLoop each : loop.siblings()) {
            each.run(() -> {
                for (Unsynced entry : of(each, batches)) {
                    end.accept(entry.committed, entry);
                    entry.barriers.forEach(barrier -> end.accept(barrier, entry));
                }
            });
        }
    }

    private static List<Unsynced> of(SimEventLoop loop, Collection<Unsynced> batches) {
        List<Unsynced> own = new ArrayList<>(batches);
        own.removeIf(entry -> entry.loop != loop);
        return own;
    }

    /** Call before the first commit of a process with several loops. */
    void flushByLoop() {
        disk.usedBySeveralLoops();
        checkpoints = new SimCheckpoints(disk, loop.siblings().size(), random);
    }

    @Override
    public boolean hadSeveralLoops() {
        return disk.hadSeveralLoops();
    }

    @Override
    public long syncedLsn() {
        return disk.lsn();
    }

    @Override
    public CompletionStage<Durable> barrier() {
        List<Unsynced> own = of(loop.current(), unsynced);
        if (own.isEmpty()) {
            return SimFuture.completed(world, new Durable(lastLsnByLoop.getOrDefault(loop.current(), firstLsn)));
        }
        barriersWaited++;
        CompletableFuture<Durable> durable = new SimFuture<>(world);
        own.get(own.size() - 1).barriers.add(durable);
        return durable;
    }

    @Override
    public @Nullable Pressure refusal(WriteKind kind) {
        if (pressure == Pressure.STORAGE_FULL || pressure == null && isFull()) {
            return switch (kind) {
                case CLIENT_PUT, REPLICA_PUT, BACKGROUND -> Pressure.STORAGE_FULL;
                case CLIENT_DELETE, REPLICA_MERGE, BACKGROUND_DELETE -> null;
            };
        }
        boolean queueIsLong = kind == WriteKind.BACKGROUND && unsyncedBytes > MOST_BACKGROUND_BYTES;
        return pressure == null && (queueIsLong || (kind == WriteKind.BACKGROUND && refillsSlowly))
                ? Pressure.OVERLOADED
                : pressure;
    }

    private static long bytesOf(WriteBatch batch) {
        long bytes = 0;
        for (WriteBatch.TableMutation change : batch.changes()) {
            Bytes value = change.value();
            bytes += value == null ? 0 : value.length();
        }
        return bytes;
    }

    @Override
    public CompletionStage<Page> scan(Table table, KeyRange range, ScanBudget budget) {
        return scan(table, range, budget, value -> true);
    }

    @Override
    public CompletionStage<Page> scanBuckets(Set<Integer> bucketIds, KeyRange range, ScanBudget budget) {
        return scan(Table.DATA, range, budget, record -> RecordCodec.mayBeIn(bucketIds, record));
    }

    private CompletionStage<Page> scan(Table table, KeyRange range, ScanBudget budget, Predicate<Bytes> wanted) {
        if (table == Table.DATA && blocks.meets(block -> block.meets(range))) {
            return blocks.failure();
        }
        return page(visible(table).tailMap(range.from(), true), range, budget, wanted);
    }

    @Override
    public CompletionStage<Page> scanOrderDescending(KeyRange range, ScanBudget budget) {
        Bytes end = range.endExclusive();
        NavigableMap<Bytes, Bytes> below =
                end == null ? visible(Table.ORDER) : visible(Table.ORDER).headMap(end, false);
        return page(below.descendingMap(), range, budget, value -> true);
    }

    /** @param fromStart begins where the scan does, and has its direction */
    private CompletionStage<Page> page(
            Map<Bytes, Bytes> fromStart, KeyRange range, ScanBudget budget, Predicate<Bytes> wanted) {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        @Nullable Bytes resumeAfter = null;
        Iterator<Map.Entry<Bytes, Bytes>> inOrder = fromStart.entrySet().iterator();
        while (inOrder.hasNext()) {
            Map.Entry<Bytes, Bytes> next = inOrder.next();
            if (!range.contains(next.getKey())) {
                resumeAfter = null;
                break;
            }
            if (!wanted.test(next.getValue())) {
                continue;
            }
            int size = next.getKey().length() + next.getValue().length();
            boolean spent = entries.size() >= budget.maxEntries() || bytes + size > budget.maxBytes();
            if (spent && !entries.isEmpty()) {
                resumeAfter = entries.get(entries.size() - 1).key();
                break;
            }
            entries.add(new Entry(next.getKey(), next.getValue()));
            bytes += size;
        }
        Page page = new Page(entries, resumeAfter);
        return random.chance(character.coldReads) ? later(page, character.coldNanos) : SimFuture.completed(world, page);
    }

    @Override
    public int load() {
        return pressure == null ? Math.min(100, unsynced.size()) : 100;
    }

    boolean hasUnsynced() {
        return !unsynced.isEmpty();
    }

    /** The number of reads that completed late. */
    long coldReadCount() {
        return coldReads;
    }

    /** The number of barriers that had to wait for a sync. */
    long barriersWaitedCount() {
        return barriersWaited;
    }

    /** How often a full disk had room again after a deletion. */
    long freedCount() {
        return freed;
    }

    /** The factor by which the disk is slower than usual. */
    void slowness(double factor) {
        slowness = factor;
    }

    /** Each further sync takes so much longer. */
    void syncDelay(long nanos) {
        syncDelayNanos = nanos;
    }

    /** No sync ends while the disk is stalled. */
    void stall(boolean now) {
        stalled = now;
        if (!now && stalledGroup > 0) {
            endSyncAfter(0, stalledGroup);
            stalledGroup = 0;
        }
    }

    /** While this is set, no repair is stored, as if the node had hours of data to fetch before these records. */
    void refillSlowly(boolean slowly) {
        refillsSlowly = slowly;
    }

    /** What the node announces of its disk. It does not limit the writes. */
    void reportSpace(Supplier<Space> reported) {
        space = reported;
    }

    /** A disk that syncs by itself fails now and then. */
    @Override
    public Scratch newScratch() {
        return new SimScratch(() ->
                later(character.equals(Character.MANUAL) || !random.chance(FAILED_SCRATCH_CALLS), character.coldNanos));
    }

    @Override
    public Space space() {
        return space.get();
    }

    /** With {@code true}, no further data fits on the disk from now on; with {@code false}, there is no limit. */
    void limit(boolean limited) {
        room = limited ? held : Long.MAX_VALUE;
    }

    /** The refusal for writes; null for none. */
    public void pressure(@Nullable Pressure refusal) {
        pressure = refusal;
    }

    /**
     * Reads of this record return damaged data until it is written again or {@link #undamage} is called. Returns false
     * if there is no such record.
     */
    public boolean damage(Bytes key) {
        return visible(Table.DATA).containsKey(key) && damaged.add(key);
    }

    /** The synced records of the span cannot be read until they are erased, also after a restart. The {@code newer} ones stay. */
    void damageBlock(HashRange span, Predicate<Bytes> newer) {
        disk.damagedBlocks().add(new SimDamagedBlock(disk, span, newer));
    }

    /** A merge reads all blocks. */
    void merge() {
        blocks.meets(block -> true);
    }

    @Override
    public StorageDamage damage() {
        return blocks;
    }

    /** The listener receives the keys whose synced records were erased. */
    void onErased(Consumer<List<Bytes>> listener) {
        onErased = listener;
    }

    private void erase(SimDamagedBlock block) {
        block.eraseFrom(visible(Table.DATA));
        held = visible(Table.DATA).values().stream().mapToLong(Bytes::length).sum();
        onErased.accept(block.eraseFrom(disk.table(Table.DATA)));
    }

    /** Whether the node has read this record as damaged, even if the damage is gone since. */
    public boolean wasReadDamaged(Bytes key) {
        return readDamaged.contains(key);
    }

    public void undamage() {
        damaged.clear();
    }

    boolean failed() {
        return failed;
    }

    /** The log fails: unsynced batches have an unknown outcome, and the process must end. */
    void fail() {
        failed = true;
        gone = true;
        List<Unsynced> lost = List.copyOf(unsynced);
        StorageFailedException cause =
                new StorageFailedException("the log could not be synced", new IOException("simulated"));
        complete(lost, (stage, entry) -> stage.completeExceptionally(cause));
    }

    /**
     * The process or the machine is lost. Keeps this share of the unsynced batches, the oldest ones; of each further loop, a random share.
     *
     * @return the number of batches lost
     */
    int crash(double keptShare) {
        gone = true;
        for (SimEventLoop each : loop.siblings()) {
            List<Unsynced> own = of(each, unsynced);
            double share = each == loop || keptShare == 1 ? keptShare : random.nextDouble();
            for (Unsynced entry : own.subList(0, (int) Math.round(own.size() * share))) {
                unsynced.remove(entry);
                store(entry);
            }
        }
        if (checkpoints != null) {
            checkpoints.replay();
            blocks.repeatErasures();
            checkpoints = null;
        }
        int lost = unsynced.size();
        unsynced.clear();
        return lost;
    }

    /** Ends in good order: everything is synced. */
    void close() {
        crash(1);
    }
}
