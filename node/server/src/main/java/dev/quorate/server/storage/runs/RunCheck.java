package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.RecordCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads all blocks and records of a run that no store has open, and compares their checksums. It leaves out the filters and the bucket index, whose damage
 * loses no data.
 */
public final class RunCheck {
    private static final long AHEAD_BYTES = 4 << 20;

    private RunCheck() {}

    /**
     * Returns what is damaged; null if the run is sound.
     *
     * @param checked receives the bytes of each further stretch
     */
    public static @Nullable String damageOf(Path file, long fileBytes, long id, long entries, LongConsumer checked)
            throws IOException {
        try (MappedRun bytes = new MappedRun(file, fileBytes)) {
            return damageOf(new RunTable(bytes, RunFile.BLOCKS, RangeId.ROOT), id, entries, checked);
        } catch (IndexOutOfBoundsException damaged) {
            return "its first pages are damaged";
        } catch (InternalError unreadable) {
            return "the disk cannot read one of its pages";
        }
    }

    private static @Nullable String damageOf(RunTable blocks, long id, long entries, LongConsumer checked) {
        long found = 0;
        long bytesToPrefetch = 0;
        for (KeyHash from = KeyHash.LOWEST; ; ) {
            RunTable.SpanValue value = blocks.ceiling(from.high(), from.low());
            ByteBuffer untagged = value == null ? null : RunTable.untagged(value.tagged(), id);
            Block block = untagged == null ? null : Block.verified(untagged);
            if (block == null || !block.from().equals(from)) {
                return "the block after " + found + " of its " + entries + " records is damaged";
            }
            if (bytesToPrefetch <= 0) {
                Prefetch.from(block.bytes(), AHEAD_BYTES);
                bytesToPrefetch = AHEAD_BYTES / 2;
            }
            bytesToPrefetch -= block.bytes().limit();
            for (int entry = 0; entry < block.count(); entry++) {
                if (!isSound(block, entry)) {
                    return "record " + (found + entry + 1) + " of " + entries + " has a wrong checksum";
                }
            }
            found += block.count();
            checked.accept(block.bytes().limit());
            if (block.to().equals(KeyHash.HIGHEST)) {
                return found == entries ? null : "it has " + found + " of " + entries + " records";
            }
            from = block.to().next();
        }
    }

    private static boolean isSound(Block block, int entry) {
        int length = block.length(entry);
        int offset = block.offset(entry);
        return length == RunCursor.MARKER
                || ValueReference.in(block.bytes(), offset, length) != null
                || RecordCodec.bucketOf(block.bytes().slice(offset, length)) != RecordCodec.UNKNOWN_BUCKET;
    }
}
