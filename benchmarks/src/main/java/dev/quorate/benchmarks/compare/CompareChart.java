package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.compare.StoreFigures.Sample;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.LogAxis;
import dev.quorate.benchmarks.report.Svg;
import dev.quorate.benchmarks.report.Svg.Anchor;
import dev.quorate.benchmarks.report.Svg.Point;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The chart of a comparison: a column for each peer, with bars to the right where Quorate is better, and to the left on the same scale where it is worse. */
final class CompareChart {
    static final String AHEAD = "#2f81f7";
    static final String BEHIND = "#e16f24";
    static final String UNDECIDED = "#9aa4af";

    private static final int WIDTH = 980;
    private static final int MARGIN = 20;
    private static final int COLUMNS_LEFT = 310;
    private static final int HEADS_TOP = 112;
    private static final int ROWS_TOP = 168;
    private static final int ROW_HEIGHT = 22;
    private static final int BAR_HEIGHT = 14;
    private static final int FONT = 13;
    private static final int SMALL_FONT = 12;

    /** How many times better Quorate is, and the ends of the line through the bar. */
    private record Bar(double factor, double low, double high) {
        static Bar of(Ratio ratio) {
            return new Bar(
                    ratio.mean(), ratio.mean() / Math.exp(ratio.error()), ratio.mean() * Math.exp(ratio.error()));
        }

        String colour() {
            return low > 1 ? AHEAD : high < 1 ? BEHIND : UNDECIDED;
        }

        /** The factor of the better side. */
        double lead() {
            return Math.max(factor, 1 / factor);
        }
    }

    /** A heading has no bars. */
    private record ChartRow(String label, String ownFigure, List<Optional<Bar>> bars) {}

    private final CompareResult result;
    private final List<ChartRow> rows = new ArrayList<>();
    private final double columnWidth;

    private CompareChart(CompareResult result) {
        this.result = result;
        this.columnWidth =
                (double) (WIDTH - MARGIN - COLUMNS_LEFT) / result.peers().size();
    }

    static String svg(CompareResult result) {
        CompareChart chart = new CompareChart(result);
        chart.addRows();
        return chart.draw();
    }

    private void addRows() {
        StoreFigures quorate = result.quorate();
        rows.add(new ChartRow("Operations a second, by YCSB mix. Lines show two standard errors.", "", List.of()));
        for (String workload : result.workloads()) {
            StoreFigures own = quorate.in(workload);
            addRow(
                    workload,
                    format("%,.0f", own.median(Sample::throughput)),
                    peer -> own.to(peer.in(workload), Sample::throughput).map(Bar::of));
        }
        rows.add(new ChartRow(
                "Costs, over all workloads. Lines reach from the worst workload to the best.", "", List.of()));
        addCost("p99 latency", "%.1f ms", turn -> turn.p99Micros() / 1e3);
        addCost("Nodes' processor time", "%.0f µs/op", Sample::nodesCpu);
        addCost("Nodes' memory", "%.2f GB", turn -> turn.residentBytes() / 1e9);
    }

    private void addCost(String label, String number, ToDoubleFunction<Sample> cost) {
        addRow(label, format(number, result.quorate().median(cost)), peer -> costBar(peer, cost));
    }

    private Optional<Bar> costBar(StoreFigures peer, ToDoubleFunction<Sample> cost) {
        DoubleSummaryStatistics range = new DoubleSummaryStatistics();
        for (String workload : result.workloads()) {
            peer.in(workload).to(result.quorate().in(workload), cost).ifPresent(ratio -> range.accept(ratio.mean()));
        }
        return peer.to(result.quorate(), cost).map(all -> new Bar(all.mean(), range.getMin(), range.getMax()));
    }

    private void addRow(String label, String ownFigure, Function<StoreFigures, Optional<Bar>> bar) {
        rows.add(new ChartRow(label, ownFigure, result.peers().stream().map(bar).toList()));
    }

