package dev.quorate.core.storage;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.ShardRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * One shard's part of the change log, with its size and with how far it was trimmed. The value of an entry is a checksum, the age of a copy, and the key. Confined to
 * the event loop.
 */
public final class ChangeTable {
    /** What one change can add to a batch: two entries with the longest key, and the trimmed stamps of all buckets. */
    public static final int MAX_BYTES_OF_A_CHANGE = 16 << 10;

    static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    private static final Bytes LOG_ID = Bytes.utf8("changes-log");
    private static final Bytes SIZE = Bytes.utf8("changes-size");
    private static final Bytes TRIMMED = Bytes.utf8("changes-trimmed");

    private static final int HASH_AT = Integer.BYTES + Long.BYTES;

    /** What an entry takes in a B-tree besides the key that has changed. */
    private static final int ENTRY_BYTES = 48;

    /** A crash makes the size too low by at most this much. */
    private static final int MAX_UNSAVED_BYTES = 16 << 10;

    /**
     * @param stamp a hybrid time of this node that no other entry has
     * @param copiedSeconds for a copy, when the record had changed on its sender; otherwise 0 or {@link #LOCK}
     */
    public record LogEntry(Key key, KeyHash hash, long stamp, int copiedSeconds) {
        /** Marks an entry that stands for a transaction's lock, and for no change. */
        public static final int LOCK = -1;

        public boolean isLock() {
            return copiedSeconds == LOCK;
        }

        private int bytes() {
            return ENTRY_BYTES + key.bytes().length();
        }
    }

    /**
     * @param coveredTo the page has all entries up to this stamp
     * @param damaged the table's keys of the entries that fail their checksum
     */
    public record LogPage(List<LogEntry> entries, long coveredTo, List<Bytes> damaged) {}

    private final Storage storage;
    // By bucket, the highest removed stamp or 0. It has every bucket with entries.
    private final SortedMap<Integer, Long> trimmed = new TreeMap<>();
    private final CRC32C crc = new CRC32C();
    private long logId;
    private long bytes;
    private long savedBytes;
    private boolean used;

    public ChangeTable(Storage storage) {
        this.storage = storage;
    }

    /** The first shard keeps the id of the node's log. All get the highest removed stamps, and their share of the size. */
    public static void divide(ShardEntries entries) {
        List<ShardRange> ranges = entries.ranges();
        entries.take(LOG_ID).forEach(id -> entries.put(ranges.get(0), LOG_ID, id));
        SortedMap<Integer, Long> highest = new TreeMap<>();
        entries.take(TRIMMED).forEach(stored -> readStamps(stored, highest));
        List<Bytes> sizes = entries.take(SIZE);
        if (sizes.isEmpty()) {
            return;
        }
        boolean sameShards = sizes.size() == ranges.size() && entries.formerLoops() == ranges.size();
        long total = sizes.stream().mapToLong(ChangeTable::number).sum();
        for (ShardRange range : ranges) {
            entries.put(range, SIZE, sameShards ? sizes.get(range.loop()) : encode(shareOf(total, range)));
            entries.put(range, TRIMMED, encodeStamps(highest));
        }
    }

    /** The part of a node's bytes that falls to the hashes of one shard. */
    public static long shareOf(long nodeBytes, ShardRange range) {
        double leaves = range.endSlot(LeafSums.DEPTH) - range.firstSlot(LeafSums.DEPTH);
        return (long) (nodeBytes * (leaves / LeafSums.LEAVES));
    }

    public CompletionStage<Void> load() {
        return read(LOG_ID, stored -> logId = number(stored))
                .thenCompose(done -> read(TRIMMED, stored -> readStamps(stored, trimmed)))
                .thenCompose(done -> read(SIZE, stored -> {
                    used = true;
                    bytes = number(stored);
                    savedBytes = bytes;
                }));
    }

    private CompletionStage<Void> read(Bytes key, Consumer<Bytes> ifPresent) {
        return storage.get(Table.META, key)
                .thenAccept(stored -> Optional.ofNullable(stored).ifPresent(ifPresent));
    }

    /** Whether this disk has ever served a feed. */
    public boolean wasUsed() {
        return used;
    }

    /** 0 if the log has none yet, and in all shards but the first. */
    public long logId() {
        return logId;
    }

    public void setLogId(WriteBatch batch, long id) {
        logId = id;
        batch.andPut(Table.META, LOG_ID, encode(id));
    }

    public long bytes() {
        return bytes;
    }

    /** The buckets that may have entries, ascending. */
    public List<Integer> buckets() {
        return List.copyOf(trimmed.keySet());
    }

    /** The highest stamp that was removed; 0 if none was. */
    public long trimmedTo(int bucketId) {
        return trimmed.getOrDefault(bucketId, 0L);
    }

    public void add(WriteBatch batch, LogEntry entry) {
        Bytes at = keyOf(entry.key().bucketId(), entry.stamp(), entry.hash());
        byte[] key = entry.key().bytes().unsafeArray();
        ByteBuffer value = ByteBuffer.allocate(2 * Integer.BYTES + key.length)
                .putInt(0)
                .putInt(entry.copiedSeconds())
                .put(key);
        batch.andPut(
                Table.CHANGES,
                at,
                Bytes.owning(value.putInt(0, checksum(at, value.array())).array()));
        bytes += entry.bytes();
        if (trimmed.putIfAbsent(entry.key().bucketId(), 0L) == null) {
            saveTrimmed(batch);
        } else if (bytes - savedBytes >= MAX_UNSAVED_BYTES) {
            saveSize(batch);
        }
    }

