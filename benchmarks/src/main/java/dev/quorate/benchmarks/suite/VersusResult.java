package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.decimal;
import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The turns of two builds in the same cases and rounds, and their report. Either all cases have a fixed rate, or none has. */
record VersusResult(List<Row> rows, Map<SuiteCase, VersusAllocation> allocations) {
    VersusResult(List<Row> rows) {
        this(rows, new LinkedHashMap<>());
    }

    /**
     * One turn, without its histograms, of which a long run would have too many.
     *
     * @param compilers their part of the nodes' processor time
     * @param idleCores what the nodes of the other build used meanwhile
     */
    record Sample(
            double throughput,
            double cpuMicros,
            Latencies response,
            Map<String, Long> failures,
            double compilers,
            double idleCores,
            JsonObject json) {
        static Sample of(Measurement turn, double compilers, double idleCores) {
            return new Sample(
                    turn.throughput(),
                    turn.serverCpuMicros(),
                    Latencies.of(turn.response()),
                    turn.failures(),
                    compilers,
                    idleCores,
                    turn.json());
        }

        double p50Micros() {
            return response.p50Micros();
        }

        double p99Micros() {
            return response.p99Micros();
        }
    }

    /** @param rate operations a second, or 0 for the maximum */
    record Row(SuiteCase what, double rate, List<Sample> ours, List<Sample> theirs) {
        Row(SuiteCase what, double rate) {
            this(what, rate, new ArrayList<>(), new ArrayList<>());
        }

        String name() {
            return rate == 0
                    ? what.name()
                    : what.subject().text() + ", " + what.operation() + ", " + decimal(rate) + " a second";
        }

        String ratio(ToDoubleFunction<Sample> figure) {
            return orDash(Ratio.ofAnsweredTurns(ours, theirs, figure));
        }

        double margin(ToDoubleFunction<Sample> figure) {
            return Ratio.margin(ours, theirs, figure);
        }
    }

    /** The same cases without turns. */
    VersusResult emptyCopy() {
        return new VersusResult(
                rows.stream().map(row -> new Row(row.what, row.rate)).toList());
    }

    void add(VersusResult start) {
        start.allocations.forEach((what, counted) -> allocations.merge(what, counted, VersusAllocation::plus));
        for (int i = 0; i < rows.size(); i++) {
            rows.get(i).ours.addAll(start.rows.get(i).ours);
            rows.get(i).theirs.addAll(start.rows.get(i).theirs);
        }
    }

    boolean atRate() {
        return rows.get(0).rate > 0;
    }

    private int rounds() {
        return rows.get(0).ours.size();
    }

    double widestMargin() {
        return rows.stream()
                .mapToDouble(row -> atRate()
                        ? Math.max(row.margin(Sample::cpuMicros), row.margin(Sample::p50Micros))
                        : row.margin(Sample::throughput))
                .max()
                .orElseThrow();
    }

    private Optional<Ratio> overall(ToDoubleFunction<Sample> figure) {
        return Ratio.ofAny(IntStream.range(0, rounds())
                .mapToObj(
                        round -> Ratio.ofAnsweredTurns(inRound(Row::ours, round), inRound(Row::theirs, round), figure))
                .flatMap(Optional::stream)
                .map(Ratio::mean)
                .toList());
    }

    private List<Sample> inRound(Function<Row, List<Sample>> build, int round) {
        return rows.stream().map(row -> build.apply(row).get(round)).toList();
    }

    double mean(Function<Row, List<Sample>> build, ToDoubleFunction<Sample> figure) {
        return rows.stream()
                .flatMap(row -> build.apply(row).stream())
                .mapToDouble(figure)
                .average()
                .orElseThrow();
    }

    private long failed() {
        return Failures.total(failures(Row::ours)) + Failures.total(failures(Row::theirs));
    }

    /** By case and reason. */
    private SortedMap<String, Long> failures(Function<Row, List<Sample>> build) {
        SortedMap<String, Long> counts = new TreeMap<>();
        for (Row row : rows) {
            Failures.sum(build.apply(row).stream().map(turn -> Failures.ofTurn(turn.failures, turn.throughput)))
                    .forEach((reason, count) -> counts.merge(row.name() + " " + reason, count, Long::sum));
        }
        return counts;
    }

