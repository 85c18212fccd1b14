package dev.quorate.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import site.ycsb.Client;

class LoadPhaseTest {
    /** Nothing listens there. */
    private static final String ADDRESS = "127.0.0.1:" + FreePorts.next();

    private record Result(int exitCode, String output) {}

    private static Result ycsb(String phase, String... properties) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Client.class.getName(),
                phase,
                "-db",
                QuorateDb.class.getName(),
                "-P",
                "workloads/a.properties"));
        for (String property : properties) {
            command.addAll(List.of("-p", property));
        }
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    @Test
    @Tag("full")
    void aLoadThatEndsEarlyIsAFailure() throws Exception {
        Result load =
                ycsb("-load", "quorate.nodes=" + ADDRESS, "quorate.timeout=200", "quorate.patience=0", "recordcount=3");
        assertThat(load.exitCode()).as(load.output()).isEqualTo(1);
        assertThat(load.output()).contains("the load is incomplete: it ended at usertable/user");
    }

    @Test
    @Tag("full")
    void aRunThatCannotBeginIsAFailure() throws Exception {
        Result run = ycsb("-t", "quorate.node=" + ADDRESS);
        assertThat(run.exitCode()).as(run.output()).isEqualTo(1);
        assertThat(run.output()).contains("there is no property quorate.node");
    }

    @Test
    void anInsertThatYcsbRepeatsWithSuccessIsNotMissing() {
        LoadPhase load = new LoadPhase();
        load.inserted("a", false);
        assertThat(load.complete()).isFalse();
        load.inserted("a", true);
        assertThat(load.complete()).isTrue();
    }

    @Test
    void pausesGrowToASecond() {
        assertThat(LoadPhase.pauseMillis(0)).isEqualTo(50);
        assertThat(LoadPhase.pauseMillis(3)).isEqualTo(400);
        assertThat(LoadPhase.pauseMillis(1000)).isEqualTo(1000);
    }
}
