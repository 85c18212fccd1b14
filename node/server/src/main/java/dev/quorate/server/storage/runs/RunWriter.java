package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * Writes one run, from the first page to the last. Its tables {@code blocks}, {@code filters} and {@code buckets} map the last hash of a span to the
 * {@link Block}, {@link BloomFilter} or {@link BucketIndex} of that span. One thread uses it.
 */
final class RunWriter implements AutoCloseable {
    /** Short syncs here keep those of the commit log short. */
    static final long SYNC_BYTES = 4 << 20;

    private final Path file;
    private final long id;
    private final RunDisk disk;
    private final int bitsPerKey;
    private final Env<ByteBuffer> env;
    private final Dbi<ByteBuffer> blocks;
    private final Dbi<ByteBuffer> filters;
    private final Dbi<ByteBuffer> buckets;
    private final BucketIndexBuilder bucketIndex = new BucketIndexBuilder();
    private final BlockBuilder block;
    private final ByteBuffer key = ByteBuffer.allocateDirect(KeyHash.LENGTH);
    private Txn<ByteBuffer> txn;
    private long mapBytes = 16 * SYNC_BYTES;
    private long appendedBytes;
    private long syncedBytes;

    // The keys of the next filter.
    private long[] hashes = new long[256];
    private int hashCount;
    private KeyHash filterFrom = KeyHash.LOWEST;

    private long lastHigh;
    private long lastLow;
    private long bytes;
    private long entries;
    private long markers;

    RunWriter(Path file, long id, int bitsPerKey, RunDisk disk) {
        this.file = file;
        this.id = id;
        this.disk = disk;
        this.bitsPerKey = bitsPerKey;
        this.env = Env.builder()
                .mapSize(mapBytes)
                .maxDbs(RunFile.MOST_TABLES)
                .filePermissions(RunFile.FILE_MODE)
                .flags(EnvFlags.MDB_NOSUBDIR, EnvFlags.MDB_NOLOCK, EnvFlags.MDB_NOSYNC, EnvFlags.MDB_NORDAHEAD)
                .open(file);
        this.block = new BlockBuilder(env.stat().pageSize);
        this.txn = env.txnWrite();
        this.blocks = create(RunFile.BLOCKS);
        this.filters = create(RunFile.FILTERS);
        this.buckets = create(RunFile.BUCKETS);
    }

    private Dbi<ByteBuffer> create(String table) {
        return env.dbiBuilder()
                .name(table.getBytes(StandardCharsets.UTF_8))
                .nativeComparator()
                .flags(DbiFlags.MDB_CREATE)
                .txn(txn)
                .open();
    }

    void add(RunCursor entry) {
        Check.state(
                entries == 0 || RunCursor.compare(lastHigh, lastLow, entry.high(), entry.low()) < 0,
                "the entries of a run are out of order");
        if (block.endsBefore(entry)) {
            endBlock(new KeyHash(lastHigh, lastLow));
        }
        if (hashCount == BloomFilter.MOST_KEYS) {
            endFilter(new KeyHash(lastHigh, lastLow));
        }
        block.add(entry);
        bucketIndex.add(entry);
        lastHigh = entry.high();
        lastLow = entry.low();
        if (2 * hashCount == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * hashes.length);
        }
        hashes[2 * hashCount] = lastHigh;
        hashes[2 * hashCount + 1] = lastLow;
        hashCount++;
        bytes += Block.ENTRY_BYTES + Math.max(0, entry.length());
        entries++;
        markers += entry.isMarker() ? 1 : 0;
    }

    /** Call after at least one entry. The file is synced afterwards, but its directory is not. */
    RunInfo finish(RangeId range, long lsn) throws IOException {
        endBlock(KeyHash.HIGHEST);
        endFilter(KeyHash.HIGHEST);
        sync();
        return new RunInfo(id, range, lsn, bytes, entries, markers, Files.size(file));
    }

    private void endBlock(KeyHash to) {
        block.moveTo(append(blocks, to, block.length()), to);
    }

    private void endFilter(KeyHash to) {
        ByteBuffer filter = BloomFilter.build(hashes, hashCount, bitsPerKey, filterFrom, to);
        append(filters, to, filter.limit()).put(filter);
        ByteBuffer index = bucketIndex.endSpan(hashes, filterFrom, to);
        append(buckets, to, index.limit()).put(index);
        filterFrom = to.next();
        hashCount = 0;
    }

    /** Returns the place of the value, which the caller fills at once. */
    private ByteBuffer append(Dbi<ByteBuffer> table, KeyHash at, int length) {
        if (appendedBytes + length - syncedBytes > SYNC_BYTES) {
            sync();
            long needed = 2 * (appendedBytes + length + SYNC_BYTES);
            if (needed > mapBytes) {
                mapBytes = 2 * Long.highestOneBit(needed);
                env.setMapSize(mapBytes);
            }
            txn = env.txnWrite();
        }
        appendedBytes += length;
        return table.reserve(
                        txn,
                        key.putLong(0, at.high()).putLong(Long.BYTES, at.low()),
                        RunTable.TAG_BYTES + length,
                        PutFlags.MDB_APPEND)
                .putInt((int) id)
                .slice();
    }

    private void sync() {
        txn.commit();
        txn.close();
        disk.syncFile(file, () -> env.sync(true));
        syncedBytes = appendedBytes;
    }

    @Override
    public void close() {
        txn.close();
        env.close();
    }
}
