package dev.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class FailureReportTest {
    private static final MavenModule SERVER = new MavenModule(Path.of("."), "node/server");

    /** Surefire leaves out nested classes. */
    static final class Sample {
        @Test
        void passes() {
            System.out.println("nobody needs this");
        }

        @Test
        void fails() {
            System.out.println("seed 17");
            for (int line = 1; line <= 1000; line++) {
                System.err.println("log " + line);
            }
            throw new AssertionError();
        }
    }

    @Test
    void aFailureShowsTheBeginningAndTheEndOfItsOwnOutputAndItsCommand() {
        ByteArrayOutputStream console = new ByteArrayOutputStream();
        PrintStream out = System.out;

        LauncherFactory.create(LauncherConfig.builder()
                        .enableLauncherSessionListenerAutoRegistration(false)
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Sample.class))
                                .build(),
                        new FailureReport(SERVER, new PrintStream(console, true, UTF_8)));

        assertThat(console.toString(UTF_8))
                .startsWith("\nFAILED in node/server: fails()\n  | seed 17\n  | log 1\n")
                .contains("  | log 19\n  | (681 more lines)\n  | log 701\n")
                .endsWith("  | log 1000\nrepeat: ./mvnw package -pl node/server -am"
                        + " -Dtest='FailureReportTest$Sample#fails'\n")
                .doesNotContain("nobody");
        assertThat(System.out).isSameAs(out);
    }

    @Test
    void anIntegrationTestIsRepeatedWithoutTheUnitTests() {
        assertThat(SERVER.commandFor("dev.quorate.KillIT", ""))
                .isEqualTo("./mvnw verify -pl node/server -am -Dtest=none -Dit.test='KillIT'");
    }

    @Test
    void processorTimeIncludesTheChildrenWhateverTheProgramIsCalled() {
        assertThat(ProcessorTime.parse("7 (a) b) S 1 7 7 0 -1 0 9 9 9 9 100 20 3 1 20 0 1"))
                .isEqualTo(Duration.ofMillis(1240));
    }
}
