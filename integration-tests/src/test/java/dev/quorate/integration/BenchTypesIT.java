package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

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

/** Whether {@code kvctl bench types} runs to its end, with etcd if that is installed. What it measures here means nothing. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
final class BenchTypesIT {
    @Test
    void measuresEveryTypeWithoutAFailure(@TempDir Path folder) throws Exception {
        boolean withEtcd =
                Programs.run(List.of("sh", "-c", "command -v etcd"), Map.of()).exitCode() == 0;
        List<String> command = new ArrayList<>(List.of(System.getProperty("repository") + "/kvctl", "bench", "types"));
        command.addAll(List.of(
                "--keys=200", "--in-flight=8", "--rounds=2", "--warm-up=0", "--duration=100ms", "--timeout=30s"));
        command.addAll(withEtcd ? List.of("--etcd=etcd") : List.of());

        Ended ended = Programs.run(command, Map.of("KVCTL_BUILD", "never"), folder, Duration.ofMinutes(5));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out().lines().filter(line -> line.contains(" %|")))
                .hasSize(withEtcd ? 19 : 16)
                .allSatisfy(row -> assertThat(row).endsWith("|0|"));
        assertThat(folder.resolve(".quorate/types-etcd")).doesNotExist();
    }
}
