package dev.quorate.benchmarks.scaling;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.LogAxis;
import java.util.List;

/** The setting that one curve of {@code bench curves} varies, while all others stay at the base point. */
enum Curve {
    keys("keys"),
    inflight("operations in flight"),
    sizes("bytes per value"),
    nodes("nodes");

    private final String text;

    Curve(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    CurvePoint at(long value) {
        CurvePoint base = CurvePoint.BASE;
        return switch (this) {
            case keys -> new CurvePoint(value, base.inFlight(), base.valueSize(), base.nodes());
            case inflight -> new CurvePoint(base.keys(), Math.toIntExact(value), base.valueSize(), base.nodes());
            case sizes -> new CurvePoint(base.keys(), base.inFlight(), Math.toIntExact(value), base.nodes());
            case nodes -> new CurvePoint(base.keys(), base.inFlight(), base.valueSize(), Math.toIntExact(value));
        };
    }

    long of(CurvePoint point) {
        return switch (this) {
            case keys -> point.keys();
            case inflight -> point.inFlight();
            case sizes -> point.valueSize();
            case nodes -> point.nodes();
        };
    }

    /** The curve's points, from the least value to the greatest. */
    List<CurvePoint> points(List<? extends Number> values) {
        return values.stream()
                .map(Number::longValue)
                .distinct()
                .sorted()
                .map(this::at)
                .toList();
    }

    /** The settings of one measurement. */
    record CurvePoint(long keys, int inFlight, int valueSize, int nodes) {
        /** The point that all curves share. */
        static final CurvePoint BASE = new CurvePoint(100_000, 64, 100, 1);

        Load load(Target target, Mix mix) {
            return Loads.uniform(target, inFlight, mix, keys);
        }

        /** The cluster that this point needs: points that differ only in users share one. */
        CurvePoint cluster() {
            return new CurvePoint(keys, BASE.inFlight, valueSize, nodes);
        }

        String text() {
            return LogAxis.text(keys) + " keys of " + valueSize + " B on " + nodes
                    + (nodes == 1 ? " node, " : " nodes, ") + inFlight + " in flight";
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("keys", keys);
            json.addProperty("inFlight", inFlight);
            json.addProperty("valueSize", valueSize);
            json.addProperty("nodes", nodes);
            return json;
        }
    }
}
