package dev.quorate.server.storage.engine;

import dev.quorate.server.storage.runs.RunKind;
import dev.quorate.server.storage.runs.RunStore;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the runs into the page cache when they fit there: after a start, and after the data has shrunk. Runs are mapped without read-ahead, so an event
 * loop would otherwise wait for the disk once for each page. Files that the node writes later are in the cache anyway. One thread at a time may call.
 */
final class CacheWarmer {
    private static final Logger LOG = LoggerFactory.getLogger(CacheWarmer.class);

    private static final int CHUNK_BYTES = 256 << 10;

    private final RunStore runs;
    private final long negligibleBytes;
    private boolean begun;
    private boolean negligible;
    private @Nullable Thread thread;

    /** @param negligibleBytes runs up to this size are read so soon that they count as warm at once */
    CacheWarmer(RunStore runs, long negligibleBytes) {
        this.negligibleBytes = negligibleBytes;
        this.runs = runs;
    }

    /** Returns whether the runs are in the cache, and begins to read them if they fit and are not. */
    boolean isWarm(boolean fits) {
        if (!fits) {
            stop();
            begun = false;
            return false;
        }
        if (!begun) {
            begun = true;
            negligible = runs.root().fileBytes() <= negligibleBytes;
            List<Path> files = runs.root().allListed().stream()
                    .filter(run -> run.info().kind() == RunKind.FILE)
                    .map(run -> runs.file(run.info().id()))
                    .toList();
            if (!files.isEmpty()) {
                thread = Daemons.thread("quorate-warm-up", () -> read(files));
                thread.start();
            }
            return negligible;
        }
        return negligible || thread == null || !thread.isAlive();
    }

    void stop() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    private static void read(List<Path> files) {
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        for (int next = 0; next < files.size() && !Thread.currentThread().isInterrupted(); next++) {
            try (FileChannel channel = FileChannel.open(files.get(next))) {
                while (channel.read(chunk) >= 0) {
                    chunk.clear();
                }
            } catch (IOException unread) {
                // A merge has replaced it, or a read will report the error.
                LOG.debug("{} was not read ahead: {}", files.get(next), unread.toString());
            }
        }
    }
}
