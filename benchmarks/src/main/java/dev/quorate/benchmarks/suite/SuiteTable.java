package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.benchmarks.suite.SuiteResult.Summary;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The suite's results in Markdown: every case, the time of a start, and the memory. */
final class SuiteTable {
    /** Before the first operation. */
    static final String IDLE = "idle";

    private SuiteTable() {}

    /** After all cases with such values, and those before them. */
    static String loadedWith(int valueSize) {
        return "loaded with values of " + valueSize + " B";
    }

    static String markdown(
            List<Summary> summaries, int rounds, Duration startToReady, Map<String, ServerProcesses.Memory> memory) {
        StringBuilder text = new StringBuilder();
        line(
                text,
                "Medians of %d rounds, lowest to highest in parentheses; client and all servers on this machine; sync"
                        + " durability.",
                rounds);
        text.append('\n');
        text.append(new Markdown<Summary>()
                .column("", "%s", row -> row.what().name())
                .column("operations/s", "%s", row -> row.throughput().text("%,.0f"))
                .column("ratio to echo", "%s", row -> row.ratio().text("%.2f"))
                .column("p50 us", "%.0f", row -> row.p50Micros().median())
                .column("p99 us", "%.0f", row -> row.p99Micros().median())
                .column("server CPU us/op", "%.1f", row -> row.serverCpuMicros().median())
                .column("failures", "%d", Summary::failures)
                .of(summaries));
        text.append('\n');
        line(text, "One node was ready %.2f s after its start.", startToReady.toMillis() / 1e3);
        text.append('\n');
        line(text, "| memory of three nodes, GB | resident | of it pages of mapped files, which the system can drop |");
        line(text, "|---|---|---|");
        memory.forEach(
                (when, held) -> line(text, "| %s | %.2f | %.2f |", when, held.bytes() / 1e9, held.ofFiles() / 1e9));
        return text.toString();
    }

    private static void line(StringBuilder text, String format, Object... values) {
        text.append(format(format, values)).append('\n');
    }
}
