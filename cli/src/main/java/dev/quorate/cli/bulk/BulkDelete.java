package dev.quorate.cli.bulk;

import com.google.gson.JsonObject;
import dev.quorate.cli.bulk.Tally.Outcome;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.GlobalOptions;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.WidePrefix;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts the selected keys, asks, and deletes them while it reads them a second time. So it keeps no list of keys. Commands mix it in for its options. */
public final class BulkDelete {
    @Option(names = "--yes", description = "Confirm the loss of all these keys.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Count the keys, and delete nothing.")
    private boolean dryRun;

    @Mixin
    private BulkOptions bulk;

    /** @param acceptsWidePrefix see {@link WidePrefix} */
    public ExitCode run(GlobalOptions options, String name, KeySelection selection, boolean acceptsWidePrefix)
            throws IOException, InterruptedException {
        Terminal terminal = options.terminal();
        Pace pace = bulk.pace();
        List<Endpoint> endpoints = Endpoint.of(options);
        TimedTopology topology;
        try (ClusterConnection first = new ClusterConnection(endpoints, options.timeout())) {
            topology = TimedTopology.of(first);
        }
        BulkBucket bucket = BulkBucket.named(topology.topology(), name, "list the buckets: kvctl bucket ls");
        if (selection.isRange() && bucket.separator() == null) {
            throw CommandFailure.usage(
                    "--start and --end need a bucket with a separator, and " + name + " has none; nothing was deleted",
                    "leave them out to delete all keys with the prefix");
        }
        for (WidePrefix wide : WidePrefix.find(selection.prefix(), topology.topology(), name::equals)) {
            if (!acceptsWidePrefix) {
                throw wide.refusal();
            }
        }
        BulkTarget target = BulkTarget.ofImport(topology, bucket, true);
        Supplier<RotatingConnection> connections = () -> new RotatingConnection(endpoints, options.timeout(), pace);
        Tally tally = new Tally(terminal.err()::println);
        AtomicLong found = new AtomicLong();
        try (RotatingConnection cluster = connections.get()) {
            Progress.during(
                    terminal,
                    () -> Progress.count(found.get(), "key") + " counted, none deleted",
                    () -> bucket.count(cluster, selection, found));
            terminal.err()
                    .println("bucket " + name + " holds " + Progress.count(found.get(), "key") + selection.words());
            if (!dryRun && found.get() > 0) {
                confirm(terminal, selection.equals(KeySelection.ALL) ? name : "yes");
                Row.Origin origin = new Row.Origin(name, 0);
                try (RowWriters writers = new RowWriters(
                        RowWriters.DEFAULT_THREADS, connections, new BulkWriter(ReadBack.UNREPAIRED), tally)) {
                    Progress.during(terminal, () -> line(tally) + pace.remark(), () -> {
                        bucket.keys(cluster, selection, entry -> {
                            bulk.awaitTurn();
                            writers.add(target, new Row(origin, name, null, entry.getKey(), List.of()));
                        });
                        // A delete whose first attempt appears later brings no value back, so no doubts are settled.
                        writers.finish();
                    });
                }
            }
        }
        report(options, found.get(), tally);
        return tally.of(Outcome.FAILED) == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private void confirm(Terminal terminal, String answer) throws IOException {
        if (yes) {
            return;
        }
        if (!terminal.interactive()) {
            throw CommandFailure.usage(
                    "deleting these keys cannot be undone; nothing was deleted", "add --yes to confirm it");
        }
        if (!terminal.ask("To delete them, also in linked clusters that share the bucket, type '" + answer + "':")
                .equals(answer)) {
            throw CommandFailure.precondition("not confirmed; nothing was deleted", null);
        }
    }

    private void report(GlobalOptions options, long found, Tally tally) {
        if (options.json()) {
            JsonObject json = new JsonObject();
            json.addProperty("dryRun", dryRun);
            json.addProperty("found", found);
            json.addProperty("deleted", tally.of(Outcome.ABSENT));
            json.addProperty("failed", tally.of(Outcome.FAILED));
            options.terminal().out().println(json);
        } else {
            options.terminal().out().println(dryRun ? Progress.count(found, "key") + " would be deleted" : line(tally));
        }
    }

    private static String line(Tally tally) {
        return Progress.count(tally.of(Outcome.ABSENT), "key") + " deleted" + tally.part(Outcome.FAILED, "failed");
    }
}
