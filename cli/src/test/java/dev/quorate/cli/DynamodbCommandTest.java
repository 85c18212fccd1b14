package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.terminal.NewToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code kvctl dynamodb} refuses before it listens. The node has too low a level, so no gateway starts. */
final class DynamodbCommandTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "--listen 0.0.0.0:0, 2, without a signature",
        "--listen 0.0.0.0:0 --credentials-file keys, 2, without TLS",
        "--listen 0.0.0.0:0 --credentials-file keys --listen-certificate gateway.pem, 1, needs level 12",
        "--token-file token, 2, add --credentials-file",
        "--token-file token --credentials-file keys, 1, needs level 12",
        "--token-file token --insecure, 1, needs level 12",
        "--credentials-file missing, 2, it does not exist",
        "--credentials-file token, 2, line 1 must have an access key and its secret",
        "--namespace a/b, 2, --namespace"
    })
    void aMistakeEndsTheStart(String options, int exitCode, String message) throws IOException {
        Files.writeString(
                folder.resolve("gateway.pem"),
                Authority.create(Instant.now())
                        .issueNode(List.of("localhost"), Instant.now())
                        .pem());
        Files.writeString(folder.resolve("keys"), "shop hush\n");
        Files.writeString(folder.resolve("token"), NewToken.draw().text());
        try (FakeBuckets node = new FakeBuckets()) {
            node.level = 11;

            Run run =
                    Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint()), "", ("dynamodb " + options).split(" "));

            assertThat(run.err()).contains(message).doesNotContain("hush", "qt_");
            assertThat(run.exitCode()).isEqualTo(exitCode);
            assertThat(run.out()).isEmpty();
        }
    }
}
