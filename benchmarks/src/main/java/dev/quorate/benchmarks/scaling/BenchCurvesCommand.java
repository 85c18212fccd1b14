package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.DiskUse;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.benchmarks.scaling.Curve.CurvePoint;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Varies one of keys, users, value size and nodes at a time, starting from one base point. */
@Command(
        name = "curves",
        description =
                "Measure how throughput and latency depend on keys, load, value size and nodes, and draw" + " curves.",
        footer = {
            "",
            "Starts a new cluster for each number of keys, value size and number of nodes, and measures"
                    + " GETs and then PUTs with the Java SDK. Each curve varies one thing; all else stays at 100000"
                    + " keys of 100 bytes, 64 operations in flight and one node. A cluster has as many replicas as"
                    + " nodes, at most three, and the default quorums.",
            "",
            "Examples:",
            "  kvctl bench curves --save curves.json --svg curves.svg",
            "  kvctl bench curves --only inflight,nodes --duration 10s",
            "  kvctl bench curves --quick"
        })
public final class BenchCurvesCommand extends OwnNodesCommand {

    private static final int MOST_NODES = 16;

    @Option(
            names = "--only",
            paramLabel = "CURVE",
            split = ",",
            description = "Measure only these curves: ${COMPLETION-CANDIDATES}. Default: all four.")
    private List<Curve> only = List.of(Curve.values());

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "10000,100000,1000000,10000000",
            description = "Numbers of keys to measure. Default: ${DEFAULT-VALUE}.")
    private List<Long> keys;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,4,16,64,256",
            description = "Numbers of operations in flight to measure. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight;

    @Option(
            names = "--values",
            paramLabel = "BYTES",
            split = ",",
            defaultValue = "16,100,1000,10000",
            description = "Value sizes to measure, in bytes. Default: ${DEFAULT-VALUE}.")
    private List<Integer> sizes;

    @Option(
            names = "--nodes",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,2,3,5",
            description = "Numbers of nodes to measure. Default: ${DEFAULT-VALUE}.")
    private List<Integer> nodes;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Duration of each measurement; every point has two. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Warm-up of each cluster; the first one gets twice this time. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--quick",
            description = "Rough figures in a short time: 1s each, 3s of warm-up, two or three values each.")
    private boolean quick;

    @Option(names = "--svg", paramLabel = "FILE", description = "Write a picture of the curves to this file.")
    private @Nullable Path svg;

    @Override
    protected ExitCode run() throws Exception {
        if (quick) {
            duration = Duration.ofSeconds(1);
            warmUp = Duration.ofSeconds(3);
            keys = List.of(10_000L, 100_000L);
            inFlight = List.of(1, 16, 256);
            sizes = List.of(16, 10_000);
            nodes = List.of(1, 3);
        }
        keys.forEach(number -> LoadOptions.checkKeys("--keys", number));
        inFlight.forEach(LoadOptions::checkInFlight);
        sizes.forEach(size -> LoadOptions.checkValueSize("--values", 1, size));
        require(
                nodes.stream().allMatch(number -> number >= 1 && number <= MOST_NODES),
                "--nodes must be 1 to " + MOST_NODES);
        Map<Curve, List<CurvePoint>> curves = curves();
        CurvesResult result = new CurvesResult(curves);
        for (Map.Entry<CurvePoint, List<CurvePoint>> cluster : clusters(curves).entrySet()) {
            try {
                measure(cluster.getKey(), cluster.getValue(), result);
            } finally {
                // After each cluster: the largest ones come last and are the most likely to fail.
                write(result);
            }
        }
        return report(json(result), result.markdown());
    }

    private Map<Curve, List<CurvePoint>> curves() {
        Map<Curve, List<CurvePoint>> curves = new EnumMap<>(Curve.class);
        for (Curve curve : new TreeSet<>(only)) {
            curves.put(
                    curve,
                    curve.points(
                            switch (curve) {
                                case keys -> keys;
                                case inflight -> inFlight;
                                case sizes -> sizes;
                                case nodes -> nodes;
                            }));
        }
        return curves;
    }

    /** The points to measure on each cluster. A point on several curves is measured once. The largest clusters come last. */
    static Map<CurvePoint, List<CurvePoint>> clusters(Map<Curve, List<CurvePoint>> curves) {
        return curves.values().stream()
                .flatMap(List::stream)
                .distinct()
                .sorted(Comparator.comparingLong((CurvePoint point) -> point.keys() * point.valueSize() * point.nodes())
                        .thenComparingInt(CurvePoint::inFlight))
                .collect(Collectors.groupingBy(CurvePoint::cluster, LinkedHashMap::new, Collectors.toList()));
    }

    private void measure(CurvePoint cluster, List<CurvePoint> points, CurvesResult result)
            throws IOException, InterruptedException {
        try (RunningCluster running = start(cluster.nodes())) {
            try (Target target = pipeline(running, cluster.valueSize(), true)) {
                fill(target, cluster.keys());
                running.awaitFlush();
                // At first, the JVM of the client is cold too.
                Duration young = result.isEmpty() ? warmUp.multipliedBy(2) : warmUp;
                say("warming up for " + DurationConverter.text(young));
                running.measure(cluster.load(target, Mix.half()), young);
                for (CurvePoint point : points) {
                    Measurement reads = running.measure(point.load(target, Mix.onlyGets()), duration);
                    Measurement writes = running.measure(point.load(target, Mix.onlyPuts()), duration);
                    result.add(point, reads, writes);
                    say(format(
                            "%s: %,.0f GET/s, %,.0f PUT/s%s%s",
                            point.text(),
                            reads.throughput(),
                            writes.throughput(),
                            reads.failureNote(),
                            writes.failureNote()));
                }
            }
            running.stop();
            DiskUse.of(running, cluster.keys(), cluster.valueSize()).ifPresent(disk -> result.add(cluster, disk));
        }
    }

    private void write(CurvesResult result) throws IOException, InterruptedException {
        save(json(result));
        if (svg != null) {
            ResultFiles.write(path(svg), result.svg());
        }
    }

    private JsonObject json(CurvesResult result) {
        JsonObject json = result.json();
        json.addProperty("durationSeconds", duration.toMillis() / 1e3);
        json.addProperty("warmUpSeconds", warmUp.toMillis() / 1e3);
        return json;
    }
}
