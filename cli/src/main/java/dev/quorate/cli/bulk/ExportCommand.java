package dev.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quorate.cli.bulk.Tally.Outcome;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.rows.Format;
import dev.quorate.cli.rows.Row;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.NewFile;
import dev.quorate.cli.terminal.PartitionOption;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.WidePrefix;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.files.NotSyncedException;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Topology;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Scans buckets into a file, which gets its name only when it is complete, or to standard output. */
@Command(
        name = "export",
        description = "Write the keys of a bucket to a file that 'kvctl import' reads.",
        footer = {
            "",
            "JSON Lines keeps binary keys and values, siblings, expiries, counters and sets. CSV and TSV hold one text for each key; other keys are reported, and the exit code is 9. An export is no snapshot: it may miss writes that are made while it runs. If transactions write to a bucket meanwhile, it creates no file, and exits with 9.",
            "",
            "Examples:",
            "  kvctl export carts.jsonl.gz --bucket carts",
            "  kvctl export --bucket carts --prefix eu/ > eu.jsonl"
        })
public final class ExportCommand extends KvctlCommand {
    private static final int BUFFER_BYTES = 1 << 16;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "A new file, which gets mode 0600. Default: -, which is standard output.")
    private String file = "-";

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            description = "The bucket to read. Default: default.")
    private @Nullable String bucket;

    @Option(names = "--all-buckets", description = "Export all buckets.")
    private boolean allBuckets;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys that begin with this text.")
    private String prefix = "";

    @Mixin
    private PartitionOption partition;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "jsonl, csv or tsv. Default: by the name of FILE, or else jsonl.")
    private @Nullable Format format;

    @Option(names = "--gzip", description = "Compress the output. Default: if FILE ends with .gz.")
    private boolean gzip;

    @Option(
            names = "--escape-formulas",
            description =
                    "In CSV and TSV, put an apostrophe before each key or value that a spreadsheet may run as a formula,"
                            + " such as =1+1. An import does not remove it.")
    private boolean escapeFormulas;

    @Mixin
    private BulkOptions bulk;

    @Mixin
    private QuietBuckets quiet;

    private final Tally tally = new Tally(this::say);

    @Override
    protected ExitCode run() throws InterruptedException {
        CommandFailure.require(!(allBuckets && bucket != null), "--bucket and --all-buckets exclude each other");
        CommandFailure.require(format != Format.dynamodb, "an export has the format jsonl, csv or tsv");
        CommandFailure.require(!allBuckets || format() == Format.jsonl, "--all-buckets needs the format jsonl");
        CommandFailure.require(
                !escapeFormulas || format() != Format.jsonl, "--escape-formulas needs the format csv or tsv");
        partition.refuseWith("--prefix", !prefix.isEmpty());
        partition.refuseWith("--all-buckets", allBuckets);
        Pace pace = bulk.pace();
        if (file.equals("-")) {
            protectOutput();
            try {
                export(new CheckedOutput(terminal().out()), pace);
                say(line());
            } catch (IOException closed) {
                // A reader such as 'head' has had enough. Kvctl reports every other cause.
            }
        } else {
            exportToFile(pace);
            report();
        }
        return tally.of(Outcome.FAILED) == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private Format format() {
        return format != null ? format : Objects.requireNonNullElse(Format.ofFile(file), Format.jsonl);
    }

    private void exportToFile(Pace pace) throws InterruptedException {
        NewFile.named(RawText.path(file), terminal());
        Path path = terminal().workingDirectory().resolve(RawText.path(file));
        Path unfinished = DurableFiles.uniqueTemporary(path);
        // For Ctrl-C.
        unfinished.toFile().deleteOnExit();
        try (DurableFiles.Draft draft = DurableFiles.begin(path, unfinished, FileMode.OWNER_ONLY)) {
            export(Channels.newOutputStream(draft.channel()), pace);
            draft.create();
        } catch (NotSyncedException notSynced) {
            throw FileErrors.notSynced(notSynced);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "cannot write " + file + ": " + e.getMessage() + "; it was not created", null, e);
        }
    }

    /** After a failure, compressed output lacks its end, so that no reader takes it for complete. */
    private void export(OutputStream target, Pace pace) throws IOException, InterruptedException {
        List<Endpoint> endpoints = Endpoint.of(options());
        Topology topology = topology(endpoints);
        List<BulkBucket> buckets = buckets(topology);
        ByteString beginning =
                partition.isSet() ? partition.prefix(topology, buckets.get(0).name()) : RawText.bytes(prefix);
        OutputStream bytes = gzip || file.toLowerCase(Locale.ROOT).endsWith(".gz")
                ? new GZIPOutputStream(target, BUFFER_BYTES)
                : target;
        Writer text = new BufferedWriter(new OutputStreamWriter(bytes, UTF_8), BUFFER_BYTES);
        Formulas formulas = new Formulas(escapeFormulas);
        ExportFormat rows = new ExportFormat(format(), text, formulas);
        try (RotatingConnection cluster =
                new RotatingConnection(endpoints, options().timeout(), pace)) {
            ByteString counts = quiet.watch(
                    cluster, topology, buckets.stream().map(BulkBucket::name).toList(), "an export");
            Progress.during(terminal(), () -> line() + pace.remark(), () -> {
                for (BulkBucket each : buckets) {
                    each.scan(cluster, beginning, false, entry -> write(rows, each, entry));
                }
            });
            quiet.require(
                    cluster,
                    counts,
                    file.equals("-") ? "the output may hold a part of a transaction" : file + " was not created");
        } catch (CommandFailure failure) {
            // Half a row of a table would look like a whole one.
            text.flush();
            if (file.equals("-")) {
                formulas.warning().ifPresent(this::say);
            }
            if (failure.exitCode() == ExitCode.PARTIAL) {
                throw failure;
            }
            throw new CommandFailure(
                    failure.exitCode(),
                    failure.text() + "\n" + (file.equals("-") ? "the output is incomplete" : file + " was not created"),
                    failure.nextStepBefore("export again"),
                    failure);
        }
        text.flush();
        if (bytes instanceof GZIPOutputStream compressed) {
            compressed.finish();
        }
        formulas.warning().ifPresent(this::say);
    }

    private Topology topology(List<Endpoint> endpoints) {
        try (ClusterConnection cluster =
                new ClusterConnection(endpoints, options().timeout())) {
            return cluster.topology();
        }
    }

    private List<BulkBucket> buckets(Topology topology) {
        List<String> names = allBuckets
                ? topology.getBucketsList().stream()
                        .map(Topology.Bucket::getName)
                        .toList()
                : List.of(bucket == null ? "default" : bucket);
        WidePrefix.find(RawText.bytes(prefix), topology, names::contains).forEach(wide -> say(wide.warning()));
        return names.stream()
                .map(name -> BulkBucket.named(topology, name, "list the buckets: kvctl bucket ls"))
                .toList();
    }

    private void write(ExportFormat rows, BulkBucket from, ScanResponse.Entry entry)
            throws IOException, InterruptedException {
        bulk.awaitTurn();
        String problem = rows.write(from, entry);
        if (problem == null) {
            tally.count(Outcome.WRITTEN);
        } else {
            tally.failed(new Row.Origin(from.name(), 0), new Key(entry.getKey()) + ": " + problem);
        }
    }

    private String line() {
        return Progress.count(tally.of(Outcome.WRITTEN), "key") + " exported" + tally.part(Outcome.FAILED, "failed");
    }

    private void report() {
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("file", file);
            json.addProperty("exported", tally.of(Outcome.WRITTEN));
            json.addProperty("failed", tally.of(Outcome.FAILED));
            printJson(json);
        } else {
            printLine(line());
        }
    }

    /** Throws the errors that a PrintStream only notes. */
    private static final class CheckedOutput extends OutputStream {
        private final PrintStream out;

        CheckedOutput(PrintStream out) {
            this.out = out;
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            if (out.checkError()) {
                throw new IOException("standard output takes no more");
            }
        }
    }
}
