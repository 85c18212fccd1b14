package dev.quorate.cli.bulk;

import com.google.gson.JsonObject;
import dev.quorate.cli.bulk.Tally.Outcome;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.connect.TimedTopology;
import dev.quorate.cli.rows.FileOptions;
import dev.quorate.cli.rows.FileSource;
import dev.quorate.cli.rows.Hazard;
import dev.quorate.cli.rows.RedisSource;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.rows.RowSink;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Separator;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Topology;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads rows on the calling thread, checks them, and gives them to {@link RowWriters}. */
@Command(
        name = "import",
        description = "Store the rows of JSON Lines, CSV or TSV files, of DynamoDB's export, or of Redis.",
        footer = {
            "",
            "Each row replaces what its key holds, so the later of two rows wins, and the command is safe to repeat. A row that has expired leaves its key absent. Files may be compressed with gzip.",
            "",
            "A row that cannot be stored is reported with its line. The others are stored, and the exit code is 9.",
            "",
            "If rows may be misread, replace each other or lose data, the import stops with exit code 2, and names the option that chooses. It checks files before its first write. A pipe can be read only once, so the rows before that line are stored.",
            "",
            "Examples:",
            "  kvctl import carts.jsonl.gz --bucket carts",
            "  kvctl import users.csv --key-column email --row-as-json --dry-run",
            "  kvctl import export/ --key-attribute id --ttl-attribute expiresAt",
            "  kvctl import export/ --table orders",
            "  kvctl import --from redis://localhost:6379/0 --bucket sessions"
        })
