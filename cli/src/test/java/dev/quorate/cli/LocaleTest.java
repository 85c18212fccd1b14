package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process of its own, since what arguments become depends on the locale in which the JVM starts. */
@Tag("full")
@StartsProcesses
class LocaleTest {
    /** As in the root {@code pom.xml}, these only save time. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m"
            + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

    @TempDir
    Path folder;

    private FakeNode node;

    @BeforeEach
    void start() {
        node = new FakeNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private record Ended(int exitCode, ByteString out, String err) {}

    /** @param arguments for a shell, which makes any bytes: {@code $(printf 'caf\351')} */
    private Ended kvctl(String locale, String arguments) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path err = folder.resolve("err");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "exec \"$JAVA\" " + QUICK_START + " dev.quorate.cli.Kvctl " + arguments);
        builder.environment()
                .putAll(Map.of(
                        "JAVA",
                        java,
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "LC_ALL",
                        locale,
                        "KVCTL_ENDPOINTS",
                        node.endpoint(),
                        "KVCTL_TIMEOUT",
                        Run.TIMEOUT));
        builder.directory(folder.toFile()).redirectError(err.toFile());
        Process process = builder.start();
        ByteString out = ByteString.copyFrom(process.getInputStream().readAllBytes());
        return new Ended(process.waitFor(), out, new String(Files.readAllBytes(err), StandardCharsets.UTF_8));
    }

    private static ByteString latin1(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "C.UTF-8", "xx_XX.UTF-8"})
    void whatWasTypedIsWhatIsSent(String locale) throws Exception {
        assertThat(kvctl(locale, "put собака \"$(printf 'caf\\351')\"").exitCode())
                .isZero();
        assertThat(node.puts).singleElement().satisfies(put -> {
            assertThat(put.getKey()).isEqualTo(ByteString.copyFromUtf8("собака"));
            assertThat(put.getValue()).isEqualTo(latin1("caf\u00e9"));
        });
    }

    @Test
    void keysThatAreNotUtf8AreToldAsTheyAreWritten() throws Exception {
        Ended missing = kvctl("C", "get \"$(printf 'caf\\351')\" -o json");
        assertThat(node.gets).extracting(GetRequest::getKey).containsExactly(latin1("caf\u00e9"));
        assertThat(missing.exitCode()).isEqualTo(4);
        assertThat(missing.out().toStringUtf8())
                .startsWith("{\"bucket\":\"default\",\"keyBase64\":\"Y2Fm6Q==\",\"found\":false");
    }

    @Test
    void filesAreReadWhateverTheirNameIs() throws Exception {
        try (Stream<String> names = Stream.of("käse", "$(printf 'caf\\351')", "a b")) {
            for (String name : names.toList()) {
                new ProcessBuilder("sh", "-c", "printf %s \"" + name + "\" >\"" + name + "\"")
                        .directory(folder.toFile())
                        .start()
                        .waitFor();
                assertThat(kvctl("C", "put file \"@" + name + "\"").exitCode()).isZero();
            }
        }
        assertThat(node.puts)
                .extracting(PutRequest::getValue)
                .containsExactly(ByteString.copyFromUtf8("käse"), latin1("caf\u00e9"), ByteString.copyFromUtf8("a b"));
    }

    @Test
    void outputThatCannotBeWrittenIsAFailure() throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/full")));
        Ended result = kvctl("C", "version >/dev/full");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("standard output is incomplete: No space left on device");
        assertThat(kvctl("C", "completion bash | true").err()).doesNotContain("standard output");
    }
}
