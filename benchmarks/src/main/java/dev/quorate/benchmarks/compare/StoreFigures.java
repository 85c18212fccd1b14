package dev.quorate.benchmarks.compare;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The turns of one store, as {@link Contender#json} saves them. Reports are made from this form alone, so a saved run gives the same ones. */
record StoreFigures(String name, String setting, String durability, String promise, List<Sample> turns) {
    /** One turn. Processor times are in microseconds: those of nodes and client for one operation, the other two for the whole turn. */
    record Sample(
            String workload,
            double seconds,
            double throughput,
            double p50Micros,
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
            JsonObject response = field(json, "responseMicros").getAsJsonObject();
            return new Sample(
                    field(json, "workload").getAsString(),
                    field(json, "seconds").getAsDouble(),
                    field(json, "throughput").getAsDouble(),
                    field(response, "p50").getAsDouble(),
                    field(response, "p99").getAsDouble(),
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

    /** The name of a store begins with its product, in any case. */
    boolean isOf(List<String> products) {
        return products.stream().anyMatch(product -> name.regionMatches(true, 0, product, 0, product.length()));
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

    Optional<Ratio> to(StoreFigures other, ToDoubleFunction<Sample> figure) {
        return Ratio.ofAnsweredTurns(turns, other.turns, figure);
    }

    /** The widest margin of the first store's ratios to the others that {@code --margin} applies to; infinite if one rests on less than two rounds. */
    static double widestMargin(List<StoreFigures> stores, boolean atRate) {
        List<ToDoubleFunction<Sample>> figures =
                atRate ? List.of(Sample::p50Micros, Sample::nodesCpu) : List.of(Sample::throughput);
        StoreFigures first = stores.get(0);
        double widest = 0;
        for (String workload : Set.copyOf(first.schedule())) {
            for (StoreFigures peer : stores.subList(1, stores.size())) {
                for (ToDoubleFunction<Sample> figure : figures) {
                    widest = Math.max(widest, Ratio.margin(first.in(workload).turns, peer.in(workload).turns, figure));
                }
            }
        }
        return widest;
    }

    /** A figure of the last round to that of the first. Far from 1, the store was not warm. */
    Optional<Ratio> drift(ToDoubleFunction<Sample> figure) {
        int round = (int) schedule().stream().distinct().count();
        return with(turns.subList(turns.size() - round, turns.size())).to(with(turns.subList(0, round)), figure);
    }

    SortedMap<String, Long> failures() {
        return Failures.sum(turns.stream().map(turn -> Failures.ofTurn(turn.failures, turn.throughput)));
    }

    long failed() {
        return Failures.total(failures());
    }
}