public final class ImportCommand extends KvctlCommand {
    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Files, or the folder of an export of DynamoDB. Default: -, which is standard input.")
    private List<String> files = new ArrayList<>();

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            description = "The bucket to write. Default: the one that a row names, or else default.")
    private @Nullable String bucket;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "Load an export of DynamoDB into this table of 'kvctl dynamodb', which must exist. Its definition gives the keys and the TTL.")
    private @Nullable String table;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "With --table: that of the gateway. Default: dynamodb.")
    private String namespace = "dynamodb";

    @Option(
            names = "--from",
            paramLabel = "URL",
            description =
                    "Read the strings of Redis or Valkey at redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or with TLS at rediss://. The password may be in REDISCLI_AUTH instead. A linearizable bucket also gets the hashes, sorted sets and lists, for 'kvctl redis'.")
    private @Nullable String from;

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            description = "The CA of that server, in PEM. Default: those of the system.")
    private @Nullable Path fromCa;

    @Option(names = "--match", paramLabel = "PATTERN", description = "With --from: only keys that match, as in SCAN.")
    private @Nullable String match;

    @Option(
            names = "--allow-stale",
            description = "With --from: also read a replica that is not in sync with its primary.")
    private boolean allowStale;

    @Option(
            names = "--accept",
            paramLabel = "HAZARD",
            split = ",",
            description = "Go on in spite of these hazards, which otherwise stop the import: ${COMPLETION-CANDIDATES}.")
    private Set<Hazard> accepted = EnumSet.noneOf(Hazard.class);

    @Option(
            names = "--dry-run",
            description = "Check all rows against the cluster's buckets and limits, and write nothing.")
    private boolean dryRun;

    @Option(
            names = "--max-errors",
            paramLabel = "NUMBER",
            description =
                    "Stop when more rows than this have failed. Default: 1000; with --table, a bad row stops the import before its first write.")
    private long maxErrors = 1000;

    @Option(
            names = "--parallel",
            paramLabel = "NUMBER",
            description = "Requests at the same time, 1 to 16. Default: 4.")
    private int parallel = RowWriters.DEFAULT_THREADS;

    @Option(
            names = "--all-owners",
            description = "Read each key from all its owners, to replace also what only a crashed node has stored.")
    private boolean allOwners;

    @Mixin(name = "files")
    private FileOptions fileOptions;

    @Mixin
    private BulkOptions bulk;

    private final Tally tally = new Tally(this::say);
    private long unconfirmed;
    private boolean mayRefuseLongLives;
    private boolean stopsAtBadRow;

    private interface Source {
        void read(RowSink sink) throws InterruptedException;
    }

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        checkOptions();
        Pace pace = bulk.pace();
        if (from == null) {
            FileSource source = new FileSource(files.isEmpty() ? List.of("-") : files, fileOptions, terminal());
            if (table != null) {
                return importTable(table, source, pace);
            }
            store(source::readFiles, source::read, pace);
            return report(Map.of());
        }
        RedisSource redis = new RedisSource(from, match, fromCa, allowStale, options());
        store(sink -> {}, redis::read, pace);
        return report(redis.otherTypes());
    }

    private ExitCode importTable(String name, FileSource source, Pace pace) throws IOException, InterruptedException {
        stopsAtBadRow = !dryRun && !hasOption("--max-errors");
        maxErrors = stopsAtBadRow ? 0 : maxErrors;
        try (RotatingConnection nodes =
                new RotatingConnection(Endpoint.of(options()), options().timeout(), pace)) {
            GatewayTable target = GatewayTable.read(nodes, nodes.patiently(TimedTopology::of), namespace, name);
            bucket = target.bucket();
            source.useTable(target.definition());
            store(source::readFiles, source::read, pace);
            ExitCode reported = report(Map.of());
            if (!dryRun && !target.isCurrent(nodes)) {
                throw new CommandFailure(
                        ExitCode.PARTIAL,
                        "the table " + name
                                + " was deleted or its TTL was changed during the import, so items may be missing or have a wrong expiry",
                        "run the command again");
            }
            return reported;
        }
    }

    private boolean hasOption(String name) {
        return spec().commandLine().getParseResult().hasMatchedOption(name);
    }

    private List<String> namesOfFileOptions() {
        return Objects.requireNonNull(spec().mixins().get("files")).options().stream()
                .map(OptionSpec::longestName)
                .toList();
    }

    private void checkTableOptions(String name) {
        List<String> refused = new ArrayList<>(List.of("--bucket", "--from"));
        refused.addAll(namesOfFileOptions());
        refused.removeAll(List.of("--format", "--encoding"));
        for (String option : refused) {
            CommandFailure.require(
                    !hasOption(option),
                    option + " cannot be combined with --table, whose definition says how items are stored");
        }
        CommandFailure.require(fileOptions.allowDynamoDb(), "--table reads only the format dynamodb");
        GatewayTable.checkNames(namespace, name);
    }

    private void checkOptions() {
        CommandFailure.require(table != null || !hasOption("--namespace"), "--namespace needs --table");
        if (table != null) {
            checkTableOptions(table);
        }
        CommandFailure.require(
                parallel >= 1 && parallel <= RowWriters.MOST_THREADS,
                "--parallel must be 1 to " + RowWriters.MOST_THREADS + ", not " + parallel);
        CommandFailure.require(maxErrors >= 0, "--max-errors must not be negative");
        if (bucket != null) {
            BucketChanges.checkName(bucket);
        }
        if (from == null) {
            CommandFailure.require(match == null && fromCa == null, "--match and --from-ca need --from");
            CommandFailure.require(!allowStale, "--allow-stale needs --from");
            CommandFailure.require(
                    !files.isEmpty() || !terminal().interactive(),
                    "name a FILE, - for standard input, or a server with --from");
            return;
        }
        CommandFailure.require(files.isEmpty(), "FILE and --from exclude each other");
        for (String option : namesOfFileOptions()) {
            CommandFailure.require(!hasOption(option), option + " applies to files, not to --from");
        }
    }

    /** @param repeatable those of the rows that can be read twice */
    private void store(Source repeatable, Source source, Pace pace) throws IOException, InterruptedException {
        List<Endpoint> endpoints = Endpoint.of(options());
        Duration timeout = options().timeout();
        TimedTopology cluster;
        try (ClusterConnection first = new ClusterConnection(endpoints, timeout)) {
            cluster = TimedTopology.of(first);
        }
        Topology.Bucket chosen = bucket == null ? null : cluster.bucket(bucket);
        if (chosen != null) {
            fileOptions.useSeparatorOfBucket(Separator.of(chosen.getSeparator()));
        }
        if (!dryRun) {
            rehearse(repeatable, cluster);
        }
        BulkWriter writer = new BulkWriter(ReadBack.of(allOwners));
        try (RowWriters writers =
                new RowWriters(parallel, () -> new RotatingConnection(endpoints, timeout, pace), writer, tally)) {
            Progress.during(terminal(), () -> line() + pace.remark(), () -> {
                try {
                    source.read(new Sink(cluster, tally, dryRun ? null : writers));
                } finally {
                    // Also if the input breaks off: then exactly the rows before that line are stored.
                    writers.finish();
                    unconfirmed = writer.settle(endpoints, timeout);
                }
            });
        }
    }

    /** Reads the rows once without writing, so that whatever stops the import does so before the first write. Rows that fail are named later. */
    private void rehearse(Source source, TimedTopology cluster) throws IOException, InterruptedException {
        AtomicReference<String> lastMessage = new AtomicReference<>("");
        Tally checked = new Tally(lastMessage::set);
        try {
            Progress.during(
                    terminal(), () -> Progress.count(checked.total(), "row") + " checked, none imported", () -> {
                        try {
                            source.read(new Sink(cluster, checked, null));
                        } catch (CommandFailure failure) {
                            if (stopsAtBadRow && checked.of(Outcome.FAILED) > 0) {
                                throw CommandFailure.usage(
                                        String.valueOf(lastMessage.get()).replaceFirst("^failed: ", ""),
                                        "correct the item or the table; --dry-run lists all such items, and --max-errors imports the others");
                            }
                            // The import itself names those rows, and stops at the same line or before it.
                            if (checked.of(Outcome.FAILED) <= maxErrors) {
                                throw failure;
                            }
                        }
                    });
        } catch (CommandFailure failure) {
            throw new CommandFailure(
                    failure.exitCode(), failure.text() + "\nnothing was written", failure.nextStep(), failure);
        }
    }

    private final class Sink implements RowSink {
        private final Tally tally;
        private final RowChecks checks;
        private final @Nullable RowWriters writers;
        private final Clock clock;
        private final boolean suitsGateway;

        /** @param writers null to write nothing */
        Sink(TimedTopology cluster, Tally tally, @Nullable RowWriters writers) {
            this.tally = tally;
            this.checks = new RowChecks(cluster, bucket, options(), this, tally);
            this.writers = writers;
            this.clock = cluster.clock();
            Topology.Bucket target = cluster.bucket(bucket == null ? "default" : bucket);
            this.suitsGateway = target != null
                    && TypeName.of(target.getType()) == TypeName.linearizable
                    && target.getSeparator().isEmpty();
        }

        @Override
        public boolean suitsGateway() {
            return suitsGateway;
        }

        @Override
        public Clock clock() {
            return clock;
        }

        @Override
        public void accept(Row row) throws InterruptedException {
            BulkTarget target = checks.admit(row);
            if (writers != null || dryRun) {
                bulk.awaitTurn();
            }
            if (target != null && writers == null) {
                tally.count(Comparison.living(row.values(), target.now()).isEmpty() ? Outcome.ABSENT : Outcome.WRITTEN);
            } else if (target != null && writers != null) {
                mayRefuseLongLives |= target.writes().longLife() == CopyWrites.LongLife.REFUSED;
                writers.add(target, row);
            }
            limitErrors(row.origin());
        }

        @Override
        public void reject(Row.Origin origin, String cause) {
            tally.failed(origin, cause);
            limitErrors(origin);
        }

        @Override
        public void warn(Row.Origin origin, String text) {
            tally.warn(origin, text);
        }

        @Override
        public boolean accepts(Hazard hazard) {
            return accepted.contains(hazard);
        }

        private void limitErrors(Row.Origin origin) {
            if (tally.of(Outcome.FAILED) > maxErrors) {
                throw new CommandFailure(
                        ExitCode.PARTIAL,
                        "more than " + Progress.count(maxErrors, "row") + " failed; nothing was read after " + origin,
                        "correct the rows or raise --max-errors, and run the command again");
            }
        }
    }

    private String line() {
        return Progress.count(tally.of(Outcome.WRITTEN), "row")
                + (dryRun ? " would be imported" : " imported")
                + tally.part(Outcome.SAME, "already there")
                + tally.part(Outcome.SUPERSEDED, "replaced by later rows")
                + tally.part(Outcome.ABSENT, "expired")
                + tally.part(Outcome.FAILED, "failed");
    }

    private ExitCode report(Map<String, Long> otherTypes) {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("dryRun", dryRun);
            json.addProperty("imported", tally.of(Outcome.WRITTEN));
            json.addProperty("same", tally.of(Outcome.SAME));
            json.addProperty("superseded", tally.of(Outcome.SUPERSEDED));
            json.addProperty("expired", tally.of(Outcome.ABSENT));
            json.addProperty("failed", tally.of(Outcome.FAILED));
            json.addProperty("unconfirmed", unconfirmed);
            json.add("otherTypes", Json.numbers(otherTypes));
            printJson(json);
        } else {
            printLine(line());
            otherTypes.forEach(
                    (type, keys) -> printLine(Progress.count(keys, "key") + " of the type " + type + " not imported"));
        }
        if (tally.total() == 0) {
            say("warning: the input has no rows");
        }
        if (unconfirmed > 0) {
            say(BulkWriter.warning(unconfirmed, "--all-owners"));
        }
        boolean leftOut = !otherTypes.isEmpty() && !accepted.contains(Hazard.OTHER_TYPES);
        if (leftOut) {
            say("keys of other types were left out; if that is intended, add --accept " + Hazard.OTHER_TYPES);
        }
        if (tally.of(Outcome.FAILED) > 0 && mayRefuseLongLives) {
            say("to import rows that expire after the bucket's maximum TTL, and end them earlier, add --accept "
                    + Hazard.SHORTER_TTL);
        }
        return tally.of(Outcome.FAILED) == 0 && unconfirmed == 0 && !leftOut ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
