package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.server.zstd.Carts;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The command line without a process of its own: what scripts and people get back. */
@Isolated("the command run sets the handler of uncaught exceptions, and the level of the log")
class KvnodeTest {
    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Thread.UncaughtExceptionHandler usualHandler = Thread.getDefaultUncaughtExceptionHandler();

    /** That of a node may end the process. */
    @AfterEach
    void restoreHandler() {
        Thread.setDefaultUncaughtExceptionHandler(usualHandler);
    }

    @Test
    void aTemplateIsWrittenForItsOwnerOnlyAndPassesTheCheck() throws Exception {
        Path file = folder.resolve("kvnode.yaml");

        assertThat(run("config", "template", "--out", file.toString())).isEqualTo(Kvnode.EXIT_OK);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(run("config", "check", file.toString())).isEqualTo(Kvnode.EXIT_OK);
        assertThat(out.toString()).contains("valid; node n1 of 1");
        assertThat(run("config", "template", "--out", file.toString())).isEqualTo(Kvnode.EXIT_FAILURE);
        assertThat(err.toString()).contains("already exists");
    }

    @Test
    void twoTemplatesAreTwoClusters() {
        run("config", "template");
        String first = out.toString();
        out.getBuffer().setLength(0);
        run("config", "template");

        assertThat(out.toString()).isNotEqualTo(first).hasSameSizeAs(first);
    }

    @Test
    void theEffectiveSettingsHideTheSecret() throws Exception {
        Path file = folder.resolve("kvnode.yaml");
        run("config", "template", "--out", file.toString());

        assertThat(run("config", "show", file.toString())).isEqualTo(Kvnode.EXIT_OK);
        assertThat(out.toString()).contains("clusterKey: \"***\"", "memoryTable: 32MiB");
    }

