package dev.quorate.benchmarks.compare;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The turns of one store, as {@link Contender#json} saves them. Reports are made from this form alone, so a saved run gives the same ones. */
record StoreFigures(String name, String setting, String durability, String promise, List<Sample> turns) {
    /** One turn. Processor times are in microseconds: those of nodes and client for one operation, the other two for the whole turn. */
    record Sample(
            String workload,
            double seconds,
            double throughput,
            double p99Micros,
            double nodesCpu,
            double clientCpu,
            double residentBytes,
            double deferredCpu,
            double othersCpu,
            Map<String, Long> failures) {
        static Sample of(JsonObject json) {
            Map<String, Long> failures = new TreeMap<>();
            field(json, "failures")
                    .getAsJsonObject()
                    .asMap()
                    .forEach((reason, count) -> failures.put(reason, count.getAsLong()));
            return new Sample(
                    field(json, "workload").getAsString(),
                    field(json, "seconds").getAsDouble(),
                    field(json, "throughput").getAsDouble(),
                    field(field(json, "serviceMicros").getAsJsonObject(), "p99").getAsDouble(),
                    // It is absent from a turn in which a node ended.
                    json.has("serverCpuMicrosPerOperation")
                            ? json.get("serverCpuMicrosPerOperation").getAsDouble()
                            : 0,
                    field(json, "clientCpuMicrosPerOperation").getAsDouble(),
                    field(json, "residentBytes").getAsDouble(),
                    field(json, "deferredCpuMicros").getAsDouble(),
                    field(json, "othersCpuMicros").getAsDouble(),
                    failures);
        }
    }

    static StoreFigures of(JsonObject json) {
        return new StoreFigures(
                field(json, "name").getAsString(),
                field(json, "setting").getAsString(),
                field(json, "durability").getAsString(),
                field(json, "promise").getAsString(),
                objects(json, "turns").map(Sample::of).toList());
    }

    static JsonElement field(JsonObject json, String name) {
        if (!json.has(name)) {
            throw new JsonParseException("the field '" + name + "' is missing");
        }
        return json.get(name);
    }

    static Stream<JsonObject> objects(JsonObject json, String name) {
        return field(json, name).getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject);
    }

    /** The workload of each turn. */
    List<String> schedule() {
        return turns.stream().map(Sample::workload).toList();
    }

    StoreFigures in(String workload) {
        return with(
                turns.stream().filter(turn -> turn.workload.equals(workload)).toList());
    }

    private StoreFigures with(List<Sample> some) {
        return new StoreFigures(name, setting, durability, promise, some);
    }

    double median(ToDoubleFunction<Sample> figure) {
        return Spread.median(turns, figure);
    }

    double sum(ToDoubleFunction<Sample> figure) {
        return turns.stream().mapToDouble(figure).sum();
    }

    /** Turn by turn. A turn without an answer has no figures, so its pair is left out; empty if none remains. */
    Optional<Ratio> to(StoreFigures other, ToDoubleFunction<Sample> figure) {
        List<Double> ratios = IntStream.range(0, turns.size())
                .mapToObj(turn -> figure.applyAsDouble(turns.get(turn)) / figure.applyAsDouble(other.turns.get(turn)))
                .filter(ratio -> ratio > 0 && Double.isFinite(ratio))
                .toList();
        return ratios.isEmpty() ? Optional.empty() : Optional.of(Ratio.of(ratios));
    }

    /** The throughput of the last round to that of the first. Well above 1, the store was not warm. */
    Optional<Ratio> drift() {
        int round = (int) schedule().stream().distinct().count();
        return with(turns.subList(turns.size() - round, turns.size()))
                .to(with(turns.subList(0, round)), Sample::throughput);
    }

    /** By reason. A turn without any answer counts as one too, since no ratio shows it. */
    SortedMap<String, Long> failures() {
        SortedMap<String, Long> all = new TreeMap<>();
        for (Sample turn : turns) {
            turn.failures.forEach((reason, count) -> all.merge(reason, count, Long::sum));
            if (turn.throughput == 0) {
                all.merge("STALLED_TURN", 1L, Long::sum);
            }
        }
        return all;
    }

    long failed() {
        return failures().values().stream().mapToLong(Long::longValue).sum();
    }
}
