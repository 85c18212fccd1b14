package dev.quorate.integration.install;

import static dev.quorate.integration.install.VersionsTest.found;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A release is built with the tools that CI tests, and its image runs on the same system. */
final class ToolVersionsTest {
    private static final Path CI = Path.of(".github/workflows/ci.yml");
    private static final Path IMAGE = Path.of("distribution/Dockerfile");

    @Test
    void theImageHasTheDebianAndTheJavaOfCi() throws IOException {
        assertThat(found(IMAGE, "FROM debian:(\\S+)-slim")).hasSize(1).isEqualTo(found(CI, "image: debian:(\\S+)"));
        assertThat(found(IMAGE, "temurin-(\\d+)-jre"))
                .hasSize(1)
                .isEqualTo(found(CI, "(?s)image: debian:.*?java-version: (\\d+)"));
    }

    @Test
    void theChartIsPackedByTheHelmOfCi() throws IOException {
        assertThat(found(Path.of(".github/workflows/release.yml"), "setup-helm@.*\n.*version: v([0-9.]+)"))
                .hasSize(1)
                .isEqualTo(found(Path.of(".ci/tools.sh"), "kubernetes-helm==(\\S+)"));
    }
}
