package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Collects the figures of {@code bench join --only data}, and their ratios. It announces each at once, because a run is long. */
final class DataReport {
    private static final double P99_AIM = 2;

    /** The figures at rest. */
    enum Row {
        FILL("fill"),
        SMALL_SNAPSHOT("snapshot of a tenth"),
        SNAPSHOT("snapshot"),
        REFILL("refill"),
        REPAIR("repair of 1 %"),
        COPY("copy and sum"),
        RESTORE_FILES("plan and copying restore"),
        RESTORED_START("start after the restore"),
        START("ordinary start"),
        JOIN("join and purge");

        private final String title;

        Row(String title) {
            this.title = title;
        }
    }

    /** A ratio, with the limit that the design planned for. Only the JSON has that limit, since it says nothing about a user's machine. */
    record Aim(String title, double ratio, double limit) {}

    /** @param judged false for a figure that only explains another one */
    private record Impact(String step, LoadWindow before, LoadWindow during, boolean judged) {
        double ratio() {
            return during.p99Micros() / Math.max(1, before.p99Micros());
        }

        long failed() {
            return before.clients().failed() + during.clients().failed();
        }
    }

    private final Consumer<String> progress;
    private final Map<Row, StepCost> costs = new EnumMap<>(Row.class);
    private final List<Impact> impacts = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private double rate;

    DataReport(Consumer<String> progress) {
        this.progress = progress;
    }

    void say(String line) {
        progress.accept(line);
    }

    void add(Row row, StepCost cost) {
        List<Aim> known = aims();
        costs.put(row, cost);
        say(format(
                "%s: %,d keys in %.2f s, %,.0f a second; for each %.2f us (%.2f of compilers) and %.0f B",
                row.title,
                cost.keys(),
                cost.seconds(),
                cost.keysPerSecond(),
                cost.cpuMicrosPerKey(),
                cost.perKey(cost.compilerMicros()),
                cost.perKey(cost.peerBytes())));
        sayAimsBeyond(known);
    }

    void rate(double operationsPerSecond) {
        rate = operationsPerSecond;
        say(format("a quarter of the highest rate: %,.0f operations/s", rate));
    }

    void add(String step, LoadWindow before, LoadWindow during) {
        if (before.answered() == 0 || during.answered() == 0) {
            doubt(step + " under load: no operation was answered before or during it");
        }
        add(new Impact(step, before, during, true));
    }

    /** For the first seconds of a process, which have no aim. */
    void addCold(String step, LoadWindow before, LoadWindow during) {
        add(new Impact(step + ", cold process", before, during, false));
    }

    private void add(Impact impact) {
        List<Aim> known = aims();
        impacts.add(impact);
        say(format(
                "%s under load: p99 %s before, and %s during %.1f s with %.1f MB copied; %d failed",
                impact.step,
                Text.millis(impact.before.p99Micros()),
                Text.millis(impact.during.p99Micros()),
                impact.during.seconds(),
                impact.during.copiedBytes() / 1e6,
                impact.failed()));
        sayAimsBeyond(known);
    }

    private void sayAimsBeyond(List<Aim> known) {
        aims().stream()
                .filter(aim -> !known.contains(aim))
                .forEach(aim -> say(format("%s: %.2f", aim.title, aim.ratio)));
    }

    /** Notes a step that has not done its work. The run goes on, since the other figures are still of use. */
    void expect(String what, long counted, long least, long most) {
        if (counted < least || counted > most) {
            String expected = least == most
                    ? format("%,d", least)
                    : counted < least ? format("at least %,d", least) : format("at most %,d", most);
            doubt(format("%s: %,d, and not %s", what, counted, expected));
        }
    }

    void doubt(String finding) {
        doubts.add(finding);
        say("warning: " + finding);
    }

    void expectExactly(String what, long counted, long expected) {
        expect(what, counted, expected, expected);
    }

    void expectAtLeast(String what, long counted, long least) {
        expect(what, counted, least, Long.MAX_VALUE);
    }

    boolean isSound() {
        return doubts.isEmpty();
    }

