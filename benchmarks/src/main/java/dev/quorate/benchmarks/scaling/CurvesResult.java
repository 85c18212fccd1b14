package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.DiskUse;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.report.LogAxis;
import dev.quorate.benchmarks.report.PanelPicture;
import dev.quorate.benchmarks.report.PanelPicture.Panel;
import dev.quorate.benchmarks.report.PanelPicture.Series;
import dev.quorate.benchmarks.report.PanelPicture.Value;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.benchmarks.scaling.Curve.CurvePoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Collects the measurements of {@code bench curves}. The table, the picture and the file all come from it, so that they agree. */
final class CurvesResult {
    private static final String READS_COLOUR = "#0969da";
    private static final String WRITES_COLOUR = "#bc4c00";

    private record Figures(Measurement reads, Measurement writes) {}

    /** A measured point on one of its curves. */
    private record CurveRow(Curve curve, CurvePoint point, Measurement reads, Measurement writes) {
        private String cpu() {
            return format("%.1f / %.1f", reads.serverCpuMicros(), writes.serverCpuMicros());
        }
    }

    private final Map<Curve, List<CurvePoint>> curves;
    private final Map<CurvePoint, Figures> measured = new LinkedHashMap<>();
    /** By {@link CurvePoint#cluster}. */
    private final Map<CurvePoint, DiskUse> disks = new LinkedHashMap<>();

    CurvesResult(Map<Curve, List<CurvePoint>> curves) {
        this.curves = curves;
    }

    boolean isEmpty() {
        return measured.isEmpty();
    }

    void add(CurvePoint point, Measurement reads, Measurement writes) {
        measured.put(point, new Figures(reads, writes));
    }

    void add(CurvePoint cluster, DiskUse disk) {
        disks.put(cluster, disk);
    }

    private String disk(CurvePoint point, ToDoubleFunction<DiskUse> ratio) {
        DiskUse disk = disks.get(point.cluster());
        return disk == null ? "" : format("%.2f", ratio.applyAsDouble(disk));
    }

    private List<CurveRow> rows() {
        List<CurveRow> rows = new ArrayList<>();
        curves.forEach((curve, points) -> points.forEach(point -> {
            Figures figures = measured.get(point);
            if (figures != null) {
                rows.add(new CurveRow(curve, point, figures.reads, figures.writes));
            }
        }));
        return rows;
    }

    String markdown() {
        String table = new Markdown<CurveRow>()
                .column("", "%s", row -> row.curve.text() + ": " + LogAxis.text(row.curve.of(row.point)))
                .column("GET/s", "%,.0f", row -> row.reads.throughput())
                .column("GET p50 us", "%.0f", row -> row.reads.p50Micros())
                .column("GET p99 us", "%.0f", row -> row.reads.p99Micros())
                .column("PUT/s", "%,.0f", row -> row.writes.throughput())
                .column("PUT p50 us", "%.0f", row -> row.writes.p50Micros())
                .column("PUT p99 us", "%.0f", row -> row.writes.p99Micros())
                .column("server CPU us, GET / PUT", "%s", CurveRow::cpu)
                .column("LMDB / stored", "%s", row -> disk(row.point, DiskUse::lmdbRatio))
                .column("with log", "%s", row -> disk(row.point, DiskUse::ratio))
                .column("failures", "%d", row -> row.reads.failed() + row.writes.failed())
                .of(rows());
        return "Unless varied: " + CurvePoint.BASE.text() + ". One measurement each.\n\n" + table;
    }

    String svg() {
        return new PanelPicture(
                        new PanelPicture.Words(
                                "How cost grows",
                                "Unless varied: " + CurvePoint.BASE.text()
                                        + "; client and nodes on one machine, every write synced. All axes are logarithmic.",
                                "operations per second",
                                "p99, milliseconds"),
                        curves.entrySet().stream()
                                .map(entry -> panel(entry.getKey(), entry.getValue()))
                                .toList())
                .svg();
    }

    private Panel panel(Curve curve, List<CurvePoint> points) {
        return new Panel(
                curve.text(),
                points.stream().map(point -> (double) curve.of(point)).toList(),
                List.of(
                        series("GET", READS_COLOUR, curve, CurveRow::reads),
                        series("PUT", WRITES_COLOUR, curve, CurveRow::writes)));
    }

    private Series series(String name, String colour, Curve curve, Function<CurveRow, Measurement> kind) {
        List<Value> throughput = new ArrayList<>();
        List<Value> p99Millis = new ArrayList<>();
        for (CurveRow row : rows()) {
            if (row.curve == curve) {
                throughput.add(new Value(curve.of(row.point), kind.apply(row).throughput()));
                p99Millis.add(new Value(curve.of(row.point), kind.apply(row).p99Micros() / 1e3));
            }
        }
        return new Series(name, colour, throughput, p99Millis);
    }

    JsonObject json() {
        JsonObject json = OwnNodesCommand.document();
        json.add("base", CurvePoint.BASE.json());
        JsonArray points = new JsonArray();
        measured.forEach((point, figures) -> {
            JsonObject entry = point.json();
            JsonArray on = new JsonArray();
            curves.forEach((curve, all) -> {
                if (all.contains(point)) {
                    on.add(curve.name());
                }
            });
            entry.add("curves", on);
            entry.add("get", figures.reads().json());
            entry.add("put", figures.writes().json());
            DiskUse disk = disks.get(point.cluster());
            if (disk != null) {
                entry.add("disk", disk.json());
            }
            points.add(entry);
        });
        json.add("points", points);
        return json;
    }
}
