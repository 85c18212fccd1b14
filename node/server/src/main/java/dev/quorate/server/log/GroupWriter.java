package dev.quorate.server.log;

import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.log.LogFiles.LogFile;
import dev.quorate.server.log.Segments.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes groups. For one thread at a time: {@link #begin}, {@link #add} for every batch, {@link #write}, {@link #force}. Only one group is
 * under way at a time, which recovery relies on.
 */
final class GroupWriter {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final byte[] ZEROS = new byte[LogFile.BLOCK_BYTES];

    private final Segments segments;
    private final long segmentBytes;
    private final long run;
    private final CRC32C crc = new CRC32C();
    /** From the block in which the next frame begins; what that block holds already is written again with the frame. */
    private ByteBuffer blocks = DiskLogFiles.blocks(BUFFER_BYTES);
    /** The part of {@link #blocks} from where the frame begins. */
    private ByteBuffer frame = blocks;

    private Segment segment;
    private volatile long position;
    private long nextLsn;
    private long syncedLsn;
    private int batches;

    GroupWriter(Segments segments, long segmentBytes, long run, long lastLsn) throws IOException {
        this.segments = segments;
        this.segmentBytes = segmentBytes;
        this.run = run;
        this.nextLsn = lastLsn + 1;
        this.syncedLsn = lastLsn;
        this.segment = segments.take();
    }

    void begin() {
        if (blocks.capacity() > 8 * BUFFER_BYTES) {
            resize(BUFFER_BYTES, 0);
        }
        frame = blocks.clear().position(written()).slice().position(Frames.HEADER_BYTES);
        batches = 0;
    }

    /** Bytes of the block in which the next frame begins. */
    private int written() {
        return (int) (position % LogFile.BLOCK_BYTES);
    }

    private void resize(long bytes, int ofFrame) {
        ByteBuffer resized = DiskLogFiles.blocks(bytes);
        resized.put(0, blocks, 0, written() + ofFrame);
        blocks = resized;
        frame = blocks.clear().position(written()).slice().position(ofFrame);
    }

    /** {@code encodedBytes} as {@link Frames#encodedBytes} counts them. */
    void add(WriteBatch batch, long encodedBytes) {
        long needed = frame.position() + encodedBytes + Frames.ALIGNMENT;
        if (needed > frame.capacity()) {
            resize(Math.max(LogFile.BLOCK_BYTES + needed, 2L * blocks.capacity()), frame.position());
        }
        Frames.putBatch(frame, batch);
        batches++;
    }

    /** Where a group lies. */
    record Place(long segment, long offset, int bytes) {}

    /** Writes the group, in the next segment if it does not fit in this one. */
    Place write() throws IOException {
        int bytes = seal();
        segment.file().write(blocks, position - written());
        return advance(bytes);
    }

    /** Leaves the blocks to write in {@link #blocks}, and returns the size of the frame. */
    private int seal() throws IOException {
        int bytes = Frames.aligned(frame.position());
        if (position + bytes > segmentBytes) {
            segments.seal(segment, nextLsn - 1);
            // In this order, or the log would seem to have neither a spare nor room, and writes would be refused.
            moveToStart();
            segment = segments.take();
        }
        Frames.seal(frame, segment.number(), position, run, nextLsn, batches, syncedLsn, crc);
        int end = written() + bytes;
        int blocksEnd = (end + LogFile.BLOCK_BYTES - 1) & -LogFile.BLOCK_BYTES;
        blocks.put(end, ZEROS, 0, blocksEnd - end);
        blocks.clear().limit(blocksEnd);
        return bytes;
    }

    private Place advance(int bytes) {
        int end = written() + bytes;
        Place place = new Place(segment.number(), position, bytes);
        position = place.offset() + bytes;
        nextLsn += batches;
        blocks.clear().put(0, blocks, end - written(), written());
        return place;
    }

    /** The frame in memory begins as far into a block as in the file. */
    private void moveToStart() {
        int length = frame.position();
        blocks.clear().put(0, blocks, written(), length);
        frame = blocks.slice().position(length);
        position = 0;
    }

    /** Returns the LSN up to which the log is synced now. */
    long force() throws IOException {
        segment.file().force();
        syncedLsn = nextLsn - 1;
        return syncedLsn;
    }

    /** Any thread may ask. */
    long remainingBytes() {
        return segmentBytes - position;
    }

    void close() throws IOException {
        segment.file().close();
    }
}