    /** Those whose figures are known. */
    List<Aim> aims() {
        List<Aim> aims = new ArrayList<>();
        compare(
                        "time of a snapshot, to one of a tenth",
                        sum(Row.SNAPSHOT),
                        sum(Row.SMALL_SNAPSHOT),
                        StepCost::seconds,
                        2)
                .ifPresent(aims::add);
        compare(
                        "time of a restore, to a copy and a start",
                        sum(Row.RESTORE_FILES, Row.RESTORED_START),
                        sum(Row.COPY, Row.START),
                        StepCost::seconds,
                        2)
                .ifPresent(aims::add);
        compare("CPU for a key of a join, to a refill", sum(Row.JOIN), sum(Row.REFILL), StepCost::cpuMicrosPerKey, 1.5)
                .ifPresent(aims::add);
        compare("time of a repair, to a refill", sum(Row.REPAIR), sum(Row.REFILL), StepCost::seconds, 0.5)
                .ifPresent(aims::add);
        impacts.stream()
                .filter(Impact::judged)
                .forEach(impact ->
                        aims.add(new Aim("p99 during a " + impact.step + ", to before", impact.ratio(), P99_AIM)));
        return aims;
    }

    private Optional<StepCost> sum(Row... rows) {
        return costs.keySet().containsAll(List.of(rows))
                ? Stream.of(rows).map(costs::get).reduce(StepCost::then)
                : Optional.empty();
    }

    private static Optional<Aim> compare(
            String title,
            Optional<StepCost> step,
            Optional<StepCost> base,
            ToDoubleFunction<StepCost> figure,
            double limit) {
        return step.flatMap(one -> base.filter(other -> figure.applyAsDouble(other) > 0)
                .map(other -> new Aim(title, figure.applyAsDouble(one) / figure.applyAsDouble(other), limit)));
    }

    String text() {
        StringBuilder text = new StringBuilder("\n").append(costTable());
        if (!impacts.isEmpty()) {
            text.append(format("\nBeside %,.0f operations/s, half of them puts:\n\n", rate))
                    .append(impactTable());
        }
        if (!aims().isEmpty()) {
            Table table = new Table("RATIO", "MEASURED");
            aims().forEach(aim -> table.row(aim.title, format("%.2f", aim.ratio)));
            text.append('\n').append(table);
        }
        if (!isSound()) {
            text.append("\nThese checks have failed, so the figures of their steps are not valid:\n");
            doubts.forEach(doubt -> text.append("  ").append(doubt).append('\n'));
        }
        return text.toString();
    }

    private Table costTable() {
        Table table = new Table("AT REST", "KEYS", "TIME", "KEYS/S", "CPU/KEY", "OF COMPILERS", "TRAFFIC/KEY");
        costs.forEach((row, cost) -> table.row(
                row.title,
                format("%,d", cost.keys()),
                format("%.2f s", cost.seconds()),
                format("%,.0f", cost.keysPerSecond()),
                format("%.2f us", cost.cpuMicrosPerKey()),
                format("%.2f us", cost.perKey(cost.compilerMicros())),
                format("%.0f B", cost.perKey(cost.peerBytes()))));
        return table;
    }

    private Table impactTable() {
        Table table = new Table(
                "UNDER LOAD", "MEASURED", "COPIED", "P99 BEFORE", "P99 DURING", "RATIO", "COMPILERS", "FAILED");
        for (Impact impact : impacts) {
            table.row(
                    impact.step,
                    format("%.1f s", impact.during.seconds()),
                    format("%.1f MB/s", impact.during.copiedBytes() / 1e6 / impact.during.seconds()),
                    Text.millis(impact.before.p99Micros()),
                    Text.millis(impact.during.p99Micros()),
                    format("%.2f", impact.ratio()),
                    format("%.2f, then %.2f cores", impact.before.compilerCores(), impact.during.compilerCores()),
                    impact.failed());
        }
        return table;
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.add("atRest", Json.array(costs.entrySet(), entry -> {
            JsonObject row = entry.getValue().json();
            row.addProperty("step", entry.getKey().title);
            return row;
        }));
        json.addProperty("rate", Math.round(rate));
        json.add("underLoad", Json.array(impacts, impact -> {
            JsonObject row = new JsonObject();
            row.addProperty("step", impact.step);
            row.add("before", impact.before.json());
            row.add("during", impact.during.json());
            return row;
        }));
        json.add("aims", Json.array(aims(), aim -> {
            JsonObject row = new JsonObject();
            row.addProperty("title", aim.title);
            row.addProperty("ratio", aim.ratio);
            row.addProperty("limit", aim.limit);
            return row;
        }));
        json.add("failedChecks", Json.strings(doubts));
        return json;
    }
}
