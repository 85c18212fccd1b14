package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.compare.StoreFigures.field;
import static dev.quorate.benchmarks.compare.StoreFigures.objects;
import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.compare.StoreFigures.Sample;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.CommandFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The result of {@code kvctl bench compare}, and its tables.
 *
 * @param stores Quorate with its default quorums, then its peers, among which is Quorate with R=1
 * @param atRate whether the workloads have fixed rates
 */
record CompareResult(
        List<StoreFigures> stores, long keys, int inFlight, int processors, ClusterShape shape, boolean atRate) {
    CompareResult {
        if (stores.size() < 2
                || stores.get(0).turns().isEmpty()
                || stores.stream().map(StoreFigures::schedule).distinct().count() > 1) {
            throw new IllegalArgumentException("a comparison needs at least two stores with the same turns");
        }
    }

    static CompareResult of(JsonObject json) {
        return new CompareResult(
                objects(json, "stores").map(StoreFigures::of).toList(),
                field(json, "keys").getAsLong(),
                field(json, "inFlight").getAsInt(),
                field(field(json, "surroundings").getAsJsonObject(), "processors")
                        .getAsInt(),
                objects(json, "shapes").map(ClusterShape::of).findFirst().orElseThrow(),
                json.has("atRate"));
    }

    StoreFigures quorate() {
        return stores.get(0);
    }

    List<StoreFigures> peers() {
        return stores.subList(1, stores.size());
    }

    /** Keeps every setting of Quorate, and the stores of these products. */
    CompareResult withPeers(List<String> products) {
        List<StoreFigures> others = stores.stream()
                .filter(store -> !store.isOf(List.of(quorate().name())))
                .toList();
        CommandFailure.require(
                others.stream().anyMatch(store -> store.isOf(products)),
                "--peers names none of the stores of this run: "
                        + others.stream().map(StoreFigures::name).collect(Collectors.joining("; ")));
        List<StoreFigures> chosen = stores.stream()
                .filter(store -> store.isOf(products) || !others.contains(store))
                .toList();
        return new CompareResult(chosen, keys, inFlight, processors, shape, atRate);
    }

    List<String> workloads() {
        return quorate().schedule().stream().distinct().toList();
    }

    String conditions() {
        return format(
                "Three nodes of each store share %d cores with the client. No TLS, %,d keys of each size, %s, %d rounds.",
                processors,
                keys,
                atRate ? "fixed rates" : inFlight + " in flight",
                quorate().turns().size() / workloads().size());
    }

    String text() {
        return conditions() + "\nQuorate's nodes: " + shape.text() + ".\n"
                + "Figures are medians. In parentheses is Quorate's figure divided by the peer's, with two standard errors.\n\n"
                + table("Operations a second", "%,.0f", Sample::throughput)
                + (atRate ? table("Median, ms", "%.2f", turn -> turn.p50Micros() / 1e3) : "")
                + table("p99, ms", "%.1f", turn -> turn.p99Micros() / 1e3)
                + table("Nodes' CPU, us/op", "%.1f", Sample::nodesCpu)
                + totals() + coldStores()
                + stores.stream()
                        .map(store -> "- " + store.name() + " (" + store.setting() + "): " + store.promise() + "\n")
                        .collect(Collectors.joining());
    }

    private String table(String title, String number, ToDoubleFunction<Sample> figure) {
        Text.Markdown<String> table = new Text.Markdown<String>()
                .column(title, "%s", workload -> workload)
                .column(
                        quorate().name(),
                        number,
                        workload -> quorate().in(workload).median(figure));
        for (StoreFigures peer : peers()) {
            table.column(
                    peer.name(),
                    "%s",
                    workload -> format(
                            number + " (%s)",
                            peer.in(workload).median(figure),
                            ratioText(quorate().in(workload).to(peer.in(workload), figure))));
        }
        return table.of(workloads()) + "\n";
    }

    private String totals() {
        Text.Markdown<StoreFigures> table = new Text.Markdown<StoreFigures>()
                .column("Store", "%s", StoreFigures::name)
                .column("Memory, GB", "%.2f", store -> store.median(Sample::residentBytes) / 1e9)
                .column("Client's CPU, us/op", "%.1f", store -> store.median(Sample::clientCpu))
                .column("Last round to first", "%s", store -> ratioText(drift(store)))
                .column("Deferred work", "%.1f %%", store -> percentOfMachine(store, Sample::deferredCpu))
                .column("Taken by other stores", "%.1f %%", store -> percentOfMachine(store, Sample::othersCpu))
                .column("Failed", "%s", store -> store.failed() == 0 ? "0" : store.failures());
        return table.of(stores) + "\n";
    }

    private Optional<Ratio> drift(StoreFigures store) {
        return store.drift(atRate ? Sample::nodesCpu : Sample::throughput);
    }

    private String coldStores() {
        return stores.stream()
                .filter(store -> drift(store).filter(this::gainsBeyondItsMargin).isPresent())
                .map(
                        store -> "Warning: " + store.name()
                                + " got faster during the run, so it may not be warm. Raise --warm-up before you rely on its ratios.\n\n")
                .collect(Collectors.joining());
    }

    private boolean gainsBeyondItsMargin(Ratio drift) {
        return drift.error() > 0 && Math.log(drift.mean()) * (atRate ? -1 : 1) > drift.error();
    }

    private double percentOfMachine(StoreFigures store, ToDoubleFunction<Sample> cpuMicros) {
        return 100 * store.sum(cpuMicros) / (store.sum(Sample::seconds) * 1e6 * processors);
    }

    private static String ratioText(Optional<Ratio> ratio) {
        return ratio.map(known -> format("%.2f", known.mean())
                        + (known.error() == 0 ? "" : format(" +- %.2f", known.mean() * known.error())))
                .orElse("unknown");
    }
}
