package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.decimal;
import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.ColdStart.Stretch;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The cold starts of several builds or stores, and their report. */
public final class ColdStartResult {
    /** Those of one build or store. */
    record Starts(String name, List<ColdStart> each) {
        double median(ToDoubleFunction<ColdStart> figure) {
            return Spread.median(each, figure);
        }

        boolean becameWarm() {
            return each.stream().allMatch(ColdStart::becameWarm);
        }
    }

    /** The same seconds of each start. */
    private record Line(String time, List<Stretch> starts) {
        double median(ToDoubleFunction<Stretch> figure) {
            return Spread.median(starts, figure);
        }
    }

    /** Their part of the nodes' processor time above which the warm median is in doubt. */
    private static final double BUSY_COMPILERS = 0.15;

    private final double rate;
    private final List<Starts> sides;
    private final Starts first;

    ColdStartResult(double rate, List<Starts> sides) {
        this.rate = rate;
        this.sides = sides;
        this.first = sides.get(0);
    }

    public String text() {
        return format(
                        "Three fresh nodes at %s operations a second, half reads. Starts of each: %d; figures are their medians.\n\n",
                        decimal(rate), first.each.size())
                + sides.stream().map(ColdStartResult::course).collect(Collectors.joining())
                + new Text.Markdown<Starts>()
                        .column("", "%s", Starts::name)
                        .column("First answer after, s", "%.1f", side -> side.median(ColdStart::startSeconds))
                        .column("Then warm after, s", "%s", ColdStartResult::untilWarm)
                        .column(first.name + " to it", "%s", this::untilWarmRatio)
                        .column("Nodes' CPU, s", "%.1f", side -> side.median(ColdStart::cpuSeconds))
                        .column(first.name + " to it", "%s", side -> ratio(side, start -> 1e3 * start.cpuSeconds()))
                        .column(
                                "Failed",
                                "%d",
                                side -> side.each.stream()
                                        .mapToLong(ColdStart::failed)
                                        .sum())
                        .of(sides)
                + sides.stream().map(ColdStartResult::failures).collect(Collectors.joining())
                + sides.stream().map(ColdStartResult::warning).collect(Collectors.joining());
    }

    private static String failures(Starts side) {
        Map<String, Long> failures = Failures.sum(
                side.each.stream().flatMap(start -> start.intervals().stream()).map(Stretch::failures));
        return failures.isEmpty() ? "" : "Failures of " + side.name + ": " + failures + "\n";
    }

    private static String warning(Starts side) {
        boolean compiling = side.each.stream()
                .map(ColdStart::warm)
                .anyMatch(warm -> warm.compilerMicros() > BUSY_COMPILERS * warm.cpuMicros());
        return compiling
                ? "warning: " + side.name
                        + " was still compiling in its warm seconds, so its time may be too short. Raise --cold-start.\n"
                : "";
    }

    private static String course(Starts side) {
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < side.each.get(0).intervals().size(); i++) {
            int interval = i;
            List<Stretch> starts = side.each.stream()
                    .map(start -> start.intervals().get(interval))
                    .toList();
            int from = interval * ColdStart.INTERVAL_SECONDS;
            lines.add(new Line(from + " to " + (from + starts.get(0).seconds()) + " s", starts));
        }
        lines.add(new Line("warm", side.each.stream().map(ColdStart::warm).toList()));
        return new Text.Markdown<Line>()
                        .column(side.name, "%s", Line::time)
                        .column(
                                "Answers a second",
                                "%,.0f",
                                line -> line.median(it -> 1.0 * it.operations() / it.seconds()))
                        .column(
                                "Median, ms",
                                "%.2f",
                                line -> line.median(it -> it.response().p50Micros() / 1e3))
                        .column(
                                "p99, ms",
                                "%.1f",
                                line -> line.median(it -> it.response().p99Micros() / 1e3))
                        .column(
                                "Nodes' CPU, us/op",
                                "%,.0f",
                                line -> line.median(it -> 1.0 * it.cpuMicros() / Math.max(1, it.operations())))
                        .column(
                                "Compilers' part",
                                "%.0f %%",
                                line -> line.median(it -> 100.0 * it.compilerMicros() / Math.max(1, it.cpuMicros())))
                        .of(lines)
                + "\n";
    }

    private static String untilWarm(Starts side) {
        return side.each.stream()
                .map(start -> (start.becameWarm() ? "" : "over ") + start.secondsUntilWarm())
                .collect(Collectors.joining(", "));
    }

    private String untilWarmRatio(Starts side) {
        String ratio = ratio(side, ColdStart::secondsUntilWarm);
        if (ratio.isEmpty() || (first.becameWarm() && side.becameWarm())) {
            return ratio;
        }
        return first.becameWarm() ? "below " + ratio : side.becameWarm() ? "above " + ratio : "unknown";
    }

    private String ratio(Starts side, ToDoubleFunction<ColdStart> figure) {
        if (side.equals(first)) {
            return "";
        }
        Ratio ratio = Ratio.byTurns(first.each, side.each, figure);
        return first.each.size() == 1 ? format("%.2f", ratio.mean()) : ratio.text();
    }

    public void addTo(JsonObject json) {
        json.addProperty("rate", rate);
        json.add("coldStarts", Json.array(sides, side -> {
            JsonObject ofSide = new JsonObject();
            ofSide.addProperty("name", side.name);
            ofSide.add("starts", Json.array(side.each, ColdStart::json));
            return ofSide;
        }));
    }
}
