package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.benchmarks.suite.SuiteCase.Subject;
import dev.quorate.benchmarks.suite.SuiteResult.Summary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The suite's results in Markdown: every case, then those with a target. */
final class SuiteTable {
    private static final int TARGET_SIZE = 100;
    private static final int TARGET_USERS = 64;

    /** Before the first operation. */
    static final String IDLE = "idle";

    /** @param row of the table of targets, with a placeholder for the median of the figure */
    private record Goal(SuiteCase what, Function<Summary, Spread> figure, String row) {}

    private static final List<Goal> GOALS = List.of(
            ratio(Subject.ONE_UNARY, Mix.onlyGets(), "| GET, unary / echo | %.2f | 0.95 | 1.1 |"),
            ratio(Subject.ONE_UNARY, Mix.onlyPuts(), "| PUT, unary / echo | %.2f | 0.55 | 0.75 |"),
            ratio(Subject.ONE_UNARY, Mix.half(), "| 50/50, unary / echo | %.2f | 0.65 | 0.80 |"),
            ratio(Subject.ONE_PIPELINE, Mix.onlyGets(), "| GET over Pipeline / unary echo | %.2f | 2.5 | 4 |"),
            ratio(Subject.ONE_PIPELINE, Mix.onlyPuts(), "| PUT over Pipeline / unary echo | %.2f | 1.0 | 1.3 |"),
            ratio(Subject.THREE_UNARY, Mix.half(), "| three nodes R=W=2, 50/50, unary / echo | %.2f | 0.25 | 0.30 |"),
            ratio(
                    Subject.THREE_PIPELINE,
                    Mix.half(),
                    "| three nodes R=W=2, 50/50, pipeline / unary echo | %.2f | 0.35 | 0.40 |"),
            cpu(Subject.THREE_UNARY, "unary, us | %.0f | 65 | 55 |"),
            cpu(Subject.THREE_PIPELINE, "pipeline, us | %.0f | 50 | 42 |"),
            new Goal(
                    new SuiteCase(Subject.ONE_UNARY, Mix.onlyPuts(), TARGET_SIZE, 1),
                    Summary::p50Micros,
                    "| PUT, 1 in flight, p50, us | %.0f | 260 | 220 |"));

    private SuiteTable() {}

    private static Goal ratio(Subject subject, Mix mix, String row) {
        return new Goal(new SuiteCase(subject, mix, TARGET_SIZE, TARGET_USERS), Summary::ratio, row);
    }

    private static Goal cpu(Subject subject, String restOfRow) {
        String row = "| three nodes R=W=2, server CPU per operation, 50/50, " + restOfRow;
        return new Goal(new SuiteCase(subject, Mix.half(), TARGET_SIZE, TARGET_USERS), Summary::serverCpuMicros, row);
    }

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
        line(text, "| target | measured | must | goal |");
        line(text, "|---|---|---|---|");
        for (Goal goal : GOALS) {
            for (Summary summary : summaries) {
                if (summary.what().equals(goal.what)) {
                    line(text, goal.row, goal.figure.apply(summary).median());
                }
            }
        }
        line(text, "| start to ready, one node, s | %.2f | 1.0 | 0.7 |", startToReady.toMillis() / 1e3);
        ServerProcesses.Memory idle = memory.get(IDLE);
        ServerProcesses.Memory loaded = memory.get(loadedWith(TARGET_SIZE));
        if (idle != null && loaded != null) {
            line(
                    text,
                    "| resident memory, three nodes idle / loaded, GB | %.2f / %.2f | 0.5 / 1.0 | 0.3 / 0.8 |",
                    idle.bytes() / 1e9,
                    loaded.bytes() / 1e9);
        }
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