    @Test
    void aBadConfigurationIsAUsageErrorWithAMessage() throws Exception {
        Path file = folder.resolve("kvnode.yaml");
        Files.writeString(file, "node: n1\nnoed: n2\n");

        assertThat(run("config", "check", file.toString())).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(run("run", "--config", file.toString())).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString())
                .contains(file + ":2: noed is not a setting; did you mean 'node'?")
                .doesNotContain("Exception", "\tat ");
    }

    @ParameterizedTest
    @CsvSource({
        "config check FILE, 4 MiB",
        "config show FILE, 4 MiB",
        "run --config FILE, 4 MiB",
        "restore --plan FILE --node n1, 96 MiB",
        "config dictionary --out OUT FILE, 16 MiB"
    })
    void aFileBeyondItsLimitIsAUsageError(String command, String limit) throws Exception {
        Path large = folder.resolve("large");
        try (RandomAccessFile sparse = new RandomAccessFile(large.toFile(), "rw")) {
            sparse.setLength(1 << 30);
        }
        for (Path file : List.of(large, Path.of("/dev/zero"))) {
            Map<String, String> names =
                    Map.of("FILE", file.toString(), "OUT", folder.resolve("out").toString());
            String[] words = Stream.of(command.split(" "))
                    .map(word -> names.getOrDefault(word, word))
                    .toArray(String[]::new);

            assertThat(run(words)).isEqualTo(Kvnode.EXIT_USAGE);
        }
        assertThat(err.toString())
                .contains(
                        large + " has 1073741824 bytes, and ",
                        "/dev/zero has more than ",
                        "at most " + limit,
                        "Next: ");
    }

    @Test
    void aConfigurationWithVeryDeepBracketsIsAUsageError() throws Exception {
        Path file =
                Files.writeString(folder.resolve("deep.yaml"), "storage: " + "[".repeat(20_000) + "]".repeat(20_000));

        assertThat(run("config", "check", file.toString())).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString()).startsWith(file + ":1: lists and mappings are nested more than 64 levels deep");
    }

    @Test
    @Tag("full")
    void samplesBeyondThoseThatTrainTheDictionaryAreMeasuredToo() throws Exception {
        StringBuilder lines = new StringBuilder();
        int count = 0;
        while (lines.length() < 17 << 20) {
            lines.append(Carts.cart(count++)).append('\n');
        }
        Path carts = Files.writeString(folder.resolve("carts"), lines);

        assertThat(run("config", "dictionary", "--out=" + carts + ".zdict", "--lines", carts.toString()))
                .isEqualTo(Kvnode.EXIT_OK);
        assertThat(out.toString()).contains(" " + count + " samples ", " " + (Files.size(carts) - count) + " bytes;");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(carts + ".zdict"))))
                .isEqualTo("rw-------");
    }

    @Test
    void anAuthorityThatOthersCanReadIsAUsageError() throws Exception {
        Path ca = Files.writeString(
                folder.resolve("ca.pem"), Authority.create(Instant.now()).pem());
        Files.setPosixFilePermissions(ca, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run("run", "--ca=" + ca, "--seeds=127.0.0.1", "--dir=" + folder.resolve("data")))
                .isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString()).contains("chmod 600");
    }

    @Test
    void wrongOptionsAreUsageErrors() {
        assertThat(run()).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(run("run")).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(run("config")).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(run("rnu")).isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString())
                .contains("--config", "Unmatched argument at index 0: 'rnu'")
                .doesNotContain("\tat ");
    }

    @Test
    void aFailedStartIsOneLine() throws Exception {
        Path file = folder.resolve("kvnode.yaml");
        run("config", "template", "--out", file.toString());
        Path blocked = Files.createFile(folder.resolve("data"));

        assertThat(run("run", "--config", file.toString())).isEqualTo(Kvnode.EXIT_FAILURE);
        assertThat(err.toString()).contains("kvnode: ", blocked.toString()).doesNotContain("\tat ");
        assertThat(err.toString().lines()).hasSize(1);
    }

    @Test
    void aDictionaryIsMadeFromFilesOrLines() throws Exception {
        List<String> files = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            String cart = Carts.cart(i);
            files.add(Files.writeString(folder.resolve("cart" + i), cart).toString());
            lines.append(cart).append('\n');
        }
        Path all = Files.writeString(folder.resolve("carts"), lines);
        Path fromFiles = folder.resolve("files.zdict");
        Path fromLines = folder.resolve("lines.zdict");

        assertThat(run("config", "dictionary", "--size=4KiB", "--out=" + fromLines, "--lines", all.toString()))
                .isEqualTo(Kvnode.EXIT_OK);
        assertThat(out.toString()).contains("compresses the 500 samples");
        files.addAll(0, List.of("config", "dictionary", "--size=4KiB", "--out=" + fromFiles));
        assertThat(run(files.toArray(String[]::new))).isEqualTo(Kvnode.EXIT_OK);
        assertThat(fromFiles).hasSameBinaryContentAs(fromLines);
    }

    @Test
    void samplesInLinesAreReadInTheirEncoding() throws Exception {
        StringBuilder carts = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            carts.append(Carts.cart(i)).append("für Müller\n");
        }
        String lines = carts.toString();
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put("plain", lines.getBytes(StandardCharsets.UTF_8));
        files.put("marked", ("\ufeff" + lines).getBytes(StandardCharsets.UTF_8));
        files.put("windows", lines.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
        files.put("utf16", lines.getBytes(StandardCharsets.UTF_16));
        files.put("spaced", ("\n" + lines + "  \n\n").getBytes(StandardCharsets.UTF_8));
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path samples = Files.write(folder.resolve(file.getKey()), file.getValue());
            assertThat(run(
                            "config",
                            "dictionary",
                            "--size=4KiB",
                            "--out=" + samples + ".zdict",
                            "--lines",
                            samples + ""))
                    .isEqualTo(Kvnode.EXIT_OK);
            assertThat(folder.resolve(file.getKey() + ".zdict"))
                    .as(file.getKey())
                    .hasSameBinaryContentAs(folder.resolve("plain.zdict"));
        }
        assertThat(out.toString().lines()).hasSize(files.size()).allMatch(line -> line.contains(" 500 samples "));

        Path latin = Files.writeString(folder.resolve("latin"), "cart\n" + lines, StandardCharsets.ISO_8859_1);
        assertThat(run("config", "dictionary", "--out=" + latin + ".zdict", "--lines", latin.toString()))
                .isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString()).contains("latin:2: not UTF-8").doesNotContain("\tat ");
    }

    @Test
    void aDictionaryNeedsSamplesAndASizeWithinBounds() throws Exception {
        Path one = Files.writeString(folder.resolve("cart"), Carts.cart(1));
        Path dictionary = folder.resolve("carts.zdict");

        assertThat(run("config", "dictionary", "--out", dictionary.toString(), one.toString()))
                .isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString())
                .contains("from 1 samples", "a thousand or more")
                .doesNotContain("\tat ");
        assertThat(dictionary).doesNotExist();
        assertThat(run("config", "dictionary", "--size=1MiB", "--out", dictionary.toString(), one.toString()))
                .isEqualTo(Kvnode.EXIT_USAGE);
        assertThat(err.toString()).contains("--size must be 256B to 112KiB, not 1MiB");
    }

    @Test
    void helpNamesTheExitCodes() {
        assertThat(run("--help")).isEqualTo(Kvnode.EXIT_OK);
        assertThat(out.toString()).contains("Exit codes: 0", "config template --out");
        assertThat(run("--version")).isEqualTo(Kvnode.EXIT_OK);
    }

    private int run(String... arguments) {
        CommandLine command = Kvnode.commandLine();
        command.setOut(new PrintWriter(out, true));
        command.setErr(new PrintWriter(err, true));
        return command.execute(arguments);
    }
}