    /** The batch needs {@link #saveTrimmed} too. */
    public void remove(WriteBatch batch, LogEntry entry) {
        remove(
                batch,
                entry.key().bucketId(),
                keyOf(entry.key().bucketId(), entry.stamp(), entry.hash()),
                entry.bytes());
    }

    private void remove(WriteBatch batch, int bucketId, Bytes at, int entryBytes) {
        batch.andDelete(Table.CHANGES, at);
        bytes = Math.max(0, bytes - entryBytes);
        trimmed.merge(bucketId, stampIn(at), Math::max);
    }

    /** The batch needs {@link #saveTrimmed} too. */
    public void removeDamaged(WriteBatch batch, int bucketId, LogPage page) {
        page.damaged().forEach(at -> remove(batch, bucketId, at, ENTRY_BYTES));
    }

    /** Storage has dropped the entries of these buckets, none of which was later than the stamp. */
    public void lostUpTo(WriteBatch batch, List<Integer> bucketIds, long stamp) {
        bucketIds.forEach(bucketId -> trimmed.merge(bucketId, stamp, Math::max));
        bytes = 0;
        saveTrimmed(batch);
    }

    /** No cursor that could have needed the removed entries is valid any more. The batch needs {@link #saveTrimmed} too. */
    public void forgetTrimming(int bucketId) {
        trimmed.replace(bucketId, 0L);
    }

    /** The bucket has neither a feed nor entries any more. */
    public void forget(int bucketId) {
        trimmed.remove(bucketId);
    }

    /** The size is an estimate after the number of loops has changed. It has turned out too high by this much. */
    public void correctSize(long excessBytes) {
        bytes = Math.max(0, bytes - Math.max(0, excessBytes));
    }

    public void saveTrimmed(WriteBatch batch) {
        batch.andPut(Table.META, TRIMMED, encodeStamps(trimmed));
        saveSize(batch);
    }

    /** Adds nothing if the size is stored already. */
    public void saveSize(WriteBatch batch) {
        if (!used || savedBytes != bytes) {
            used = true;
            savedBytes = bytes;
            batch.andPut(Table.META, SIZE, encode(bytes));
        }
    }

    /** The oldest entries of a bucket with {@code after < stamp <= last}. */
    public CompletionStage<LogPage> page(int bucketId, long after, long last) {
        if (after >= last) {
            return CompletableFuture.completedFuture(new LogPage(List.of(), last, List.of()));
        }
        return storage.scan(Table.CHANGES, between(bucketId, after, last), PAGE).thenApply(page -> {
            Bytes resumeAfter = page.resumeAfter();
            LogPage read = new LogPage(
                    new ArrayList<>(), resumeAfter == null ? last : stampIn(resumeAfter), new ArrayList<>());
            page.entries().forEach(entry -> decode(bucketId, entry, read));
            return read;
        });
    }

    private void decode(int bucketId, Storage.Entry entry, LogPage into) {
        ByteBuffer value = entry.value().asReadOnlyBuffer();
        if (value.remaining() <= 2 * Integer.BYTES
                || value.getInt() != checksum(entry.key(), entry.value().unsafeArray())) {
            into.damaged().add(entry.key());
            return;
        }
        int copiedSeconds = value.getInt();
        into.entries()
                .add(new LogEntry(
                        new Key(bucketId, Bytes.copyOf(value)),
                        hashIn(entry.key()),
                        stampIn(entry.key()),
                        copiedSeconds));
    }

    private int checksum(Bytes at, byte[] value) {
        crc.reset();
        crc.update(at.unsafeArray(), 0, at.length());
        crc.update(value, Integer.BYTES, value.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    static Storage.KeyRange between(int bucketId, long after, long last) {
        return new Storage.KeyRange(
                keyOf(bucketId, after + 1, KeyHash.LOWEST), keyOf(bucketId, last + 1, KeyHash.LOWEST));
    }

    static Bytes keyOf(int bucketId, long stamp, KeyHash hash) {
        return Bytes.owning(ByteBuffer.allocate(HASH_AT + KeyHash.LENGTH)
                .putInt(bucketId)
                .putLong(stamp)
                .putLong(hash.high())
                .putLong(hash.low())
                .array());
    }

    static long stampIn(Bytes key) {
        return ByteBuffer.wrap(key.unsafeArray()).getLong(Integer.BYTES);
    }

    static KeyHash hashIn(Bytes key) {
        ByteBuffer buffer = ByteBuffer.wrap(key.unsafeArray(), HASH_AT, KeyHash.LENGTH);
        return new KeyHash(buffer.getLong(), buffer.getLong());
    }

    private static long number(Bytes stored) {
        return new ByteReader(stored).fixed64();
    }

    private static Bytes encode(long number) {
        return Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Bytes encodeStamps(SortedMap<Integer, Long> stamps) {
        ByteWriter out = new ByteWriter(32);
        stamps.forEach((bucketId, stamp) -> {
            out.varint(bucketId);
            out.fixed64(stamp);
        });
        return out.bytes();
    }

    private static void readStamps(Bytes stored, SortedMap<Integer, Long> highest) {
        for (ByteReader in = new ByteReader(stored); in.left() > 0; ) {
            highest.merge((int) in.varint(), in.fixed64(), Math::max);
        }
    }
}
