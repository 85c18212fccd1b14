package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the files of one import in the order in which they were named, each in its format. */
public final class FileSource {
    private static final String STANDARD_INPUT = "standard input";
    private static final int HEAD_CHARS = 64;
    private static final Pattern DYNAMODB =
            Pattern.compile("\\{\\s*\"(Item\"\\s*:\\s*\\{|Metadata\"\\s*:\\s*\\{\\s*\"WriteTimestamp)");

    private final List<Input> inputs = new ArrayList<>();
    private final FileOptions options;
    private final Terminal terminal;

    /** @param path null for standard input */
    private record Input(String name, @Nullable Path path) {}

    /** Checks that all files exist, and that the compressed ones are whole. */
    public FileSource(List<String> names, FileOptions options, Terminal terminal) {
        this.options = options;
        this.terminal = terminal;
        options.check();
        CommandFailure.require(Collections.frequency(names, "-") <= 1, "standard input can be read only once");
        for (String name : names) {
            // Not quoted, because it may hold a password.
            CommandFailure.require(
                    !name.contains("://"),
                    "FILE cannot be a URL: download the file first, or name a Redis server with --from");
            Path given = RawText.path(name);
            Path path = terminal.workingDirectory().resolve(given);
            if (name.equals("-")) {
                inputs.add(new Input(STANDARD_INPUT, null));
            } else if (Files.isDirectory(path)) {
                DynamoManifest.dataFiles(name, path)
                        .forEach(
                                file -> add(given.resolve(path.relativize(file)).toString(), file));
            } else {
                add(name, path);
            }
        }
    }

    private void add(String name, Path path) {
        try {
            // A pipe can be read only once.
            if (!Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
                TextInput.verify(path);
            }
        } catch (IOException e) {
            CommandFailure failure = TextInput.unreadable(new Row.Origin(name, 0), e);
            throw new CommandFailure(
                    failure.exitCode(), failure.text() + "; nothing was written", failure.nextStep(), e);
        }
        inputs.add(new Input(name, path));
    }

    /** @throws CommandFailure if the rest of a file cannot be read */
    public void read(RowSink sink) throws InterruptedException {
        for (Input input : inputs) {
            Path path = input.path();
            try (InputStream in = path == null ? terminal.in() : Files.newInputStream(path)) {
                read(input.name(), in, options, Clock.systemUTC(), sink);
            } catch (IOException e) {
                throw TextInput.unreadable(new Row.Origin(input.name(), 0), e);
            }
        }
    }

    static void read(String name, InputStream in, FileOptions options, Clock clock, RowSink sink)
            throws InterruptedException {
        try {
            TextInput text = TextInput.open(name, in, options.encoding);
            Format format = options.format == null ? detect(text, options) : options.format;
            switch (format) {
                case jsonl -> new JsonLines(text).read(new JsonRows(options, clock, sink), sink);
                case dynamodb -> new JsonLines(text).read(new DynamoRows(options, clock, sink), sink);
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
}
