package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.cli.local.ClusterFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One second of an outage.
 *
 * @param atSeconds when it ended, in seconds since the load began
 * @param hints that waited in all nodes together, or {@link #NOT_COUNTED}
 * @param cpuMicros of each node since its process began; 0 for one that does not run
 */
record OutageSecond(Stage stage, double atSeconds, Recording.Interval load, long hints, List<Long> cpuMicros) {
    /** In the order of time. */
    enum Stage {
        BEGIN,
        QUIET,
        AWAY,
        STARTING,
        REPLAY
    }

    static final long NOT_COUNTED = -1;

    static List<Long> cpuMicrosOf(List<ClusterFile.Node> nodes) {
        return nodes.stream()
                .map(ClusterFile.Node::process)
                .map(process -> process == null ? 0L : new ServerProcesses(List.of(process.pid())).cpuMicros())
                .toList();
    }

    static void append(Path timeline, int round, List<OutageSecond> seconds) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < seconds.size(); i++) {
            lines.add(seconds.get(i).csv(round, seconds.get(Math.max(0, i - 1))));
        }
        ResultFiles.append(timeline, lines);
    }

    /** The names of the columns, and their number. */
    static String header(int nodes) {
        StringBuilder header = new StringBuilder("round,second,phase,operations,p50_ms,p99_ms,max_ms,failed,hints");
        for (int node = 1; node <= nodes; node++) {
            header.append(",n").append(node).append("_cpu_ms");
        }
        return header.append(",reasons").toString();
    }

    /** @param before the second before this one, for the processor time between them; itself for the first */
    String csv(int round, OutageSecond before) {
        Latencies response = Latencies.of(load.response());
        StringBuilder line = new StringBuilder(format(
                "%d,%.1f,%s,%d,%.1f,%.1f,%.1f,%d,%s",
                round,
                atSeconds,
                stage.name().toLowerCase(Locale.ROOT),
                load.response().getTotalCount(),
                response.p50Micros() / 1e3,
                response.p99Micros() / 1e3,
                response.maxMicros() / 1e3,
                load.failed(),
                hints == NOT_COUNTED ? "" : hints));
        for (int node = 0; node < cpuMicros.size(); node++) {
            // A new process counts from zero.
            long since = cpuMicros.get(node) - before.cpuMicros().get(node);
            line.append(',').append((since < 0 ? cpuMicros.get(node) : since) / 1000);
        }
        return line.append(',').append(load.reasons()).toString();
    }
}
