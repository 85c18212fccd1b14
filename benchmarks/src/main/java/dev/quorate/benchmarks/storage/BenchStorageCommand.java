package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Counts bytes, files and blocks. Unlike times, they depend little on the machine, so they are compared with fixed targets. */
@Command(
        name = "storage",
        description = "Count the bytes, files and blocks that a node's storage needs.",
        footer = {
            "",
            "Each trial starts a node and writes random values. Those with small memory tables give little data the shape of much:"
                    + " 'deep' has that of 1 TiB. Written bytes include the log and the answers to the client. Space is disk for each byte of keys and values, without the"
                    + " log and the spare file. Needs Linux and 10 GB of disk. At full size, it exits with 1 if a count is above its bound, which -o json shows.",
            "",
            "Examples:",
            "  kvctl bench storage",
            "  kvctl bench storage --trials small,large --percent 10"
        })
public final class BenchStorageCommand extends OwnNodesCommand {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final int SMALL_VALUE = 100;
    private static final List<Integer> LARGE_VALUES = List.of(1_000, 2_100, 4_100, 9_000);
    private static final int DEEP_TABLES = 32_768;
    private static final int DEEP_TABLE_BYTES = 32 * KIB;
    private static final int DEEP_VALUE = 1_000;

    /** How often a figure is looked at whose highest value counts. */
    private static final int SAMPLES = 20;

    enum StorageTrial {
        many,
        small,
        large,
        deep
    }

    @Option(
            names = "--trials",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "many,small,large,deep",
            description = "Default: ${DEFAULT-VALUE}.")
    private List<StorageTrial> trials;

    @Option(
            names = "--percent",
            paramLabel = "NUMBER",
            description = "Write only this part of the keys. Default: ${DEFAULT-VALUE}.")
    private double percent = 100;

    private record Cost(String data, String name, double value, double target) {
        boolean isMet() {
            return value <= target;
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("data", data);
            json.addProperty("name", name);
            json.addProperty("value", value);
            json.addProperty("target", target);
            return json;
        }
    }

    private final List<Cost> costs = new ArrayList<>();

    public BenchStorageCommand() {
        super(StorageNode.HEAP);
    }

    @Override
    protected ExitCode run() throws Exception {
        require(percent >= 0.1 && percent <= 100, "--percent must be 0.1 to 100, not " + percent);
        for (StorageTrial trial : trials) {
            switch (trial) {
                case many -> manyKeys();
                case small -> smallValues();
                case large -> largeValues();
                case deep -> deepTree();
            }
        }
        JsonObject json = document();
        json.add("costs", Json.array(costs, Cost::json));
        report(
                json,
                new Markdown<Cost>()
                        .column("Data", "%s", Cost::data)
                        .column("Figure", "%s", Cost::name)
                        .column("Measured", "%s", cost -> number(cost.value))
                        .of(costs));
        List<Cost> excessive =
                costs.stream().filter(cost -> percent == 100 && !cost.isMet()).toList();
        excessive.forEach(cost -> say(format(
                "%s, %s: %s is above the bound of %s, so the exit code is 1",
                cost.data(), cost.name(), number(cost.value), number(cost.target))));
        return excessive.isEmpty() ? ExitCode.OK : ExitCode.FAILURE;
    }

    private static String number(double value) {
        return format(value >= 100 ? "%,.0f" : "%.3f", value);
    }

    private void manyKeys() throws IOException, InterruptedException {
        try (DataSet data = new DataSet(10_000_000, SMALL_VALUE, 32 * MIB)) {
            data.note("bytes written for a put", data.load(), 1_800);
            data.note("space after loading", data.node.space(data.keys), 1.9);
            data.noteBlocks();
            data.note("most space under overwrites", data.overwrite(), 2.5);
        }
    }

    private void smallValues() throws IOException, InterruptedException {
        try (DataSet data = new DataSet(400_000, SMALL_VALUE, MIB)) {
            data.note("bytes written for a put", data.load(), 2_600);
            data.note("space after removing 90 % of the keys", data.addNineTenthsAndRemoveThem(), 2.2);
        }
    }

