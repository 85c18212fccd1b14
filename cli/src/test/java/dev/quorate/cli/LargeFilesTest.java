package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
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
        "large, 16 MiB, put key @large",
        "large, 16 MiB, txn large",
        "large, 4 KiB, get key --token-file large",
        "large, 1 MiB, cert ca --add-to large",
        "large, 112 KiB, bucket create carts --dictionary large",
        "large, 16 MiB, cluster init --like large",
        "large, 1 MiB, redis --bucket web --password-file large",
        "large, 1 MiB, dynamodb --credentials-file large",
        "large, 1 MiB, import --from rediss://127.0.0.1:1 --from-ca large",
        "large, 1 MiB, watch --cursor-file large",
        "large, 4 MiB, autoscale run --machines kubernetes --installation large --api-server https://127.0.0.1:1 --namespace shop --service-account .",
        "manifest-files.json, 32 MiB, import .",
        "backup.json, 96 MiB, backup verify .",
        "large, 96 MiB, snapshot plan large --same-addresses --out plan.json"
    })
    void aFileOfOneByteTooManyIsRefusedWithItsNameAndLimit(String name, String limit, String command)
            throws IOException {
        long bytes = (Long.parseLong(limit.replaceAll("\\D", "")) << (limit.endsWith("MiB") ? 20 : 10)) + 1;
        try (RandomAccessFile sparse = new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            sparse.setLength(bytes);
        }

        Run run = run(command);

        assertThat(run.err()).contains(name + " has " + bytes + " bytes, and ", "at most " + limit);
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
    @Tag("full")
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
