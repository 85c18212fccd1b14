package dev.quorate.server.storage.runs;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.LmdbLayout;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A run that {@link RunWriter} wrote: the file of an LMDB environment, which is mapped and read without LMDB. */
public final class RunFile implements Run {
    static final String BLOCKS = "blocks";
    static final String FILTERS = "filters";
    static final String BUCKETS = "buckets";
    static final int MOST_TABLES = 4;
    static final int FILE_MODE = 0b110_000_000;

    private final Path file;
    private final RunInfo info;
    private final MappedRun bytes;
    private final RunTable blocks;
    private final RunTable bucketIndexes;
    private final RunFilters filters;
    // Replaces the table of blocks once damage was found.
    private volatile @Nullable SoundBlocks soundBlocks;

    private RunFile(Path file, RunInfo info) throws IOException {
        this.file = file;
        this.info = info;
        this.bytes = new MappedRun(file, info.fileBytes());
        this.blocks = new RunTable(bytes, BLOCKS, info.range());
        this.bucketIndexes = new RunTable(bytes, BUCKETS, info.range());
        this.filters = new RunFilters(file, new RunTable(bytes, FILTERS, info.range()), info);
    }

    /** Throws {@link CorruptStorageException} if the file is missing or truncated (rules.md R1). */
    public static RunFile open(Path file, RunInfo info) throws IOException {
        if (Files.notExists(file)) {
            throw new CorruptStorageException(file + " is missing, and holds " + info.entries()
                    + " records of this node. Next: if it was moved, put it back and start the node. Otherwise "
                    + DamageAdvice.SALVAGE);
        }
        if (Files.size(file) < info.fileBytes()) {
            throw new CorruptStorageException(file + " is truncated: it has " + Files.size(file) + " of "
                    + info.fileBytes() + " bytes. Next: if it is an incomplete copy, copy it again. Otherwise "
                    + DamageAdvice.SALVAGE);
        }
        return new RunFile(file, info);
    }

    public Path file() {
        return file;
    }

    @Override
    public RunInfo info() {
        return info;
    }

    @Override
    public boolean mayHold(long high, long low) {
        return filters.mayHold(high, low);
    }

    @Override
    public boolean isKnownToLack(long high, long low) {
        return filters.isKnownToLack(high, low);
    }

    @Override
    public @Nullable Bytes get(RunReader reader, long high, long low) {
        Block block = blockFor(reader, high, low);
        int entry = block.ceiling(high, low);
        if (entry == block.count() || block.high(entry) != high || block.low(entry) != low) {
            return null;
        }
        int length = block.length(entry);
        if (length == RunCursor.MARKER) {
            return DELETED;
        }
        if (length > LmdbLayout.MIN_SYSTEM_PAGE_BYTES && reader.expectsDisk()) {
            Prefetch.from(block.bytes(), block.offset(entry), length);
        }
        byte[] record = new byte[length];
        block.bytes().get(block.offset(entry), record);
        return Bytes.owning(record);
    }

    @Override
    public RunCursor cursor(RunReader reader, KeyHash first, KeyHash last) {
        return new FileCursor(this, reader, first, last);
    }

    @Override
    public @Nullable ByteBuffer bucketIndex(KeyHash hash) {
        return bucketIndexes.untaggedCeiling(hash.high(), hash.low(), info.id());
    }

    /** @throws DamagedBlockException if no sound block covers the hash; the store has then learnt of the damage */
    Block blockFor(RunReader reader, long high, long low) {
        SoundBlocks sound = soundBlocks;
        Block block = sound == null ? listedBlock(high, low) : sound.ceiling(high, low);
        if (block != null && block.covers(high, low)) {
            return block;
        }
        KeyHash hash = new KeyHash(high, low);
        if (!gaps().meets(HashRange.of(hash))) {
            reader.foundDamage(this);
        }
        throw new DamagedBlockException(this, hash);
    }

    /** For gets in the order of their hashes, each of which would otherwise wait for the disk. */
    void prefetchAfter(long high, long low) {
        RunTable.SpanValue block = blocks.ceiling(high, low);
        // A damaged page may give any length.
        if (block != null && block.tagged().limit() <= RunWriter.SYNC_BYTES) {
            Prefetch.after(block.tagged());
        }
    }

    /** For samples: damage may make it wrong. */
    long blockCount() {
        return Math.max(1, Math.min(blocks.size(), info.entries()));
    }

    @Override
    public KeyHash hashAt(double share) {
        long blocksBefore = (long) (share * blockCount());
        KeyHash hash = blocksBefore == 0 ? KeyHash.LOWEST : blocks.keyAt(blocksBefore - 1);
        return info.range().contains(hash.high()) ? hash : info.range().first();
    }

    /** As {@link #blockFor}, by a number below {@link #blockCount}. */
    Block blockAt(RunReader reader, long number) {
        KeyHash last = blocks.keyAt(number);
        return blockFor(reader, last.high(), last.low());
    }

    private @Nullable Block listedBlock(long high, long low) {
        ByteBuffer value = blocks.untaggedCeiling(high, low, info.id());
        return value == null ? null : Block.verified(value);
    }

    /** Reads the whole file. Afterwards only reads within {@link #gaps} fail. */
    void findSoundBlocks(Pace pace) {
        soundBlocks = new SoundBlocks(bytes, info.id(), pace);
    }

    /** The hashes whose blocks are known to be damaged. */
    HashSpans gaps() {
        SoundBlocks sound = soundBlocks;
        return sound == null ? HashSpans.NONE : sound.gaps();
    }

    @Override
    public void close() {
        bytes.close();
    }
}
