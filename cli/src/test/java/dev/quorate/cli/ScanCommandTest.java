package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanCommandTest {
    private static final String CONTINUE = "continue with: kvctl ";

    @TempDir
    Path folder;

    private FakeBuckets node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeBuckets();
        List.of("a", "b", "c", "d", "e").forEach(key -> node.store("default", key, key + key));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Run kvctl(String... arguments) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", node.endpoint()), "", arguments);
    }

    private Run continued(Run stopped) {
        return kvctl(stopped.err()
                .substring(stopped.err().indexOf(CONTINUE) + CONTINUE.length())
                .strip()
                .split(" "));
    }

    @Test
    void printsALineForEachValueAndNothingElse() {
        assertThat(kvctl("scan")).isEqualTo(new Run(0, "a\taa\nb\tbb\nc\tcc\nd\tdd\ne\tee\n", ""));
        assertThat(kvctl("scan", "--prefix", "e", "--keys-only", "--r", "3")).isEqualTo(new Run(0, "e\n", ""));
        assertThat(node.received(ScanRequest.class))
                .last()
                .matches(request -> request.getOptions().getR() == 3);
        assertThat(kvctl("scan", "-b", "empty")).isEqualTo(new Run(0, "", ""));
    }

    @Test
    void keepsEveryByteOfKeysAndValues() {
        ByteString binary = ByteString.copyFrom(new byte[] {0, (byte) 0xff});
        node.store("odd", binary, FakeNode.sibling("two\nlines", ""));
        node.store("odd", "k", "x".repeat(100), Instant.parse("2040-01-02T03:04:05Z"));
        node.store("odd", "k", "a (base64)");

        assertThat(kvctl("scan", "--all-buckets").out())
                .startsWith("default\ta\taa\n")
                .endsWith("odd\tAP8= (base64)\tdHdvCmxpbmVz (base64)\n"
                        + "odd\tk\t" + "x".repeat(100) + "\t2040-01-02T03:04:05Z\n"
                        + "odd\tk\tYSAoYmFzZTY0KQ== (base64)\n");
        assertThat(kvctl("scan", "-b", "odd", "--key-as", "base64", "--prefix", "AA==", "-o", "json")
                        .out())
                .startsWith("{\"bucket\":\"odd\",\"keyBase64\":\"AP8=\",\"siblings\":[{\"deleted\":false,"
                        + "\"value\":\"two\\nlines\",\"valueBase64\":\"dHdvCmxpbmVz\"")
                .contains("\"context\":")
                .hasLineCount(1);
    }

    @Test
    void atItsLimitItPrintsTheCommandThatContinues() {
        Run first = kvctl("-o", "table", "scan", "--keys-only", "--limit", "1");
        Run second = continued(first);
        Run third = continued(second);

        assertThat(first.exitCode()).isZero();
        assertThat(first.out() + second.out() + third.out()).isEqualTo("a\nb\nc\n");
        assertThat(third.err())
                .startsWith("stopped after 1 key; continue with: kvctl -o table scan --keys-only --limit 1 --resume ")
                .containsOnlyOnce("--resume");
        assertThat(kvctl("scan", "--keys-only", "--limit", "3").out()).isEqualTo("a\nb\nc\n");
        assertThat(kvctl("scan", "--limit", "5").err()).isEmpty();
    }

    @Test
    void afterAFailureItContinuesWithThePageThatFailed() {
        node.pagesLeft = 1;
        Run failed = kvctl("scan", "--keys-only");

        assertThat(failed.exitCode()).isEqualTo(5);
        assertThat(failed.out()).isEqualTo("a\nb\n");
        assertThat(failed.err()).contains("[QUORUM_NOT_MET]");
        assertThat(continued(failed)).isEqualTo(new Run(0, "c\nd\ne\n", ""));
    }

    @Test
    void theCommandThatContinuesIsQuotedForAShell() {
        node.pagesLeft = 0;
        assertThat(kvctl("scan", "--prefix", "it's me").err()).endsWith(CONTINUE + "scan --prefix 'it'\\''s me'\n");
    }

    @ParameterizedTest
    @CsvSource({
        "--all-buckets -b default, exclude each other",
        "--limit 0, --limit must be at least 1",
        "--resume=, --resume is empty",
        "--resume !, not a valid token",
        "-c local-quorum, no local quorum"
    })
    void wrongOptionsSendNothing(String options, String message) {
        Run run = kvctl(("scan " + options).split(" "));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(message);
        assertThat(node.requests).isEmpty();
    }
}
