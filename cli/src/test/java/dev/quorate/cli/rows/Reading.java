package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.cli.terminal.Separator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine;

/** What the readers make of some bytes, as lines of text. */
final class Reading implements RowSink {
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    final List<Row> rows = new ArrayList<>();
    /** Rejected rows, and what ended the file. */
    final List<String> errors = new ArrayList<>();

    final Set<String> warnings = new LinkedHashSet<>();
    final Set<Hazard> accepted = EnumSet.noneOf(Hazard.class);

    static Reading of(String text, String... options) throws InterruptedException {
        return of(text.getBytes(UTF_8), options);
    }

    static Reading of(byte[] bytes, String... options) throws InterruptedException {
        return into(null, bytes, options);
    }

    /** @param separator of the bucket; null if it has none */
    static Reading into(Separator separator, byte[] bytes, String... options) throws InterruptedException {
        Arguments arguments = CommandLine.populateCommand(new Arguments(), options);
        arguments.files.useSeparatorOfBucket(separator);
        return of(new ByteArrayInputStream(bytes), arguments.files, arguments.accepted);
    }

    private static final class Arguments {
        @CommandLine.Mixin
        FileOptions files = new FileOptions();

        @CommandLine.Option(names = "--accept", split = ",")
        Set<Hazard> accepted = EnumSet.noneOf(Hazard.class);
    }

    static Reading of(InputStream in, FileOptions options) throws InterruptedException {
        return of(in, options, Set.of());
    }

    static Reading of(InputStream in, FileOptions options, Set<Hazard> accepted) throws InterruptedException {
        Reading reading = new Reading();
        reading.accepted.addAll(accepted);
        try {
            FileSource.read("in", in, options, Clock.fixed(NOW, ZoneOffset.UTC), reading);
        } catch (CommandFailure failure) {
            reading.errors.add(failure.text() + "; next: " + failure.nextStep());
        }
        return reading;
    }

    static FileOptions options(String... arguments) {
        return CommandLine.populateCommand(new FileOptions(), arguments);
    }

    static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    /** As key=value, with +seconds for an expiry. */
    List<String> values() {
        return rows.stream()
                .flatMap(row -> row.values().stream()
                        .map(value -> row.key().toStringUtf8() + "="
                                + value.getValue().toStringUtf8()
                                + (value.hasExpireTime()
                                        ? "+" + (Lifetimes.endSeconds(value) - NOW.getEpochSecond())
                                        : "")))
                .toList();
    }

    void gives(String... values) {
        assertThat(errors).isEmpty();
        assertThat(values()).containsExactly(values);
    }

    void warns(String text) {
        assertThat(warnings).singleElement().asString().contains(text);
    }

    void fails(int line, String cause) {
        assertThat(errors)
                .singleElement()
                .asString()
                .startsWith("in, line " + line + ": ")
                .contains(cause);
    }

    @Override
    public void accept(Row row) {
        rows.add(row);
    }

    @Override
    public void reject(Row.Origin origin, String cause) {
        errors.add(origin + ": " + cause);
    }

    @Override
    public void warn(Row.Origin origin, String text) {
        warnings.add(text);
    }

    @Override
    public boolean accepts(Hazard hazard) {
        return accepted.contains(hazard);
    }
}
