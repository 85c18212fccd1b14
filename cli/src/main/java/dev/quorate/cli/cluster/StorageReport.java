package dev.quorate.cli.cluster;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.Losses;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.DiskUsage;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.StorageProgress;
import java.util.ArrayList;
import java.util.List;

/** The storage of one node, as every status shows it. */
public record StorageReport(GetNodeStatusResponse status) {
    /** For the help of commands that have both columns. */
    public static final String COLUMNS =
            "DATA is an estimate of the live data, and DISK is what all files of the node take.";

    /** The column DATA. */
    public String data() {
        return Quantities.bytes(liveBytes());
    }

    /** The column DISK. */
    public String disk() {
        return Quantities.bytes(status.getDiskUsage().getInUseBytes());
    }

    /** The column DISK of {@code cluster status}, where scripts expect whole KiB or MiB. */
    String diskInFixedUnits() {
        long bytes = status.getDiskUsage().getInUseBytes();
        return bytes < 1 << 20 ? bytes / 1024 + " KiB" : bytes / (1 << 20) + " MiB";
    }

    private long liveBytes() {
        return status.getDiskUsage().getLiveBytes();
    }

    /** One line for each problem, warning and piece of work under way. */
    public List<String> notes(String node) {
        List<String> notes = new ArrayList<>();
        if (status.hasLoss()) {
            notes.add(Losses.warning(node, status.getLoss()));
        }
        if (!status.getStorageProblem().isEmpty()) {
            notes.add(node + ": " + status.getStorageProblem());
        }
        if (status.hasCompaction()) {
            notes.add(compaction(node));
        }
        status.getStorageWarningsList().forEach(warning -> notes.add(node + ": " + warning));
        return notes;
    }

    /** The line for a compaction that is under way. */
    public String compaction(String node) {
        return node + " compacts its data: " + words(status.getCompaction());
    }

    private static String words(StorageProgress progress) {
        long total = progress.getTotalBytes();
        String done = total == 0
                ? "starting"
                : Math.min(99, 100 * progress.getDoneBytes() / total) + " % of " + Quantities.bytes(total);
        return progress.getWaitsFor().isEmpty() ? done : done + ", waiting: " + progress.getWaitsFor();
    }

    public void addTo(JsonObject json) {
        json.addProperty("liveDataBytes", liveBytes());

        DiskUsage usage = status.getDiskUsage();
        json.addProperty("diskInUseBytes", usage.getInUseBytes());
        json.addProperty("logBytes", usage.getLogBytes());
        json.addProperty("spareBytes", usage.getSpareBytes());
        json.addProperty("runs", usage.getRuns());
        if (!status.getStorageProblem().isEmpty()) {
            json.addProperty("storageProblem", status.getStorageProblem());
        }
        if (status.hasCompaction()) {
            json.add("compaction", json(status.getCompaction()));
        }
        if (status.hasLoss()) {
            json.add("loss", Losses.json(status.getLoss()));
        }
        if (status.getStorageWarningsCount() > 0) {
            json.add("storageWarnings", Json.strings(status.getStorageWarningsList()));
        }
    }

    private static JsonObject json(StorageProgress progress) {
        JsonObject json = new JsonObject();
        json.addProperty("doneBytes", progress.getDoneBytes());
        json.addProperty("totalBytes", progress.getTotalBytes());
        json.addProperty("waitsFor", progress.getWaitsFor());
        return json;
    }
}