    private void largeValues() throws IOException, InterruptedException {
        for (int valueSize : LARGE_VALUES) {
            try (DataSet data = new DataSet(200L * MIB / valueSize, valueSize, 2 * MIB)) {
                data.load();
                data.note("space after loading", data.node.space(data.keys), 1.35);
                data.note("most space under overwrites", data.overwrite(), 2.0);
            }
        }
    }

    private void deepTree() throws IOException, InterruptedException {
        try (DataSet data =
                new DataSet((long) DEEP_TABLES * DEEP_TABLE_BYTES / DEEP_VALUE, DEEP_VALUE, DEEP_TABLE_BYTES)) {
            double mostFiles = 0;
            for (int part = 0; part < SAMPLES; part++) {
                data.putPart(part);
                mostFiles = Math.max(mostFiles, data.node.metric("storage_runs"));
            }
            double merged = data.node.metric("storage_merged_bytes_total");
            data.note("writes of each record", 1 + merged / data.node.metric("storage_flushed_bytes_total"), 10);
            data.note("most files", mostFiles, 2_000);
            data.noteBlocks();
        }
    }

    /** A new node, and the keys that it is to hold. */
    private final class DataSet implements AutoCloseable {
        private final long keys;
        private final String name;
        private final StorageNode node;

        DataSet(long allKeys, int valueSize, int tableBytes) throws IOException, InterruptedException {
            keys = Math.round(allKeys * percent / 100);
            name = format("%,d keys of %,d B, memory table %,d KiB", keys, valueSize, tableBytes / KIB);
            say(name);
            RunningCluster cluster = prepare(1);
            cluster.cluster().override("QUORATE_STORAGE_MEMORY_TABLE", tableBytes + "B");
            startEmpty(cluster);
            node = new StorageNode(cluster, valueSize, options().timeout());
        }

        void note(String figure, double value, double target) {
            say("  " + figure + ": " + number(value));
            costs.add(new Cost(name, figure, value, target));
        }

        /** Returns the bytes written for a put. */
        double load() throws InterruptedException {
            long before = node.cluster().processes().writtenBytes();
            node.put(StorageNode.DEFAULT_BUCKET, 0, keys);
            return (double) (node.cluster().processes().writtenBytes() - before) / keys;
        }

        void putPart(int part) throws InterruptedException {
            node.put(StorageNode.DEFAULT_BUCKET, keys * part / SAMPLES, keys * (part + 1) / SAMPLES);
        }

        /** Returns the most space between merges. */
        double overwrite() throws InterruptedException {
            double most = 0;
            for (int part = 0; part < SAMPLES; part++) {
                putPart(part);
                most = Math.max(most, node.space(keys));
            }
            return most;
        }

        /** Returns the space afterwards. A bucket is dropped, since deleted keys would stay as tombstones for up to 25 minutes. */
        double addNineTenthsAndRemoveThem() throws InterruptedException {
            node.cluster().administer("bucket", "create", "removed");
            node.put("removed", 0, 9 * keys);
            node.cluster().administer("bucket", "drop", "removed", "--yes");
            node.awaitSweep(9 * keys);
            return node.space(keys);
        }

        /** Gets that a memory table answers do not count. */
        void noteBlocks() throws InterruptedException {
            long sample = keys / 100;
            NodeMetrics before = node.cluster().metrics();
            node.get(0, sample);
            NodeMetrics between = node.cluster().metrics();
            node.getAbsent(keys, keys + sample);
            note("blocks read for a get", blocksPerLookUp(before, between), 1.1);
            note(
                    "blocks read for an absent key",
                    blocksPerLookUp(between, node.cluster().metrics()),
                    0.05);
        }

        private double blocksPerLookUp(NodeMetrics before, NodeMetrics after) {
            double blocks = after.sum("storage_blocks_read_total") - before.sum("storage_blocks_read_total");
            return blocks
                    / Math.max(1, after.sum("storage_run_lookups_total") - before.sum("storage_run_lookups_total"));
        }

        @Override
        public void close() throws IOException, InterruptedException {
            node.close();
        }
    }
}
