package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the data files of a downloaded export of DynamoDB by its manifest, so that a file that was not downloaded is noticed. */
final class DynamoManifest {
    private static final String NAME = "manifest-files.json";
    /** PREFIX/AWSDynamoDB/ID/manifest-files.json */
    private static final int DEEPEST = 4;

    private DynamoManifest() {}

    static List<Path> dataFiles(String name, Path folder) {
        try (Stream<Path> found =
                Files.find(folder, DEEPEST, (path, attributes) -> path.endsWith(NAME), FileVisitOption.FOLLOW_LINKS)) {
            List<Path> manifests = found.toList();
            if (manifests.size() != 1) {
                throw CommandFailure.usage(
                        name + " is a folder with " + manifests.size() + " exports of DynamoDB (" + NAME
                                + "); nothing was written",
                        "name the folder of one export, or the files themselves");
            }
            return listed(manifests.get(0));
        } catch (IOException e) {
            throw TextInput.unreadable(new Row.Origin(name, 0), e);
        } catch (UncheckedIOException e) {
            throw TextInput.unreadable(new Row.Origin(name, 0), Objects.requireNonNull(e.getCause()));
        }
    }

    private static List<Path> listed(Path manifest) throws IOException {
        List<Path> files = new ArrayList<>();
        long number = 0;
        for (String line : Files.readAllLines(manifest)) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            try {
                String key = JsonValue.parseObject(line).text("dataFileS3Key");
                String file = key.substring(key.lastIndexOf('/') + 1);
                if (!file.matches("\\w[\\w.-]*")) {
                    throw new BadRowException("'dataFileS3Key' names no file");
                }
                if (key.endsWith("AWSDynamoDB/data/" + file)) {
                    throw new BadRowException("this is an incremental export, and only a full one can be imported");
                }
                files.add(manifest.resolveSibling("data").resolve(file));
            } catch (BadRowException bad) {
                throw CommandFailure.usage(
                        new Row.Origin(manifest.toString(), number) + ": " + bad.text() + "; nothing was written");
            }
        }
        return files;
    }
}
