package dev.quorate.benchmarks.wave;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.report.LogAxis;
import dev.quorate.benchmarks.report.Svg;
import dev.quorate.benchmarks.report.Svg.Anchor;
import dev.quorate.benchmarks.report.Svg.Point;
import dev.quorate.benchmarks.report.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** A wave as panels above each other, with one axis of time: load, nodes, the busiest node, and latency. */
final class WavePicture {
    /** Drawn as steps; a value that is not a number leaves a gap. Later curves cover earlier ones. */
    private record Curve(
            String name, String colour, double thickness, List<WaveSample> of, ToDoubleFunction<WaveSample> value) {
        DoubleStream values() {
            return of.stream().mapToDouble(value).filter(Double::isFinite);
        }
    }

    private record Panel(String label, boolean logarithmic, List<Curve> curves) {}

    private static final int WIDTH = 900;
    private static final int LEFT = 76;
    private static final int RIGHT = WIDTH - 24;
    private static final int TOP = 92;
    private static final int PANEL_HEIGHT = 140;
    private static final int GAP = 36;
    private static final int BOTTOM = 52;
    private static final String BLUE = "#0969da";
    private static final String PALE_BLUE = "#b6d7f7";
    private static final String ORANGE = "#d4690a";
    private static final String PALE_ORANGE = "#f6d2ae";
    private static final String RED = "#cf222e";

    private final WaveResult result;
    private final double seconds;

    WavePicture(WaveResult result) {
        this.result = result;
        this.seconds = Math.max(result.wave().seconds(), result.seconds());
    }

    private List<Panel> panels() {
        List<WaveSample> all = result.samples();
        Wave wave = result.wave();
        List<Panel> panels = List.of(
                new Panel(
                        "operations/s",
                        false,
                        List.of(
                                new Curve("offered", PALE_BLUE, 6, all, at -> wave.rateAt((at.from() + at.to()) / 2)),
                                new Curve("answered", BLUE, 1.5, all, WaveSample::throughput))),
                new Panel(
                        "nodes",
                        false,
                        List.of(
                                new Curve(
                                        "needed",
                                        PALE_ORANGE,
                                        9,
                                        all,
                                        at -> known(at.size().needed())),
                                new Curve(
                                        "wanted",
                                        ORANGE,
                                        4,
                                        all,
                                        at -> known(at.size().wanted())),
                                new Curve(
                                        "owning slots",
                                        BLUE,
                                        2,
                                        all,
                                        at -> at.size().owning()))),
                new Panel(
                        "units of work/s",
                        false,
                        List.of(
                                new Curve(
                                        "capacity",
                                        RED,
                                        1,
                                        all,
                                        at -> known((double) at.size().capacity())),
                                new Curve(
                                        "busiest node",
                                        BLUE,
                                        2,
                                        all,
                                        at -> known(at.size().busiest())))),
                new Panel(
                        "latency, ms",
                        true,
                        List.of(
                                new Curve("p99", PALE_ORANGE, 1, all, WavePicture::p99Millis),
                                new Curve("p99 of a minute", ORANGE, 2, result.minutes(), WavePicture::p99Millis),
                                new Curve(
                                        "p50",
                                        BLUE,
                                        1.5,
                                        all,
                                        at -> known(at.response().p50Micros() / 1e3)))));
        return panels.stream().filter(panel -> !values(panel).isEmpty()).toList();
    }

    private static double p99Millis(WaveSample sample) {
        return known(sample.response().p99Micros() / 1e3);
    }

    private static double known(double value) {
        return value > 0 ? value : Double.NaN;
    }

    private static List<Double> values(Panel panel) {
        return panel.curves().stream().flatMapToDouble(Curve::values).boxed().toList();
    }

