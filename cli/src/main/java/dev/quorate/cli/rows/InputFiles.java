package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.RawText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the files that the arguments of an import name, and makes all checks that are possible before the first row is written. */
final class InputFiles {
    private static final String STANDARD_INPUT = "standard input";

    private final List<Input> inputs = new ArrayList<>();
    private final List<Warning> warnings = new ArrayList<>();
    /** The data files of each export of DynamoDB of which single files were named, by its manifest. */
    private final Map<Path, List<DynamoDataFile>> exports = new LinkedHashMap<>();

    private final Instant now;

    /**
     * @param path null for standard input
     * @param bytes the size that the file had when it was checked; empty for a pipe
     * @param listed whether a manifest has confirmed its content
     */
    record Input(String name, @Nullable Path path, OptionalLong bytes, boolean listed) {}

    record Warning(String source, String text) {}

    InputFiles(List<String> names, Path workingDirectory, Instant now) {
        this.now = now;
        CommandFailure.require(Collections.frequency(names, "-") <= 1, "standard input can be read only once");
        for (String name : names) {
            // Not quoted, because it may hold a password.
            CommandFailure.require(
                    !name.contains("://"),
                    "FILE cannot be a URL: download the file first, or name a Redis server with --from");
            Path given = RawText.path(name);
            Path path = workingDirectory.resolve(given);
            if (name.equals("-")) {
                inputs.add(new Input(STANDARD_INPUT, null, OptionalLong.empty(), false));
            } else if (Files.isDirectory(path)) {
                for (DynamoDataFile file : dataFiles(name, DynamoManifest.in(name, path))) {
                    add(given.resolve(path.relativize(file.path())).toString(), file.path(), file);
                }
            } else {
                add(name, path, entryOf(name, path));
            }
        }
    }

    List<Input> inputs() {
        return Collections.unmodifiableList(inputs);
    }

    List<Warning> warnings() {
        return Collections.unmodifiableList(warnings);
    }

    private List<DynamoDataFile> dataFiles(String name, Path manifest) {
        return DynamoManifest.dataFiles(manifest, now, text -> warnings.add(new Warning(name, text)));
    }

    /** A pattern such as data/*.gz names the files of an export one by one, and they need the same checks as in its folder. */
    private @Nullable DynamoDataFile entryOf(String name, Path path) {
        Path manifest = DynamoManifest.above(path);
        if (manifest == null) {
            return null;
        }
        Path whole = path.toAbsolutePath().normalize();
        return exports.computeIfAbsent(manifest, unread -> dataFiles(name, unread)).stream()
                .filter(file -> file.path().equals(whole))
                .findFirst()
                .orElse(null);
    }

    void requireWholeExports(RowSink sink) {
        Set<Path> named = inputs.stream()
                .flatMap(input -> Stream.ofNullable(input.path()))
                .map(path -> path.toAbsolutePath().normalize())
                .collect(Collectors.toSet());
        exports.forEach((manifest, files) -> {
            long omitted =
                    files.stream().filter(file -> !named.contains(file.path())).count();
            if (omitted > 0) {
                Hazard.PARTIAL_SOURCE.stop(
                        sink,
                        new Row.Origin(manifest.toString(), 0),
                        "this import leaves out " + omitted + " of the export's " + files.size() + " data files",
                        "name its folder to import all");
            }
        });
    }

    private void add(String name, Path path, @Nullable DynamoDataFile entry) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            // A pipe can be read only once.
            if (attributes.isOther()) {
                inputs.add(new Input(name, path, OptionalLong.empty(), false));
                return;
            }
            if (entry == null) {
                TextInput.verify(path);
            } else {
                entry.verify(name, text -> warnings.add(new Warning(name, text)));
            }
            inputs.add(new Input(name, path, OptionalLong.of(attributes.size()), entry != null));
        } catch (IOException e) {
            CommandFailure failure = TextInput.unreadable(new Row.Origin(name, 0), e);
            throw new CommandFailure(
                    failure.exitCode(), failure.text() + "; nothing was written", failure.nextStep(), e);
        }
    }
}