    String text() {
        return format("This build, to the other one; geometric means of %d rounds.\n\n", rounds())
                + (atRate() ? tableAtRate() : tableAtMaximum())
                + tableOfAllocations()
                + format(
                        "\nFailed operations: %d; this build %s, the other %s\n",
                        failed(), orNone(failures(Row::ours)), orNone(failures(Row::theirs)))
                + format(
                        "Compilers' part of the nodes' CPU: this build %.1f %%, the other %.1f %%. If it is high, raise --warm-up.\n",
                        100 * mean(Row::ours, Sample::compilers), 100 * mean(Row::theirs, Sample::compilers))
                + format(
                        "Used by idle nodes in the other build's turns, and in no figure: this build %.2f cores, the other %.2f.\n",
                        mean(Row::theirs, Sample::idleCores), mean(Row::ours, Sample::idleCores));
    }

    private static Object orNone(Map<String, Long> failures) {
        return failures.isEmpty() ? "none" : failures;
    }

    private static String orDash(Optional<Ratio> ratio) {
        return ratio.map(Ratio::text).orElse("-");
    }

    private String tableAtMaximum() {
        boolean depthsDiffer =
                rows.stream().map(row -> row.what.inFlight()).distinct().count() > 1;
        StringBuilder text =
                new StringBuilder("|Case|Operations/s|Ratio|Nodes' CPU per operation|\n|---|---|---|---|\n");
        rows.forEach(row -> text.append(format(
                "|%s, %s%s|%,.0f|%s|%s|\n",
                row.what.subject().text(),
                row.what.operation(),
                depthsDiffer ? ", " + row.what.inFlight() + " in flight" : "",
                Spread.median(row.ours, Sample::throughput),
                row.ratio(Sample::throughput),
                row.ratio(Sample::cpuMicros))));
        return text
                + format("|all| |%s|%s|\n", orDash(overall(Sample::throughput)), orDash(overall(Sample::cpuMicros)));
    }

    private String tableOfAllocations() {
        if (allocations.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder(
                "\n|Bytes that all nodes allocate for an operation|This build|The other|Ratio|\n|---|---|---|---|\n");
        allocations.forEach((what, counted) -> text.append(format("|%s|%s|\n", what.name(), counted.text())));
        if (!allocations.values().stream().allMatch(VersusAllocation::isKnown)) {
            text.append(
                    "\nA dash means that no operation succeeded, or that jcmd could not read the nodes; it comes with a JDK.\n");
        }
        return text.toString();
    }

    private String tableAtRate() {
        record Figure(String name, ToDoubleFunction<Sample> value) {}
        record Line(Row row, Figure figure) {}
        List<Figure> figures = List.of(
                new Figure("Nodes' CPU, us/op", Sample::cpuMicros),
                new Figure("Median, us", Sample::p50Micros),
                new Figure("p99, us", Sample::p99Micros),
                new Figure("Answers a second", Sample::throughput));
        return new Text.Markdown<Line>()
                .column("Case", "%s", line -> line.row.name())
                .column("Figure", "%s", line -> line.figure.name)
                .column("This build", "%,.0f", line -> Spread.median(line.row.ours, line.figure.value))
                .column("The other", "%,.0f", line -> Spread.median(line.row.theirs, line.figure.value))
                .column("Ratio", "%s", line -> line.row.ratio(line.figure.value))
                .of(rows.stream()
                        .flatMap(row -> figures.stream().map(figure -> new Line(row, figure)))
                        .toList());
    }

    /** The ratio is that of the throughput, or at a fixed rate that of the nodes' processor time. */
    void addTo(JsonObject json) {
        overall(atRate() ? Sample::cpuMicros : Sample::throughput).ifPresent(ratio -> {
            json.addProperty(atRate() ? "cpuRatio" : "ratio", ratio.mean());
            json.addProperty(atRate() ? "cpuError" : "error", ratio.error());
        });
        json.addProperty("failed", failed());
        json.add("cases", Json.array(rows, row -> {
            JsonObject ofCase = new JsonObject();
            ofCase.addProperty("name", row.name());
            ofCase.add("ours", Json.array(row.ours, Sample::json));
            ofCase.add("theirs", Json.array(row.theirs, Sample::json));
            allocations.getOrDefault(row.what, VersusAllocation.NONE).addTo(ofCase);
            return ofCase;
        }));
    }
}
