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

/** Whether the benchmarks of storage and of the change feed run to their ends. What they measure here means nothing. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
final class BenchDataIT {
    @TempDir
    private Path folder;

    @Test
    void aLoadIsScannedAndReadAfterARestart() throws Exception {
        assertThat(bench("load", "--keys=2000", "--duration=200ms"))
                .contains("| 10 |", "Scan of a bucket of 1000 keys", "Cold gets, 64 in flight")
                .doesNotContain("MISSING");
    }

    @Test
    void theCostsOfStorageComeFromMetricsThatTheNodeHas() throws Exception {
        assertThat(bench("storage", "--trials=deep", "--percent=0.2"))
                .containsPattern("writes of each record \\| [2-9]\\.")
                .containsPattern("most files \\| [1-9]")
                .containsPattern("blocks read for a get \\| (0\\.[1-9]|1\\.)");
    }

    @Test
    void aConsumerGetsEveryPut() throws Exception {
        assertThat(bench("changes", "--rounds=1", "--rate=50", "--duration=1s")).contains("50 of 50 were delivered");
    }

    private String bench(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("repository") + "/kvctl", "bench"));
        command.addAll(List.of(arguments));
        command.add("--timeout=60s");
        Ended ended = Programs.run(command, Map.of("KVCTL_BUILD", "never"), folder, Duration.ofMinutes(5));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }
}
