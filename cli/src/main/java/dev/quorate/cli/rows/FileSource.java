package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.dynamodb.tables.TableDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the files of one import in the order in which they were named, each in its format. */
public final class FileSource {
    private static final int HEAD_CHARS = 64;
    private static final Pattern DYNAMODB =
            Pattern.compile("\\{\\s*\"(Item\"\\s*:\\s*\\{|Metadata\"\\s*:\\s*\\{\\s*\"WriteTimestamp)");

    private final InputFiles files;
    private final FileOptions options;
    private final Terminal terminal;
    private @Nullable TableDefinition table;

    /** Checks that all files exist, and that they are whole as far as their checksums and manifests tell. */
    public FileSource(List<String> names, FileOptions options, Terminal terminal) {
        this.options = options;
        this.terminal = terminal;
        options.check();
        files = new InputFiles(names, terminal.workingDirectory(), Instant.now());
    }

    /** Reads all files as exports of DynamoDB, for this table of the gateway. Call it before the first row is read. */
    public void useTable(TableDefinition definition) {
        table = definition;
    }

    /** As {@link #read}, without the pipes, which can be read only once. */
    public void readFiles(RowSink sink) throws InterruptedException {
        read(files.inputs().stream().filter(input -> input.bytes().isPresent()).toList(), sink);
    }

    /** @throws CommandFailure if the rest of a file cannot be read, or may be misread */
    public void read(RowSink sink) throws InterruptedException {
        read(files.inputs(), sink);
    }

    private void read(List<InputFiles.Input> inputs, RowSink sink) throws InterruptedException {
        files.requireWholeExports(sink);
        files.warnings().forEach(warning -> sink.warn(new Row.Origin(warning.source(), 0), warning.text()));
        ItemRows items = table == null ? null : new ItemRows(table, sink.clock(), sink);
        for (InputFiles.Input input : inputs) {
            Row.Origin origin = new Row.Origin(input.name(), 0);
            Path path = input.path();
            CountingSink counting = new CountingSink(sink);
            try (InputStream in = path == null ? terminal.in() : Files.newInputStream(path)) {
                read(input.name(), in, options, sink.clock(), counting, items);
                if (path != null
                        && input.bytes().isPresent()
                        && Files.exists(path)
                        && Files.size(path) != input.bytes().getAsLong()) {
                    throw new CommandFailure(
                            ExitCode.FAILURE,
                            "the size of " + input.name() + " has changed during the import",
                            "import it again when it is complete");
                }
            } catch (IOException e) {
                throw TextInput.unreadable(origin, e);
            }
            // The command itself warns if it gets no rows at all.
            if (counting.rows == 0 && !input.listed() && files.inputs().size() > 1) {
                sink.warn(origin, input.name() + " has no rows");
            }
        }
    }

    static void read(String name, InputStream in, FileOptions options, Clock clock, RowSink sink)
            throws InterruptedException {
        read(name, in, options, clock, sink, null);
    }

    /** @param items null unless the rows go into a table of the gateway */
    private static void read(
            String name, InputStream in, FileOptions options, Clock clock, RowSink sink, @Nullable ItemRows items)
            throws InterruptedException {
        try {
            TextInput text = TextInput.open(name, in, options.encoding);
            Format format = options.format == null ? detect(text, options) : options.format;
            switch (items == null ? format : Format.dynamodb) {
                case jsonl -> new JsonLines(text).read(new JsonRows(options, clock, sink), sink);
                case dynamodb ->
                    new JsonLines(text).read(items == null ? new DynamoRows(options, clock, sink) : items, sink);
                case csv, tsv -> new TableRows(text, options, clock, sink).read(format);
            }
            text.reader().close();
        } catch (IOException e) {
            throw TextInput.unreadable(new Row.Origin(name, 0), e);
        }
    }

    private static Format detect(TextInput text, FileOptions options) throws IOException {
        String head = text.peek(HEAD_CHARS).stripLeading();
        if (head.startsWith("$ion_")) {
            throw CommandFailure.usage(
                    text.name() + " is in the format Amazon Ion", "export the table as DynamoDB JSON");
        }
        if (head.startsWith("REDIS00") || head.startsWith("VALKEY0")) {
            throw CommandFailure.usage(
                    text.name() + " is a snapshot of Redis or Valkey",
                    "start a server on it, and name that with --from");
        }
        if (DYNAMODB.matcher(head).lookingAt()) {
            return Format.dynamodb;
        }
        Format named = Format.ofFile(text.name());
        if (named != null) {
            return named;
        }
        if (options.hasBackslashEscapes()) {
            return Format.tsv;
        }
        return head.startsWith("{") || head.startsWith("[") ? Format.jsonl : Format.csv;
    }

    private static final class CountingSink implements RowSink {
        private final RowSink sink;
        long rows;

        CountingSink(RowSink sink) {
            this.sink = sink;
        }

        @Override
        public void accept(Row row) throws InterruptedException {
            rows++;
            sink.accept(row);
        }

        @Override
        public void reject(Row.Origin origin, String cause) {
            rows++;
            sink.reject(origin, cause);
        }

        @Override
        public void warn(Row.Origin origin, String text) {
            sink.warn(origin, text);
        }

        @Override
        public boolean accepts(Hazard hazard) {
            return sink.accepts(hazard);
        }
    }
}