    private String draw() {
        int height = ROWS_TOP + rows.size() * ROW_HEIGHT + MARGIN;
        String title = "How many times better or worse Quorate is with its default quorums";
        Svg svg = new Svg(WIDTH, height, title);
        svg.rectangle(new Point(0.5, 0.5), WIDTH - 1, height - 1, Svg.background(), Svg.border());
        svg.text(new Point(MARGIN, 32), Anchor.start, 18, Svg.ink(), title);
        svg.text(new Point(MARGIN, 54), Anchor.start, FONT, Svg.faintInk(), result.conditions());
        drawLegend(svg, 0, BEHIND, "Left: Quorate is worse");
        drawLegend(svg, 1, AHEAD, "Right: Quorate is better");
        drawLegend(svg, 2, UNDECIDED, "The line reaches both sides");
        svg.text(new Point(WIDTH - MARGIN, 78), Anchor.end, FONT, Svg.faintInk(), "Logarithmic scale");
        drawHead(svg, result.quorate(), COLUMNS_LEFT - 8, Anchor.end);
        for (int peer = 0; peer < result.peers().size(); peer++) {
            drawHead(svg, result.peers().get(peer), centre(peer), Anchor.middle);
        }
        double reach = 1.3
                * rows.stream()
                        .flatMap(row -> row.bars.stream())
                        .flatMap(Optional::stream)
                        .mapToDouble(Bar::lead)
                        .reduce(2, Math::max);
        for (int row = 0; row < rows.size(); row++) {
            drawRow(svg, rows.get(row), ROWS_TOP + (row + 0.5) * ROW_HEIGHT, reach);
        }
        return svg.toString();
    }

    private double centre(int peer) {
        return COLUMNS_LEFT + (peer + 0.5) * columnWidth;
    }

    private static void drawLegend(Svg svg, int position, String colour, String text) {
        double x = MARGIN + position * 240;
        svg.rectangle(new Point(x, 67), SMALL_FONT, SMALL_FONT, colour, "none");
        svg.text(new Point(x + 18, 78), Anchor.start, FONT, Svg.ink(), text);
    }

    private static void drawHead(Svg svg, StoreFigures store, double x, Anchor anchor) {
        svg.text(new Point(x, HEADS_TOP), anchor, 14, Svg.ink(), store.name());
        List<String> notes = List.of(store.setting(), store.durability(), format("%,d failed", store.failed()));
        for (int line = 0; line < notes.size(); line++) {
            svg.text(new Point(x, HEADS_TOP + 17 + 15 * line), anchor, SMALL_FONT, Svg.faintInk(), notes.get(line));
        }
    }

    private void drawRow(Svg svg, ChartRow row, double y, double reach) {
        double top = y - ROW_HEIGHT / 2.0;
        if (row.bars.isEmpty()) {
            svg.rectangle(new Point(MARGIN - 6, top + 1), WIDTH - 2 * MARGIN + 12, ROW_HEIGHT - 2, Svg.grid(), "none");
        } else {
            label(svg, COLUMNS_LEFT - 8, y, Anchor.end, row.ownFigure);
        }
        label(svg, MARGIN, y, Anchor.start, row.label);
        for (int peer = 0; peer < row.bars.size(); peer++) {
            double x = centre(peer);
            LogAxis axis = new LogAxis(1 / reach, reach, x - columnWidth / 2 + 3, x + columnWidth / 2 - 3);
            svg.line(List.of(new Point(x, top), new Point(x, top + ROW_HEIGHT)), Svg.border(), 1);
            row.bars
                    .get(peer)
                    .ifPresentOrElse(
                            bar -> drawBar(svg, bar, axis, y), () -> label(svg, x + 5, y, Anchor.start, "unknown"));
        }
    }

    private static void drawBar(Svg svg, Bar bar, LogAxis axis, double y) {
        double even = axis.at(1);
        double end = axis.at(bar.factor);
        double low = Math.max(axis.from(), axis.at(bar.low));
        double high = Math.min(axis.to(), axis.at(bar.high));
        svg.rectangle(
                new Point(Math.min(even, end), y - BAR_HEIGHT / 2.0),
                Math.abs(end - even),
                BAR_HEIGHT,
                bar.colour(),
                "none");
        svg.line(List.of(new Point(low, y), new Point(high, y)), Svg.ink(), 1);
        // The side opposite the bar has room for the number.
        String number = format(bar.lead() < 9.95 ? "%.1f×" : "%.0f×", bar.lead());
        if (bar.factor >= 1) {
            label(svg, Math.min(even, low) - 5, y, Anchor.end, number);
        } else {
            label(svg, Math.max(even, high) + 5, y, Anchor.start, number);
        }
    }

    private static void label(Svg svg, double x, double middle, Anchor anchor, String text) {
        svg.text(new Point(x, middle + FONT / 3.0), anchor, FONT, Svg.ink(), text);
    }
}
