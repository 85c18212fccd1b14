package dev.quorate.benchmarks.suite;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Collects the rounds of the suite's cases, each with the echo measured before it. The table and the file both come from it, so that they agree. */
final class SuiteResult {
    private final int rounds;
    private final Map<SuiteCase, List<Round>> measured = new LinkedHashMap<>();
    private final Map<String, ServerProcesses.Memory> memory = new LinkedHashMap<>();
    private Duration startToReady = Duration.ZERO;

    private record Round(Measurement measurement, double ratio) {}

    SuiteResult(int rounds) {
        this.rounds = rounds;
    }

    void startToReady(Duration took) {
        startToReady = took;
    }

    /** The memory of the three nodes at this moment. */
    void memory(String when, ServerProcesses.Memory threeNodes) {
        memory.put(when, threeNodes);
    }

    void add(SuiteCase what, Measurement measurement, Measurement ceiling) {
        measured.computeIfAbsent(what, any -> new ArrayList<>())
                .add(new Round(measurement, measurement.throughput() / ceiling.throughput()));
    }

    private Summary summary(SuiteCase what, List<Round> all) {
        List<Measurement> each = all.stream().map(Round::measurement).toList();
        return new Summary(
                what,
                Spread.of(each, Measurement::throughput),
                Spread.of(all, Round::ratio),
                Spread.of(each, Measurement::p50Micros),
                Spread.of(each, Measurement::p99Micros),
                Spread.of(each, Measurement::serverCpuMicros),
                each.stream().mapToLong(Measurement::failed).sum());
    }

    List<Summary> summaries() {
        return measured.entrySet().stream()
                .map(entry -> summary(entry.getKey(), entry.getValue()))
                .toList();
    }

    String markdown() {
        return SuiteTable.markdown(summaries(), rounds, startToReady, memory);
    }

    /** One file for each case, over all its rounds. */
    void writeHistograms(Path folder) throws IOException {
        DurableFiles.createFolders(folder, FileMode.BY_UMASK);
        for (Map.Entry<SuiteCase, List<Round>> entry : measured.entrySet()) {
            Histogram all = Recording.emptyHistogram();
            entry.getValue().forEach(round -> all.add(round.measurement().service()));
            String name = entry.getKey().name().replaceAll("[^A-Za-z0-9]+", "-");
            Latencies.writeHistogram(all, folder.resolve(name + ".hgrm"));
        }
    }

    JsonObject json() {
        JsonObject json = OwnNodesCommand.document();
        json.addProperty("rounds", rounds);
        json.addProperty("startToReadyMillis", startToReady.toMillis());
        JsonArray threeNodes = new JsonArray();
        memory.forEach((when, held) -> {
            JsonObject entry = new JsonObject();
            entry.addProperty("when", when);
            entry.addProperty("residentBytes", held.bytes());
            entry.addProperty("ofFilesBytes", held.ofFiles());
            threeNodes.add(entry);
        });
        json.add("memoryOfThreeNodes", threeNodes);
        JsonArray cases = new JsonArray();
        measured.forEach((what, all) -> {
            JsonObject entry = summary(what, all).json();
            entry.add("rounds", Json.array(all, round -> round.measurement().json()));
            cases.add(entry);
        });
        json.add("cases", cases);
        return json;
    }

    /** One case over all rounds. */
    record Summary(
            SuiteCase what,
            Spread throughput,
            Spread ratio,
            Spread p50Micros,
            Spread p99Micros,
            Spread serverCpuMicros,
            long failures) {

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("subject", what.subject().name());
            json.addProperty("operation", what.operation());
            json.addProperty("valueSize", what.valueSize());
            json.addProperty("inFlight", what.inFlight());
            json.addProperty("throughput", rounded(throughput.median()));
            json.addProperty("ratioToEcho", Math.round(ratio.median() * 1000) / 1000.0);
            json.addProperty("p50Micros", rounded(p50Micros.median()));
            json.addProperty("p99Micros", rounded(p99Micros.median()));
            json.addProperty("serverCpuMicrosPerOperation", rounded(serverCpuMicros.median()));
            json.addProperty("failures", failures);
            return json;
        }

        private static double rounded(double value) {
            return Math.round(value * 10) / 10.0;
        }
    }
}
