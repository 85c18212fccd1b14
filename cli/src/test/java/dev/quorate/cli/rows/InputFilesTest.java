package dev.quorate.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files and exports of DynamoDB that are incomplete are found before their first row is read. */
final class InputFilesTest {
    private static final String EXPORT = "orders/AWSDynamoDB/01-a/";
    private static final String FIRST = EXPORT + "data/first.json.gz";
    private static final String SECOND = EXPORT + "data/second.json.gz";
    private static final String EMPTY = EXPORT + "data/empty.json.gz";
    private static final String MANIFEST = EXPORT + "manifest-files.json";
    private static final String SUMMARY = EXPORT + "manifest-summary.json";
    private static final String[] VALUES = {"a=a", "b=b", "c=c", "d=d"};

    @TempDir
    Path folder;

    @BeforeEach
    void export() throws Exception {
        write(
                MANIFEST,
                entry(FIRST, 2, Reading.gzip(items("a", "b")))
                        + entry(EMPTY, 0, new byte[0])
                        + entry(SECOND, 2, Reading.gzip(items("c", "d"))));
        write(EXPORT + "manifest-files.md5", md5(MANIFEST));
        summarize(Instant.now());
    }

    @Test
    void aWholeExportIsReadWithoutAWarning() throws Exception {
        for (Reading reading : List.of(read("orders"), read(EXPORT), read(FIRST, EMPTY, SECOND))) {
            reading.gives(VALUES);
            assertThat(reading.warnings).isEmpty();
        }
    }

    @Test
    void aDataFileThatDiffersFromTheManifestIsNamed() throws Exception {
        byte[] whole = Files.readAllBytes(folder.resolve(SECOND));
        for (Map.Entry<String, byte[]> damage : List.of(
                Map.entry("counts 2 items, and the file has 0", new byte[0]),
                Map.entry("counts 2 items, and the file has 1", Reading.gzip(items("c"))),
                Map.entry("counts 2 items, and the file has 0", new byte[whole.length]),
                Map.entry("counts 2 items, and the file has 1", "<Error>AccessDenied</Error>".getBytes(UTF_8)),
                Map.entry("MD5 checksum", Reading.gzip(items("c", "x"))),
                Map.entry("truncated", Arrays.copyOf(whole, whole.length - 1)))) {
            write(SECOND, damage.getValue());
            for (List<String> names : List.of(List.of("orders"), List.of(FIRST, "./" + SECOND))) {
                assertThatThrownBy(() -> source(names))
                        .isInstanceOf(CommandFailure.class)
                        .hasMessageContainingAll("second.json.gz", damage.getKey(), "nothing was written");
            }
        }
    }

    @Test
    void aManifestThatLostALineIsFoundByEachOfThreeChecks() throws Exception {
        write(MANIFEST, Files.readAllLines(folder.resolve(MANIFEST)).get(0) + "\n");
        refuses("manifest-files.json: its MD5 checksum");
        Files.delete(folder.resolve(EXPORT + "manifest-files.md5"));
        refuses("counts 4 items, and the files in manifest-files.json have 2");
        Files.delete(folder.resolve(SUMMARY));
        refuses("does not list the data file empty.json.gz");
        write(MANIFEST, "");
        refuses("lists no data file");
    }

    @Test
    void anEmptyDataFileIsNamedAlsoIfTheManifestHasNoCounts() throws Exception {
        write(MANIFEST, Files.readString(folder.resolve(MANIFEST)).replace("\"itemCount\":2,", ""));
        write(EXPORT + "manifest-files.md5", md5(MANIFEST));
        read("orders").gives(VALUES);
        write(SECOND, "");
        refuses("second.json.gz: the gzip data is truncated");
    }

    @Test
    void aDamagedSummaryIsNamed() throws Exception {
        write(SUMMARY, "");
        refuses("manifest-summary.json: its MD5 checksum");
        Files.delete(folder.resolve(EXPORT + "manifest-summary.md5"));
        refuses("manifest-summary.json: invalid JSON");
    }

