package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the data files of a downloaded export of DynamoDB, so that a file that was not downloaded is noticed. The list may be incomplete itself, so it is
 * compared with its checksum and with the export's summary, or else with the files that are there.
 */
final class DynamoManifest {
    private static final String NAME = "manifest-files.json";
    private static final String SUMMARY = "manifest-summary.json";
    private static final String DATA = "data";
    /** PREFIX/AWSDynamoDB/ID/manifest-files.json */
    private static final int DEEPEST = 4;
    /** An older export may be that of a trial run, which lacks the later writes. */
    private static final Duration RECENT = Duration.ofDays(1);

    /** Enough for more than a hundred thousand data files. */
    private static final FileLimit SIZE =
            new FileLimit("a manifest of DynamoDB", 32 << 20, "download the export again");

    private DynamoManifest() {}

    /** The manifest of the only export below the folder. */
    static Path in(String name, Path folder) {
        try (Stream<Path> found =
                Files.find(folder, DEEPEST, (path, attributes) -> path.endsWith(NAME), FileVisitOption.FOLLOW_LINKS)) {
            List<Path> manifests = found.toList();
            if (manifests.size() != 1) {
                throw CommandFailure.usage(
                        name + " is a folder with " + manifests.size() + " exports of DynamoDB (" + NAME
                                + "); nothing was written",
                        "name the folder of one completed export, or the files themselves");
            }
            return manifests.get(0);
        } catch (IOException e) {
            throw TextInput.unreadable(new Row.Origin(name, 0), e);
        } catch (UncheckedIOException e) {
            throw TextInput.unreadable(new Row.Origin(name, 0), Objects.requireNonNull(e.getCause()));
        }
    }

    /** The manifest of the export among whose data the file lies, if there is one. */
    static @Nullable Path above(Path file) {
        Path folder = file.toAbsolutePath().normalize().getParent();
        return folder != null && folder.endsWith(DATA) && Files.exists(folder.resolveSibling(NAME))
                ? folder.resolveSibling(NAME)
                : null;
    }

    static List<DynamoDataFile> dataFiles(Path manifest, Instant now, Consumer<String> warnings) {
        try {
            List<DynamoDataFile> files = listed(manifest);
            Path summary = manifest.resolveSibling(SUMMARY);
            boolean counted = Files.exists(summary) && checkSummary(summary, files, now, warnings);
            if (!counted) {
                requireAllListed(manifest, files);
            }
            return files;
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            throw TextInput.unreadable(new Row.Origin(manifest.toString(), 0), e);
        } catch (UncheckedIOException e) {
            throw TextInput.unreadable(new Row.Origin(manifest.toString(), 0), Objects.requireNonNull(e.getCause()));
        }
    }

    /** DynamoDB writes the checksum of NAME.json into NAME.md5. */
    private static String verifiedText(Path file) throws IOException {
        byte[] bytes = SIZE.read(file);
        Path checksum = file.resolveSibling(String.valueOf(file.getFileName()).replace(".json", ".md5"));
        if (Files.exists(checksum)) {
            DynamoDataFile.requireMd5(
                    file.toString(),
                    DynamoDataFile.newMd5().digest(bytes),
                    new String(SIZE.read(checksum), ISO_8859_1).strip());
        }
        return new String(bytes, UTF_8);
    }

    private static List<DynamoDataFile> listed(Path manifest) throws IOException {
        List<DynamoDataFile> files = new ArrayList<>();
        long number = 0;
        for (String line : verifiedText(manifest).lines().toList()) {
            number++;
            try {
                if (!line.isBlank()) {
                    files.add(entry(JsonValue.parseObject(line), manifest.resolveSibling(DATA)));
                }
            } catch (BadRowException bad) {
                throw CommandFailure.usage(
                        new Row.Origin(manifest.toString(), number) + ": " + bad.text() + "; nothing was written",
                        "download a full export in the format DynamoDB JSON");
            }
        }
        return files;
    }

    private static DynamoDataFile entry(JsonValue.Members fields, Path data) throws BadRowException {
        String key = fields.text("dataFileS3Key");
        String file = key.substring(key.lastIndexOf('/') + 1);
        if (!file.matches("\\w[\\w.-]*")) {
            throw new BadRowException("'dataFileS3Key' names no file");
        }
        if (key.endsWith("AWSDynamoDB/data/" + file)) {
            throw new BadRowException("this is an incremental export, and only a full one can be imported");
        }
        if (file.endsWith(".ion.gz")) {
            throw new BadRowException("this export is in the format Amazon Ion");
        }
        Path packed = data.resolve(file);
        Path unpacked = data.resolve(file.replaceFirst("\\.gz$", ""));
        return new DynamoDataFile(
                !Files.exists(packed) && Files.exists(unpacked) ? unpacked : packed,
                itemCount(fields),
                fields.text("md5Checksum"));
    }

    private static OptionalLong itemCount(JsonValue.Members fields) throws BadRowException {
        String count = fields.text("itemCount");
        if (!count.matches("\\d{0,15}")) {
            throw new BadRowException("'itemCount' is no number of items: " + BadRowException.quote(count));
        }
        return count.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(count));
    }

    /** Returns whether the summary confirms that the files hold all items. */
    private static boolean checkSummary(
            Path summary, List<DynamoDataFile> files, Instant now, Consumer<String> warnings) throws IOException {
        try {
            JsonValue.Members fields = JsonValue.parseObject(verifiedText(summary));
            String time = fields.text("exportTime");
            if (!time.isEmpty() && Instant.parse(time).isBefore(now.minus(RECENT))) {
                warnings.accept("the export shows the table as it was at " + time + ", and lacks all later writes");
            }
            OptionalLong total = itemCount(fields);
            if (total.isEmpty() || files.stream().anyMatch(file -> file.items().isEmpty())) {
                return false;
            }
            long listed =
                    files.stream().mapToLong(file -> file.items().getAsLong()).sum();
            if (listed != total.getAsLong()) {
                throw DynamoDataFile.damaged(summary + " counts " + total.getAsLong() + " items, and the files in "
                        + NAME + " have " + listed);
            }
            return true;
        } catch (BadRowException | DateTimeParseException bad) {
            throw DynamoDataFile.damaged(summary + ": " + bad.getMessage());
        }
    }

    private static void requireAllListed(Path manifest, List<DynamoDataFile> files) throws IOException {
        // Even the export of an empty table has a data file.
        if (files.isEmpty()) {
            throw DynamoDataFile.damaged(manifest + " lists no data file");
        }
        Set<Path> listed = files.stream().map(DynamoDataFile::path).collect(Collectors.toSet());
        Path data = manifest.resolveSibling(DATA);
        if (Files.isDirectory(data)) {
            try (Stream<Path> present = Files.list(data)) {
                for (Path file : present.sorted().toList()) {
                    if (String.valueOf(file.getFileName()).matches("\\w[\\w-]*\\.json\\.gz")
                            && !listed.contains(file)) {
                        throw DynamoDataFile.damaged(manifest + " does not list the data file " + file.getFileName());
                    }
                }
            }
        }
    }
}
