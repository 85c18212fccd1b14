package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;
import static java.util.stream.Collectors.joining;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.compare.DynamoEmulator.Kind;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The turns of {@link DynamoTrial}: for each call, the gateway's rate beside those of the emulators, and its processor time beside that of the nodes. */
final class DynamoResult {
    private final List<Kind> peers;
    private final List<Row> rows = new ArrayList<>();
    private final List<Double> creationMillis = new ArrayList<>();

    /** One call with one size of items. */
    static final class Row {
        private final String call;
        private final int valueBytes;
        private final int connections;
        private final List<Measurement> turns = new ArrayList<>();
        private final Map<Kind, List<Measurement>> turnsOfPeers = new EnumMap<>(Kind.class);
        private long gatewayCpuMicros;
        private long nodesCpuMicros;

        private Row(String call, int valueBytes, int connections) {
            this.call = call;
            this.valueBytes = valueBytes;
            this.connections = connections;
        }

        /** The two times only divide the turn's processor time, so they may include its lead-in. */
        void addOwn(Measurement turn, long gatewayMicros, long nodesMicros) {
            turns.add(turn);
            gatewayCpuMicros += gatewayMicros;
            nodesCpuMicros += nodesMicros;
        }

        void add(Kind peer, Measurement turn) {
            turnsOfPeers.computeIfAbsent(peer, first -> new ArrayList<>()).add(turn);
        }

        private Optional<Ratio> ratioTo(Kind peer) {
            return Optional.ofNullable(turnsOfPeers.get(peer))
                    .flatMap(theirs -> Ratio.ofAnsweredTurns(turns, theirs, Measurement::throughput));
        }

        private double cpuMicros(long part) {
            return Spread.median(turns, Measurement::serverCpuMicros)
                    * (double) part
                    / (double) Math.max(1, gatewayCpuMicros + nodesCpuMicros);
        }

        private double cpuRatio() {
            return (double) gatewayCpuMicros / (double) Math.max(1, nodesCpuMicros);
        }

        private String failures() {
            String text = Stream.concat(
                            failuresOf("Quorate", turns),
                            turnsOfPeers.entrySet().stream()
                                    .flatMap(peer -> failuresOf(peer.getKey().name(), peer.getValue())))
                    .collect(joining(", "));
            return text.isEmpty() ? "0" : text;
        }

        private static Stream<String> failuresOf(String server, List<Measurement> turns) {
            Map<String, Long> failures =
                    Failures.sum(turns.stream().map(turn -> Failures.ofTurn(turn.failures(), turn.throughput())));
            return failures.isEmpty() ? Stream.empty() : Stream.of(server + " " + failures);
        }

        private JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("name", call);
            json.addProperty("valueSize", valueBytes);
            json.addProperty("connections", connections);
            json.addProperty("gatewayCpuToNodes", cpuRatio());
            json.add("turns", Json.array(turns, Measurement::json));
            turnsOfPeers.forEach((peer, theirs) -> {
                JsonObject compared = new JsonObject();
                ratioTo(peer).ifPresent(ratio -> compared.addProperty("ratio", ratio.mean()));
                compared.add("turns", Json.array(theirs, Measurement::json));
                json.add(peer.name(), compared);
            });
            return json;
        }
    }

    DynamoResult(List<Kind> peers) {
        this.peers = peers;
    }

    Row newRow(String call, int valueBytes, int connections) {
        Row row = new Row(call, valueBytes, connections);
        rows.add(row);
        return row;
    }

    /** From the gateway's CreateTable to the first answer of the new table. */
    void addCreation(Duration time) {
        creationMillis.add((double) time.toMillis());
    }

    String text() {
        Text.Markdown<Row> table = new Text.Markdown<Row>()
                .column("Call", "%s", row -> row.call)
                .column("Value, B", "%,d", row -> row.valueBytes)
                .column("Connections", "%d", row -> row.connections)
                .column("Calls/s", "%.0f", row -> Spread.median(row.turns, Measurement::throughput))
                .column("p99, ms", "%.1f", row -> Spread.median(row.turns, Measurement::p99Micros) / 1000)
                .column("Gateway's CPU, us", "%.0f", row -> row.cpuMicros(row.gatewayCpuMicros))
                .column("Nodes' CPU, us", "%.0f", row -> row.cpuMicros(row.nodesCpuMicros))
                .column("Gateway to nodes", "%.2f", Row::cpuRatio);
        for (Kind peer : peers) {
            table.column(
                    "Rate to " + peer,
                    "%s",
                    row -> row.ratioTo(peer).map(Ratio::text).orElse("-"));
        }
        return table.column("Failed", "%s", Row::failures).of(rows)
                + format(
                        "\nA new table answered after %s ms.\n",
                        Spread.of(creationMillis).text("%.0f"));
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.add("cases", Json.array(rows, Row::json));
        json.addProperty("newTableMillis", Spread.of(creationMillis).median());
        return json;
    }
}