    @Test
    void anotherFormatIsRefusedByItsName() throws Exception {
        write(MANIFEST, entry(EXPORT + "data/first.ion.gz", 2, new byte[0]));
        Files.delete(folder.resolve(EXPORT + "manifest-files.md5"));
        refuses("Amazon Ion");
    }

    @Test
    void unpackedDataFilesAreStillCounted() throws Exception {
        write(FIRST, items("a", "b"));
        Files.delete(folder.resolve(SECOND));
        write(SECOND.replace(".gz", ""), items("c", "d"));
        Reading reading = read("orders");
        reading.gives(VALUES);
        reading.warns("unpacked");
        write(FIRST, items("a"));
        refuses("the file has 1");
    }

    @Test
    void aPartOfAnExportIsRefusedAndAnOldOneGetsAWarning() throws Exception {
        assertThatThrownBy(() -> read(FIRST)).hasMessageContaining("leaves out 2 of the export's 3 data files");
        summarize(Instant.parse("2020-11-04T07:28:34.028Z"));
        read("orders").warns("as it was at 2020-11-04T07:28:34.028Z");
    }

    @Test
    void anEmptyFileAmongOthersIsNamed() throws Exception {
        write("My files (copy 2)/ONE.CSV", "id\na\n");
        write("empty.csv", "");
        write("header.csv", "id\n");
        Reading reading = read("My files (copy 2)/ONE.CSV", "empty.csv", "header.csv");
        reading.gives("a=a");
        assertThat(reading.warnings).containsExactly("empty.csv has no rows", "header.csv has no rows");
        write("empty.csv.gz", "");
        assertThatThrownBy(() -> source(List.of("empty.csv.gz")))
                .hasMessageContaining("empty.csv.gz: the gzip data is truncated");
    }

    @Test
    void aFileThatIsStillBeingWrittenIsRefused() throws Exception {
        write("growing.csv", "id\na\n");
        FileSource source = source(List.of("growing.csv"));
        Files.writeString(folder.resolve("growing.csv"), "b\n", StandardOpenOption.APPEND);
        assertThatThrownBy(() -> source.readFiles(new Reading()))
                .hasMessageContaining("the size of growing.csv has changed");
    }

    private void refuses(String cause) {
        assertThatThrownBy(() -> source(List.of("orders")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll(cause, "nothing was written");
    }

    private Reading read(String... names) throws InterruptedException {
        Reading reading = new Reading();
        source(List.of(names)).read(reading);
        return reading;
    }

    private FileSource source(List<String> names) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
        return new FileSource(
                names,
                Reading.options("--key-attribute=id", "--value-attribute=id", "--ttl-attribute", ""),
                new Terminal(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), folder, false));
    }

    private void summarize(Instant time) throws Exception {
        write(SUMMARY, "{\n  \"exportTime\": \"" + time + "\",\n  \"s3SseKmsKeyId\": null,\n  \"itemCount\": 4\n}");
        write(EXPORT + "manifest-summary.md5", md5(SUMMARY) + "\n");
    }

    /** Writes a data file, and returns its line of the manifest. */
    private String entry(String name, int items, byte[] content) throws Exception {
        write(name, content);
        return "{\"itemCount\":" + items + ",\"md5Checksum\":\"" + md5(name) + "\",\"dataFileS3Key\":\"" + name
                + "\"}\n";
    }

    private static String items(String... ids) {
        StringBuilder items = new StringBuilder();
        for (String id : ids) {
            items.append("{\"Item\":{\"id\":{\"S\":\"").append(id).append("\"}}}\n");
        }
        return items.toString();
    }

    private String md5(String name) throws Exception {
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(Files.readAllBytes(folder.resolve(name))));
    }

    private void write(String name, String text) throws IOException {
        write(name, text.getBytes(UTF_8));
    }

    private void write(String name, byte[] content) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.write(folder.resolve(name), content);
    }
}
