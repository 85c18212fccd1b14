package dev.quorate.integration.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Complaints;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports, exports and deletes in a cluster of three nodes. With {@code -Dimport.rows=1000000}, kvctl runs through its launcher, with the JVM options that users
 * get. {@code -Dimport.rates=true} also compares an import and a restore with the puts of the Java SDK.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 120, unit = TimeUnit.MINUTES)
final class ImportIT {
    private static final boolean LONG = Integer.getInteger("import.rows") != null;
    private static final int ROWS = Integer.getInteger("import.rows", 12_000);
    private static final String PADDING = "x".repeat(Integer.getInteger("import.padding", 90));
    /** Every tenth row repeats the key of the row that is so far before it, which is in another batch. */
    private static final int REPEAT_DISTANCE = 3001;

    private static final int PUTS_IN_FLIGHT = 64;
    private static final Duration PATIENCE = LONG ? Duration.ofHours(1) : Patience.LIMIT;

    @TempDir
    Path folder;

    private Cluster cluster;
    private final List<Process> processes = new ArrayList<>();

    @Test
    void theExportEqualsTheInput() throws Exception {
        ClusterPlan plan = ClusterPlan.of(3, 40);
        try (Cluster started = Cluster.start(folder.resolve("cluster"), LONG ? plan : plan.inThisJvm())) {
            cluster = started;
            everyTypeKeepsItsValuesAndCanBeEmptied();
            aBucketsLimitsAreReported();
            new GroupedBuckets(cluster, folder).check();
            importWhileANodeIsKilled();
            if (Boolean.getBoolean("import.rates")) {
                compareRates();
            }
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }

    private void everyTypeKeepsItsValuesAndCanBeEmptied() throws IOException {
        for (String type : List.of("latest", "linearizable", "counter", "set")) {
            kvctl("bucket create " + type + " --type " + type);
        }
        kvctl("bucket create siblings --blind-writes reject --r 1 --w 1");
        String rows = """
                {"bucket":"siblings","keyBase64":"/wA=","valueBase64":"AP8=","expires":"END"}
                {"bucket":"siblings","key":"a/1","siblings":[{"value":""},{"value":"y","expires":"END"}]}
                {"bucket":"latest","key":"a/1","value":"@alice","expires":"END","bucketType":"latest"}
                {"bucket":"linearizable","key":"a/1","value":"x","expires":"END","bucketType":"linearizable"}
                {"bucket":"counter","key":"a/1","value":"-17","expires":"END","bucketType":"counter"}
                {"bucket":"counter","key":"b","value":"0","bucketType":"counter"}
                {"bucket":"set","key":"a/1","siblings":[{"value":"y","expires":"END"},{"valueBase64":"/w=="}],"bucketType":"set"}
                """.replace(
                "END",
                Instant.ofEpochSecond(Instant.now().getEpochSecond() + 86_400).toString());
        imports(rows.replace("-17", "5").replace("\"y\"", "\"earlier\""));
        imports(rows);
        assertThat(imports(rows).out()).isEqualTo("0 rows imported, 7 already there\n");
        assertThat(exported()).containsExactlyInAnyOrderElementsOf(rows.lines().toList());

        StringBuilder scanned = new StringBuilder();
        for (String bucket : List.of("siblings", "latest", "linearizable", "counter", "set")) {
            scanned.append(kvctl("scan -c quorum -o json -b " + bucket).out());
            assertThat(kvctl("del --prefix a/ --yes -b " + bucket).out()).isEqualTo("1 key deleted\n");
        }
        assertThat(exported()).hasSize(2);
        assertThat(kvctl("bucket empty siblings --yes").out()).isEqualTo("1 key deleted\n");
        assertThat(imports("{\"bucket\":\"counter\",\"key\":\"b\",\"value\":1,\"expires\":\"2020-02-02T00:00:00Z\"}")
                        .out())
                .contains("1 expired");
        assertThat(exported()).isEmpty();
        imports(scanned.toString());
        assertThat(exported()).containsExactlyInAnyOrderElementsOf(rows.lines().toList());
    }

    private void aBucketsLimitsAreReported() throws IOException {
        kvctl("bucket create short --longest-life 1d");
        String row = "{\"bucket\":\"short\",\"key\":\"a\",\"value\":1,\"ttl\":\"1h\"}";
        assertThat(imports(row).err()).doesNotContain("warning");
        String longer = Files.writeString(folder.resolve("longer"), row.replace("1h", "2d"))
                .toString();
        Complaints.assertComplains(cluster.kvctl("import", longer), 9, "maximum TTL");
        kvctl("import --accept shorter-ttl " + longer);
    }

    private void importWhileANodeIsKilled() throws Exception {
        cluster.restartAsProcess(cluster.node(2));
        long beganNanos = System.nanoTime();
        Process process = launch("import");
        try (Writer in = process.outputWriter(UTF_8)) {
            write(in, 0, ROWS / 10);
            String early = peakMemory(process);
            // The queues of kvctl hold fewer rows, so it is writing when the node dies.
            write(in, ROWS / 10, ROWS / 2);
            cluster.node(2).kill();
            int restartAt = ROWS / 2 + Math.min(ROWS / 3, 50_000);
            write(in, ROWS / 2, restartAt);
            if (!LONG) {
                cluster.node(2).moveIntoThisJvm();
            }
            cluster.node(2).start();
            write(in, restartAt, ROWS);
            cluster.awaitReady();
            System.out.printf(
                    "ImportIT: peak memory of kvctl: %s after %d rows, %s after %d%n",
                    early, ROWS / 10, peakMemory(process), ROWS);
        }
        String said = awaitEnd(process);
        System.out.printf(
                "ImportIT: %.0f rows a second with a node killed and started%n%s", rate(ROWS, beganNanos), said);
        if (said.contains("--all-owners")) {
            // The node was not ready for reads in time, and the command asks for this.
            assertThat(process.exitValue()).as(said).isEqualTo(9);
            importAll("import --all-owners");
        } else {
            assertThat(process.exitValue()).as(said).isZero();
        }
        assertExportEqualsInput("default");
    }

    /** With all nodes up, since nodes that share a machine are faster without the third. The import before has warmed them up. */
    private void compareRates() throws Exception {
        kvctl("bucket create put");
        kvctl("bucket create imported");
        Path backup = folder.resolve("backup");
        awaitSuccess(launch("backup create " + backup + " --bucket default"));
        double puts = putAll();
        long beganNanos = System.nanoTime();
        importAll("import --bucket imported");
        double imported = rate(ROWS, beganNanos);
        beganNanos = System.nanoTime();
        awaitSuccess(launch("backup restore " + backup + " --bucket default --as restored"));
        double restored = rate(keys(), beganNanos);
        System.out.printf(
                "ImportIT: the Java SDK puts %.0f keys a second with %d in flight; import %.0f (%.2f), restore %.0f (%.2f)%n",
                puts, PUTS_IN_FLIGHT, imported, imported / puts, restored, restored / puts);
        assertExportEqualsInput("restored");
    }

    private double putAll() throws InterruptedException {
        Semaphore room = new Semaphore(PUTS_IN_FLIGHT);
        AtomicLong acknowledged = new AtomicLong();
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("put", Codec.utf8());
            long beganNanos = System.nanoTime();
            for (int row = 0; row < ROWS; row++) {
                room.acquire();
                var unused = bucket.putAsync("k" + keyOf(row), row + PADDING).whenComplete((done, failure) -> {
                    acknowledged.addAndGet(failure == null ? 1 : 0);
                    room.release();
                });
            }
            room.acquire(PUTS_IN_FLIGHT);
            assertThat(acknowledged.get()).as("acknowledged puts").isGreaterThan(ROWS * 99L / 100);
            return rate(acknowledged.get(), beganNanos);
        }
    }

