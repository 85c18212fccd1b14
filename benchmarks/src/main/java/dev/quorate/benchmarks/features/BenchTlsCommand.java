package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the cost of TLS: a cluster with it and one without take short turns, so that both meet the same machine. The first encrypts towards
 * clients and between its nodes.
 */
@Command(name = "tls", description = "Compare the throughput of three nodes with TLS and without.")
public final class BenchTlsCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final long KEYS = 20_000;
    private static final Duration SETTLE = Duration.ofMillis(60);

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 100;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Operations in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 150;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "240ms",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description = "Warm-up of each cluster with each kind of client. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    /** One kind of client at one cluster, with its rounds. */
    private record Side(RunningCluster cluster, Target target, List<Measurement> rounds) {
        Side(RunningCluster cluster, Target target) {
            this(cluster, target, new ArrayList<>());
        }

        double throughput() {
            return Spread.median(rounds, Measurement::throughput);
        }

        double serverCpuMicros() {
            return Spread.median(rounds, Measurement::serverCpuMicros);
        }
    }

    private record Pair(String client, Side plaintext, Side tls) {
        List<Side> sides() {
            return List.of(plaintext, tls);
        }

        Ratio ratio() {
            return Ratio.byTurns(tls.rounds, plaintext.rounds, Measurement::throughput);
        }

        long failed() {
            return sides().stream()
                    .flatMap(side -> side.rounds.stream())
                    .mapToLong(Measurement::failed)
                    .sum();
        }

        String row() {
            return format(
                    "|%s|%.0f|%.0f|%s|%.1f|%.1f|%d|\n",
                    client,
                    plaintext.throughput(),
                    tls.throughput(),
                    ratio().text(),
                    plaintext.serverCpuMicros(),
                    tls.serverCpuMicros(),
                    failed());
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("client", client);
            json.addProperty("ratio", ratio().mean());
            json.add("plaintext", Json.array(plaintext.rounds, Measurement::json));
            json.add("tls", Json.array(tls.rounds, Measurement::json));
            return json;
        }
    }

    @Override
    protected ExitCode run() throws Exception {
        require(rounds >= 1, "--rounds must be at least 1");
        require(valueSize >= 1 && valueSize <= 8192, "--value-size must be 1 to 8192");
        LoadOptions.checkInFlight(inFlight);
        require(shape().tls(), "this measurement needs TLS: leave out --plaintext");
        Path folder = directory("tls");
        try (RunningCluster open = start(
                        folder.resolveSibling(folder.getFileName() + "-plaintext"), NODES, shape().withTls(false));
                RunningCluster encrypted = start(folder, NODES);
                Target unary = unary(open);
                Target unaryTls = unary(encrypted);
                Target sdk = pipeline(open, valueSize, true);
                Target sdkTls = pipeline(encrypted, valueSize, true)) {
            fill(sdk, KEYS);
            fill(sdkTls, KEYS);
            List<Pair> pairs = List.of(
                    new Pair("unary calls", new Side(open, unary), new Side(encrypted, unaryTls)),
                    new Pair("SDK", new Side(open, sdk), new Side(encrypted, sdkTls)));
            compare(pairs);
            return report(pairs);
        }
    }

    private void compare(List<Pair> pairs) throws InterruptedException {
        for (Pair pair : pairs) {
            say("warming up: " + pair.client);
            for (Side side : pair.sides()) {
                Loads.awaitAnswer(side.target);
                measure(side, warmUp);
            }
        }
        new Turns(0, rounds, this::say)
                .takeInGroups(
                        pairs.stream().map(Pair::sides).toList(),
                        (side, round) -> measure(side, duration),
                        (side, measured) -> side.rounds.add(measured));
    }

    private Measurement measure(Side side, Duration time) throws InterruptedException {
        Load load =
                Loads.closed(side.target, inFlight, Mix.half(), KeyDistribution.uniform.over(KEYS), side.rounds.size());
        return Loads.measured(load, side.cluster.processes(), SETTLE, time);
    }

    private ExitCode report(List<Pair> pairs) throws Exception {
        JsonObject json = document();
        json.addProperty("valueSize", valueSize);
        json.addProperty("inFlight", inFlight);
        json.add("cases", Json.array(pairs, Pair::json));
        StringBuilder text = new StringBuilder(format(
                "Three nodes, R=W=2, half gets and half puts of %d B, %d in flight; medians of %d rounds, and the geometric mean of their ratios.\n\n",
                valueSize, inFlight, rounds));
        text.append("|Client|Plaintext, op/s|TLS, op/s|Ratio|Nodes' CPU, us/op|With TLS|Failed|\n");
        text.append("|---|---|---|---|---|---|---|\n");
        pairs.forEach(pair -> text.append(pair.row()));
        return report(json, text.toString());
    }

    private Target unary(RunningCluster cluster) {
        return UnaryTarget.plain(
                cluster.access(), options().timeout(), LoadOptions.value(valueSize), ReadOptions.getDefaultInstance());
    }
}
