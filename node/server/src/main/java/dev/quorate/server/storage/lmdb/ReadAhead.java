package dev.quorate.server.storage.lmdb;

import dev.quorate.server.storage.PageCache;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.runs.Prefetch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches read-ahead for LMDB's main file while it is open. LMDB itself sets it only when it opens the file, and does not tell where it has mapped it,
 * so the map is looked up in Linux's list. For one thread at a time.
 */
public final class ReadAhead {
    private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);
    private static final Path MAPS = Path.of("/proc/self/maps");

    private final Path file;
    // The inode for which read-ahead was turned off. A TablesCopy replaces the file, and so its map.
    private @Nullable Object offFor;
    private boolean unavailable;

    public ReadAhead(Path file) {
        this.file = file;
    }

    /**
     * Whether a page fault should load the neighbouring pages too, when the file is opened. If the file fits into memory, that soon has it cached after a
     * start. If it does not, each read of a record would load megabytes and drop them unread.
     */
    public static boolean isWanted(StorageConfig.ReadMode mode, long fileBytes) {
        return switch (mode) {
            case LOOP -> true;
            case POOL -> false;
            case AUTO -> PageCache.holds(fileBytes);
        };
    }

    public void set(boolean on) {
        if (unavailable) {
            return;
        }
        try {
            Object wanted = on ? null : inode();
            if (!Objects.equals(wanted, offFor) && advise(on)) {
                offFor = wanted;
            }
        } catch (IOException | UnsupportedOperationException failure) {
            unavailable = true;
            LOG.warn(
                    "cannot turn read-ahead {} for {}: {}. Next: if reads are slow, restart the node, which decides anew",
                    on ? "on" : "off",
                    file,
                    failure.toString());
        }
    }

    private Object inode() throws IOException {
        return Files.getAttribute(file, "unix:ino");
    }

    /** Returns false if the file is not mapped at this moment. */
    private boolean advise(boolean on) throws IOException {
        String inode = " " + inode() + " ";
        String path = " " + file.toRealPath();
        String name = String.valueOf(file.getFileName());
        boolean advised = false;
        for (String line : Files.readAllLines(MAPS, StandardCharsets.ISO_8859_1)) {
            // A path beyond ASCII reads differently here, and an overlay file system may show another inode.
            if (line.endsWith(path) || (line.endsWith(name) && line.contains(inode))) {
                int dash = line.indexOf('-');
                long start = Long.parseUnsignedLong(line, 0, dash, 16);
                long end = Long.parseUnsignedLong(line, dash + 1, line.indexOf(' '), 16);
                advised |= Prefetch.setReadAhead(start, end - start, on);
            }
        }
        return advised;
    }
}
