package dev.quorate.benchmarks.cluster;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.cli.local.ClusterFile;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Disk space that all stopped nodes use together.
 *
 * @param storedBytes keys and values of all replicas
 * @param logBytes allocated in advance, so independent of the number of keys
 */
public record DiskUse(long storedBytes, long lmdbBytes, long logBytes) {

    /** Empty if the system does not report it. File lengths are no substitute: they include blocks that were never written. */
    public static Optional<DiskUse> of(RunningCluster cluster, long keys, int valueSize) throws InterruptedException {
        long lmdb = 0;
        long log = 0;
        ClusterFile file = cluster.cluster().file();
        for (ClusterFile.Node node : file.nodes()) {
            Path data = cluster.data(node);
            Optional<Long> inLmdb = tableBytes(data);
            Optional<Long> inLog = bytes(data.resolve("log"));
            if (inLmdb.isEmpty() || inLog.isEmpty()) {
                return Optional.empty();
            }
            lmdb += inLmdb.get();
            log += inLog.get();
        }
        return Optional.of(new DiskUse(keys * (BenchKey.sizeBytes() + valueSize) * file.replicas(), lmdb, log));
    }

    /** Of a data directory, without its log and its spare file. */
    public static Optional<Long> tableBytes(Path data) throws InterruptedException {
        return bytes(data.resolve("lmdb"));
    }

    private static Optional<Long> bytes(Path directory) throws InterruptedException {
        // du prints the sum, and yet fails, if a merge has deleted a file meanwhile.
        return Programs.output(directory, "sh", "-c", "du -sk . | grep .").map(DiskUse::parse);
    }

    /** A number of KiB, then what was counted. */
    static long parse(String printed) {
        return Long.parseLong(printed.split("\\s", 2)[0]) * 1024;
    }

    public double lmdbRatio() {
        return (double) lmdbBytes / storedBytes;
    }

    public double ratio() {
        return (double) (lmdbBytes + logBytes) / storedBytes;
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("storedBytes", storedBytes);
        json.addProperty("lmdbBytes", lmdbBytes);
        json.addProperty("logBytes", logBytes);
        return json;
    }
}
