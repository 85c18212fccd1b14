package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.integration.Programs.Ended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Whether {@code kvctl bench scale} runs to its end. What it measures here means nothing. */
@Timeout(value = 11, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
final class BenchScaleIT {
    @Test
    void measuresEveryCase(@TempDir Path folder) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("repository") + "/kvctl", "bench", "scale"));
        command.addAll(List.of("--keys", "1000", "--duration", "100ms", "--warm-up", "1ms", "--timeout", "30s"));

        Map<String, String> environment = Map.of("KVCTL_BUILD", "never", "QUORATE_LOOPS", "");
        Ended ended = Programs.run(command, environment, folder, Duration.ofMinutes(10));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out().lines().filter(line -> line.contains(" keys, "))).hasSize(8);
        assertThat(ended.out()).contains("Nodes: level " + Feature.LATEST_LEVEL + ", TLS and a token, 2 event loops.");
    }
}
