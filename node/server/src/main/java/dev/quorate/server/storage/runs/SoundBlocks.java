package dev.quorate.server.storage.runs;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.HashSpans;
import dev.quorate.server.storage.LmdbLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a damaged run that can still be read. They are found by a look at every page of the file, so a damaged page of LMDB's tree loses none of
 * the blocks beneath it. This list then replaces the tree, at 8 bytes a block. Immutable once built.
 */
final class SoundBlocks {
    private static final long AHEAD_BYTES = 4 << 20;

    private final MappedRun file;
    private final long runId;
    private final HashSpans gaps;
    // In the order of their hashes.
    private long[] positions = new long[64];
    private int count;

    SoundBlocks(MappedRun file, long runId, Pace pace) {
        this.file = file;
        this.runId = runId;
        // The spans of the blocks so far, joined where they touch: first hash by last one.
        Map<KeyHash, KeyHash> covered = new HashMap<>();
        for (long page = 0; page < file.length(); page += LmdbLayout.MIN_SYSTEM_PAGE_BYTES) {
            if (page % AHEAD_BYTES == 0) {
                pace.step();
                Prefetch.from(file.from(page), Math.min(AHEAD_BYTES, file.length() - page));
            }
            long position = RunTable.possibleBlockIn(file, page);
            Block block = position < 0 ? null : blockAt(position);
            if (block != null) {
                insert(position, block.to());
                KeyHash joined = block.from().equals(KeyHash.LOWEST)
                        ? null
                        : covered.remove(block.from().previous());
                covered.merge(
                        block.to(), joined == null ? block.from() : joined, BinaryOperator.minBy(KeyHash::compareTo));
            }
        }
        this.gaps = new HashSpans(covered.entrySet().stream()
                        .map(span -> new HashRange(span.getValue(), span.getKey()))
                        .toList())
                .complement();
    }

    /** LMDB reuses a few pages after each commit, so the file is nearly in order. */
    private void insert(long position, KeyHash to) {
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, 2 * count);
        }
        int at = count++;
        for (; at > 0 && compareEnd(at - 1, to.high(), to.low()) > 0; at--) {
            positions[at] = positions[at - 1];
        }
        positions[at] = position;
    }

    private int compareEnd(int index, long high, long low) {
        long end = positions[index] + RunTable.TAG_BYTES + Block.TO_AT;
        return RunCursor.compare(file.bigEndianLong(end), file.bigEndianLong(end + Long.BYTES), high, low);
    }

    private @Nullable Block blockAt(long position) {
        ByteBuffer bytes = RunTable.untagged(file.from(position), runId);
        return bytes == null ? null : Block.verifiedAtStartOf(bytes);
    }

    /** The hashes that no sound block covers. */
    HashSpans gaps() {
        return gaps;
    }

    /** The first block that ends at the hash or after it. */
    @Nullable
    Block ceiling(long high, long low) {
        int from = 0;
        int to = count;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compareEnd(middle, high, low) < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from == count ? null : blockAt(positions[from]);
    }
}
