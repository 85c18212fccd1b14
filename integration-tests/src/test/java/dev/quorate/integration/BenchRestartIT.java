package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.Programs.Ended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with TLS and two loops stops and starts under the load of the Java SDK. */
final class BenchRestartIT {
    @Test
    void aRestartFailsNoRequest(@TempDir Path folder) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(System.getProperty("repository") + "/kvctl", "bench", "restart"));
        command.addAll(List.of(
                "--key-count=500", "--warm-up=100ms", "--rate=100", "--quiet=1s", "--restarts=1", "--timeout=30s"));
        command.addAll(List.of("--variant=cold:QUORATE_WARM_UP=0s", "--timeline=seconds.csv", "-o", "json"));
        Map<String, String> environment = Map.of(
                "KVCTL_BUILD",
                "never",
                "KVNODE_OPTS",
                "-XX:TieredStopAtLevel=1",
                "QUORATE_HANDOFF_SETTLE",
                "0s",
                "QUORATE_HANDOFF_JITTER",
                "0s");

        Ended ended = Programs.run(command, environment, folder, Duration.ofMinutes(5));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out())
                .contains("\"variant\":\"cold\"", "\"failures\":0,")
                .doesNotContain("\"operations\":0,");
        assertThat(folder.resolve("seconds.csv")).content().contains(",quiet,", ",away,", ",starting,", ",replay,");
    }
}