    private void assertExportEqualsInput(String bucket) throws IOException {
        Path file = folder.resolve(bucket + ".jsonl.gz");
        cluster.administer("export", file.toString(), "--bucket", bucket);
        BitSet seen = new BitSet();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(new GZIPInputStream(Files.newInputStream(file)), UTF_8))) {
            lines.lines().forEach(line -> {
                int key = Integer.parseInt(JsonParser.parseString(line)
                        .getAsJsonObject()
                        .get("key")
                        .getAsString()
                        .substring(1));
                int later = key + REPEAT_DISTANCE;
                assertThat(line).isEqualTo(line(bucket, later < ROWS && keyOf(later) == key ? later : key));
                assertThat(seen.get(key)).as("k%d twice", key).isFalse();
                seen.set(key);
            });
        }
        assertThat(seen.cardinality()).isEqualTo(keys());
    }

    private static int keyOf(int row) {
        return row % 10 == 0 && row >= REPEAT_DISTANCE ? row - REPEAT_DISTANCE : row;
    }

    private static long keys() {
        return IntStream.range(0, ROWS).filter(row -> keyOf(row) == row).count();
    }

    private static String line(String bucket, int row) {
        return "{\"bucket\":\"" + bucket + "\",\"key\":\"k" + keyOf(row) + "\",\"value\":\"" + row + PADDING + "\"}";
    }

    private void write(Writer in, int first, int endExclusive) throws IOException {
        try {
            for (int row = first; row < endExclusive; row++) {
                in.append(line("default", row)).append('\n');
            }
            in.flush();
        } catch (IOException ended) {
            throw new AssertionError(Files.readString(folder.resolve("kvctl.log")), ended);
        }
    }

    private void importAll(String command) throws Exception {
        Process process = launch(command);
        try (Writer in = process.outputWriter(UTF_8)) {
            write(in, 0, ROWS);
        }
        awaitSuccess(process);
    }

    private Process launch(String arguments) throws IOException {
        List<String> command =
                new ArrayList<>(LONG ? List.of(System.getProperty("repository") + "/kvctl") : Programs.kvctl());
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("kvctl.log").toFile());
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        builder.environment()
                .putAll(Map.of(
                        "KVCTL_BUILD",
                        "never",
                        "KVCTL_ENDPOINTS",
                        cluster.seeds(),
                        "KVCTL_CA",
                        cluster.operator().authority().toString(),
                        "KVCTL_TIMEOUT",
                        "30s",
                        "XDG_CACHE_HOME",
                        folder.toString(),
                        "XDG_STATE_HOME",
                        folder.toString()));
        Process process = builder.start();
        Orphans.started(process);
        processes.add(process);
        return process;
    }

    private void awaitSuccess(Process process) throws Exception {
        String said = awaitEnd(process);
        assertThat(process.exitValue()).as("exit code of kvctl: %s", said).isZero();
    }

    private String awaitEnd(Process process) throws Exception {
        boolean ended = process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        String said = Files.readString(folder.resolve("kvctl.log"));
        assertThat(ended).as("end of kvctl: %s", said).isTrue();
        return said;
    }

    private static String peakMemory(Process process) throws IOException {
        Path status = Path.of("/proc/" + process.pid() + "/status");
        Matcher peak =
                Pattern.compile("VmHWM:\\s*(\\d+)").matcher(Files.exists(status) ? Files.readString(status) : "");
        return peak.find() ? Long.parseLong(peak.group(1)) / 1024 + " MiB" : "unknown";
    }

    private static double rate(long count, long beganNanos) {
        return count * 1e9 / (System.nanoTime() - beganNanos);
    }

    private Ended imports(String rows) throws IOException {
        return cluster.operator()
                .succeeds(
                        cluster.seeds(),
                        "import",
                        Files.writeString(folder.resolve("rows"), rows).toString());
    }

    private List<String> exported() {
        return kvctl("export --all-buckets").out().lines().toList();
    }

    private Ended kvctl(String command) {
        Ended ended = cluster.operator().succeeds(cluster.seeds(), command.split(" "));
        if (command.startsWith("bucket create")) {
            StalledPeers.awaitChanges(cluster);
        }
        return ended;
    }
}
