package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong file is a mistake of usage, however large it is. */
class LargeFilesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "large, put key @large",
        "large, txn large",
        "large, get key --token-file large",
        "large, cert ca --add-to large",
        "large, bucket create carts --dictionary large",
        "large, cluster init --like large",
        "large, redis --bucket web --password-file large",
        "large, dynamodb --credentials-file large",
        "large, import --from rediss://127.0.0.1:1 --from-ca large",
        "manifest-files.json, import .",
        "backup.json, backup verify .",
        "large, snapshot plan large --same-addresses --out plan.json"
    })
    void aFileOfAGigabyteIsRefusedWithItsNameAndSize(String name, String command) throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            sparse.setLength(1 << 30);
        }

        Run run = run(command);

        assertThat(run.err()).contains(name + " has 1073741824 bytes, and ");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"put key @/dev/zero", "cluster init --like /dev/zero", "redis --bucket web --password-file /dev/zero"})
    void aDeviceWithoutAnEndIsRefused(String command) throws IOException {
        Run run = run(command);

        assertThat(run.err()).contains("/dev/zero has more than ", "next: ");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @Test
    void anImportEndsAtALineWithoutAnEnd() throws IOException {
        Run run = run("import /dev/zero --format jsonl");

        assertThat(run.err()).contains("/dev/zero, line 1: the line has more than 64000000 characters");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    @Test
    void aBootstrapFileWithVeryDeepBracketsIsRefused() throws IOException {
        Files.writeString(folder.resolve("deep.yaml"), "storage: " + "[".repeat(20_000) + "]".repeat(20_000));

        Run run = run("cluster init --like deep.yaml --members 127.0.0.1:7500 --out conf");

        assertThat(run.err()).contains("deep.yaml:1: lists and mappings are nested more than 64 levels deep");
        assertThat(run.exitCode()).isEqualTo(2);
    }

    private Run run(String command) throws IOException {
        try (FakeBuckets node = new FakeBuckets()) {
            return Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint()), "", command.split(" "));
        }
    }
}
