package dev.quorate.server.storage;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates how much data the page cache of the system can hold, which decides where reads run and whether the system reads ahead. It reads files, so do
 * not call it on an event loop.
 */
public final class PageCache {
    private static final Logger LOG = LoggerFactory.getLogger(PageCache.class);
    private static final Path LINUX_MEMORY = Path.of("/proc/meminfo");
    private static final Path LINUX_PROCESS = Path.of("/proc/self/status");
    private static final Path LINUX_COUNTS = Path.of("/proc/self/stat");

    /** Among the fields after the command's name, from 0. */
    private static final int MAJOR_FAULTS_FIELD = 9;

    private PageCache() {}

    /** Whether the data fits, with some reserve for other programs. */
    public static boolean holds(long dataBytes) {
        return dataBytes <= bytes() / 4 * 3;
    }

    /**
     * Memory that is free or can be freed; the page cache, and with it what it holds of LMDB's file, is part of it. A container's limit
     * counts the page cache too, and leaves it what this process does not take itself.
     */
    public static long bytes() {
        // Of the container, if there is one.
        long total =
                ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine
                        ? machine.getTotalMemorySize()
                        : 2 * Runtime.getRuntime().maxMemory();
        try {
            if (Files.isReadable(LINUX_MEMORY) && Files.isReadable(LINUX_PROCESS)) {
                long available = bytesAt("MemAvailable:", linesOf(LINUX_MEMORY));
                long own = bytesAt("RssAnon:", linesOf(LINUX_PROCESS));
                if (available >= 0 && own >= 0) {
                    return Math.max(0, Math.min(available, total - own));
                }
            }
        } catch (IOException failure) {
            LOG.warn(
                    "cannot read {}, so the node uses half of the machine's memory as its estimate: {}",
                    LINUX_MEMORY,
                    failure.toString());
        }
        return total / 2;
    }

    /** How often this process has waited for the disk at an access to memory; 0 if the system does not tell. */
    public static long majorFaults() {
        try {
            return majorFaultsIn(Files.readString(LINUX_COUNTS, StandardCharsets.ISO_8859_1));
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException notLinux) {
            return 0;
        }
    }

    static long majorFaultsIn(String stat) {
        return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[MAJOR_FAULTS_FIELD]);
    }

    /** A reader's buffers would be much larger than these files, which are read every second. */
    private static List<String> linesOf(Path file) throws IOException {
        return Files.readString(file).lines().toList();
    }

    /** Negative if the lines do not say. */
    static long bytesAt(String name, List<String> lines) {
        for (String line : lines) {
            if (line.startsWith(name)) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
            }
        }
        return -1;
    }
}