    String svg() {
        List<Panel> panels = panels();
        int bottom = TOP + panels.size() * (PANEL_HEIGHT + GAP) - GAP;
        Wave wave = result.wave();
        String title = format(
                "From %,.0f to %,.0f operations/s and back in %s", wave.base(), wave.peak(), Text.span(wave.seconds()));
        String subtitle = format(
                "Strict gets and puts: %,d, failed: %,d. Changes of the cluster: %d. Cost: %.2f of a cluster for the peak.",
                result.operations() + result.failed(),
                result.failed(),
                result.changes(),
                result.nodeMinutes() / result.peakNodeMinutes());
        Svg svg = new Svg(WIDTH, bottom + BOTTOM, title + ". " + subtitle);
        svg.rectangle(new Point(0, 0), WIDTH, bottom + BOTTOM, Svg.background(), Svg.background());
        svg.text(new Point(20, 30), Anchor.start, 18, Svg.ink(), title);
        svg.text(new Point(20, 51), Anchor.start, 12, Svg.faintInk(), subtitle);
        int unit = seconds <= 180 ? 1 : seconds <= 6 * 3600 ? 60 : 3600;
        List<Double> times = ticks(seconds / unit, 12).stream()
                .map(tick -> tick * unit)
                .filter(time -> time <= seconds)
                .toList();
        for (int i = 0; i < panels.size(); i++) {
            draw(svg, panels.get(i), TOP + i * (PANEL_HEIGHT + GAP), times);
        }
        for (double time : times) {
            svg.text(new Point(x(time), bottom + 17), Anchor.middle, 11, Svg.faintInk(), Text.decimal(time / unit));
        }
        String units = unit == 1 ? "seconds" : unit == 60 ? "minutes" : "hours";
        svg.text(new Point((LEFT + RIGHT) / 2.0, bottom + 38), Anchor.middle, 13, Svg.ink(), units);
        return svg.toString();
    }

    private double x(double second) {
        return LEFT + (RIGHT - LEFT) * second / seconds;
    }

    /** Whole multiples of 1, 2 or 5 times a power of ten, from 0 to the first one above {@code highest}. */
    static List<Double> ticks(double highest, int most) {
        double step = 1;
        for (int i = 0; highest / step > most; i++) {
            step *= i % 3 == 1 ? 2.5 : 2;
        }
        List<Double> ticks = new ArrayList<>();
        for (int i = 0; (i - 1) * step <= highest; i++) {
            ticks.add(i * step);
        }
        return ticks;
    }

    private void draw(Svg svg, Panel panel, int top, List<Double> times) {
        int bottom = top + PANEL_HEIGHT;
        List<Double> values = values(panel);
        List<Double> ticks;
        DoubleUnaryOperator y;
        if (panel.logarithmic()) {
            LogAxis axis = LogAxis.around(values, bottom, top);
            ticks = axis.ticks();
            y = axis::at;
        } else {
            ticks = ticks(values.stream().reduce(0.0, Math::max), 7);
            double highest = ticks.get(ticks.size() - 1);
            y = value -> bottom - PANEL_HEIGHT * value / highest;
        }
        svg.upright(new Point(20, top + PANEL_HEIGHT / 2.0), 13, Svg.ink(), panel.label());
        for (double tick : ticks) {
            double at = y.applyAsDouble(tick);
            svg.line(List.of(new Point(LEFT, at), new Point(RIGHT, at)), Svg.grid(), 1);
            svg.text(new Point(LEFT - 8, at + 4), Anchor.end, 11, Svg.faintInk(), LogAxis.text(tick));
        }
        times.forEach(time -> svg.line(List.of(new Point(x(time), top), new Point(x(time), bottom)), Svg.grid(), 1));
        svg.rectangle(new Point(LEFT, top), RIGHT - LEFT, PANEL_HEIGHT, "none", Svg.border());
        double legend = LEFT;
        for (Curve curve : panel.curves()) {
            if (curve.values().findAny().isPresent()) {
                draw(svg, curve, y);
                List<Point> mark = List.of(new Point(legend, top - 11), new Point(legend + 22, top - 11));
                svg.line(mark, curve.colour(), Math.max(2, curve.thickness()));
                svg.text(new Point(legend + 28, top - 7), Anchor.start, 12, Svg.ink(), curve.name());
                legend += 50 + 7 * curve.name().length();
            }
        }
    }

    private void draw(Svg svg, Curve curve, DoubleUnaryOperator y) {
        List<Point> points = new ArrayList<>();
        for (WaveSample sample : curve.of()) {
            double value = curve.value().applyAsDouble(sample);
            if (Double.isFinite(value)) {
                Point end = new Point(x(sample.to()), y.applyAsDouble(value));
                if (!points.isEmpty() && points.get(points.size() - 1).y() == end.y()) {
                    points.set(points.size() - 1, end);
                } else {
                    points.add(new Point(x(sample.from()), end.y()));
                    points.add(end);
                }
            } else if (!points.isEmpty()) {
                svg.line(points, curve.colour(), curve.thickness());
                points.clear();
            }
        }
        if (!points.isEmpty()) {
            svg.line(points, curve.colour(), curve.thickness());
        }
    }
}
