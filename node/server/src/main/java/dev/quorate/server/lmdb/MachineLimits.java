package dev.quorate.server.lmdb;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.server.lmdb.runs.RunRange;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/**
 * What the machine gives to the runs.
 *
 * @param cacheBytes memory that the page cache can use
 * @param openFiles the limit of the process
 */
record MachineLimits(long cacheBytes, long openFiles) {
    private static final double FILTER_BYTES_PER_KEY = 1.4;
    private static final double INDEX_SHARE = 0.008;

    /** For the jars, the log and a few connections. */
    private static final int OTHER_FILES = 512;

    static MachineLimits measure() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : -1;
        return new MachineLimits(PageCache.bytes(), files < 0 ? Long.MAX_VALUE : files);
    }

    /** The filters and block indexes, which must stay in memory if a get is to read the disk only once. */
    static long indexBytes(RunRange root) {
        return (long) (FILTER_BYTES_PER_KEY * root.entries() + INDEX_SHARE * root.fileBytes());
    }

    List<String> warnings(long indexBytes, int runs) {
        List<String> warnings = new ArrayList<>();
        if (indexBytes > cacheBytes) {
            warnings.add(
                    "memory is low: the filters and indexes of the data need %d MiB of page cache, and %d MiB are available, so requests wait for several disk reads. Next: give the machine or its container more memory, or add nodes"
                            .formatted(indexBytes >> 20, cacheBytes >> 20));
        }
        // The number of runs can double between merges.
        long neededFiles = 2L * runs + OTHER_FILES;
        if (neededFiles > openFiles) {
            warnings.add(
                    "the limit of open files is low: it is %d, and a node with %d runs needs %d, plus one for each connection. At the limit it refuses writes. Next: raise 'ulimit -n', or LimitNOFILE of the service, and restart the node"
                            .formatted(openFiles, runs, neededFiles));
        }
        return warnings;
    }
}
