package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.PausesFile;
import dev.quorate.cli.local.ProcessIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow disks and repeated pauses, with a script in place of the node. */
@EnabledOnOs(OS.LINUX)
@StartsProcesses
class DevNodeFaultsTest {
    @TempDir
    Path folder;

    private Run kvctl(String command) {
        return Run.of(folder, Map.of("KVCTL_HOME", folder.toString()), "", command.split(" ", -1));
    }

    private String succeeds(String command) {
        Run run = kvctl(command);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.err();
    }

    private void up(int nodes) throws IOException {
        Path kvnode = Files.writeString(
                folder.resolve("kvnode"), "#!/bin/sh\necho \"reads $KVNODE_DISK_FAULT_FILE\"\nexec sleep 600\n");
        assertThat(kvnode.toFile().setExecutable(true)).isTrue();
        kvctl("dev up --wait 1ms --nodes " + nodes);
    }

    private ClusterFolder cluster() {
        return new ClusterFolder(folder.resolve(".quorate/dev"));
    }

    private ClusterFile.Node first() {
        return cluster().read().orElseThrow().nodes().get(0);
    }

    private JsonObject faults() {
        return JsonParser.parseString(kvctl("dev status -o json").out())
                .getAsJsonObject()
                .getAsJsonArray("nodes")
                .get(0)
                .getAsJsonObject()
                .getAsJsonObject("faults");
    }

    private boolean isPaused() {
        return Objects.requireNonNull(first().process()).paused().orElseThrow();
    }

    private void awaitPaused(boolean paused) {
        await().pollInterval(Duration.ofMillis(7)).until(() -> isPaused() == paused);
    }

    /** Begins a pause that outlasts the test. Returns the processes that make it. */
    private List<ProcessIdentity> pauseForLong() {
        succeeds("dev pause 1 --for 1h --every 2h");
        awaitPaused(true);
        ProcessIdentity pauser =
                PausesFile.running(cluster(), first()).orElseThrow().pauser();
        List<ProcessIdentity> all = new ArrayList<>(List.of(pauser));
        ProcessHandle.of(pauser.pid())
                .orElseThrow()
                .descendants()
                .forEach(child -> ProcessIdentity.of(child.pid()).ifPresent(all::add));
        assertThat(all).hasSize(2);
        return all;
    }

    @AfterEach
    void leaveNothingBehind() {
        kvctl("dev down --wipe");
    }

    @Test
    void aDiskIsSlowedStalledAndHealedThroughTheFileThatTheNodeReads() throws IOException {
        up(1);
        Path control = cluster().diskFault(first());
        await().untilAsserted(() -> assertThat(cluster().log(first())).content().contains("reads " + control));

        assertThat(succeeds("dev disk 1 --delay 100ms")).contains("n1 has a disk with 100 ms delay", "kvctl dev heal");
        assertThat(control).hasContent("100");
        assertThat(faults().get("diskDelayMillis").getAsLong()).isEqualTo(100);

        succeeds("dev disk n1 --stall");
        assertThat(control).hasContent("stalled");
        assertThat(kvctl("dev status").err()).contains("n1 has a stalled disk");

        assertThat(succeeds("dev heal")).isEqualTo("n1 works again (had a stalled disk)\n");
        assertThat(control).isEmptyFile();
        assertThat(faults().keySet()).isEmpty();
    }

    @Tag("full")
    @Test
    void aNodePausesAgainAndAgain() throws IOException {
        up(1);
        assertThat(succeeds("dev pause 1 --for 100ms --every 200ms")).contains("pauses of 100 ms every 200 ms");
        for (int pause = 0; pause < 3; pause++) {
            awaitPaused(true);
            awaitPaused(false);
        }
        assertThat(kvctl("dev status").err()).contains("n1 has pauses of 100 ms every 200 ms");
        assertThat(faults().get("pauseEveryMillis").getAsLong()).isEqualTo(200);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"dev heal", "dev resume 1"})
    void endingThePausesContinuesTheNode(String command) throws IOException {
        up(1);
        List<ProcessIdentity> pausers = pauseForLong();
        succeeds(command);
        assertThat(pausers).noneMatch(ProcessIdentity::alive);
        assertThat(isPaused()).isFalse();
    }

    @Tag("full")
    @Test
    void eachPauseReplacesTheOneBeforeAndHealLeavesOneWithoutAnEnd() throws IOException {
        up(1);
        List<ProcessIdentity> earlier = pauseForLong();
        List<ProcessIdentity> later = pauseForLong();
        assertThat(earlier).noneMatch(ProcessIdentity::alive);
        succeeds("dev pause 1");
        assertThat(later).noneMatch(ProcessIdentity::alive);
        assertThat(succeeds("dev heal")).contains("n1 stays paused");
        assertThat(isPaused()).isTrue();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"dev kill 1", "dev wipe 1", "dev down"})
    void faultsEndWithTheNodeAndLeaveNoProcess(String command) throws IOException {
        up(1);
        succeeds("dev disk 1 --stall");
        List<ProcessIdentity> pausers = pauseForLong();
        assertThat(succeeds(command)).doesNotContain("did not stop");
        assertThat(pausers).noneMatch(ProcessIdentity::alive);
        assertThat(first().alive()).isFalse();
        assertThat(cluster().diskFault(first())).isEmptyFile();
    }

    @Tag("full")
    @Test
    void aNodeThatCrashedStartsWithoutItsFaults() throws IOException {
        up(1);
        succeeds("dev disk 1 --stall");
        List<ProcessIdentity> pausers = pauseForLong();
        ProcessHandle.of(Objects.requireNonNull(first().process()).pid())
                .orElseThrow()
                .destroyForcibly();
        await().until(() -> pausers.stream().noneMatch(ProcessIdentity::alive));
        assertThat(faults().keySet()).isEmpty();
        kvctl("dev start 1 --wait 1ms");
        assertThat(cluster().diskFault(first())).isEmptyFile();
    }

    @Tag("full")
    @Test
    void aNodeContinuesIfItsPauserIsKilled() throws IOException {
        up(1);
        ProcessHandle.of(pauseForLong().get(0).pid()).orElseThrow().destroyForcibly();
        awaitPaused(false);
    }

    @Test
    void noNodeGetsAFaultIfOneOfThemCannot() throws IOException {
        up(2);
        succeeds("dev kill 2");
        for (String command : List.of("dev disk 1 2 --stall", "dev pause 1 2 --for 1s --every 2s")) {
            Run run = kvctl(command);
            assertThat(run.exitCode()).isEqualTo(6);
            assertThat(run.err()).contains("n2 does not run");
        }
        assertThat(kvctl("dev disk 1 3 --stall").exitCode()).isEqualTo(4);
        assertThat(faults().keySet()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "dev disk 1, no fault given",
        "dev disk 1 --stall --delay 1s, either slow or stalled",
        "dev disk 1 --delay 100, is not a duration",
        "dev pause 1 --for 1s, need both --for and --every",
        "dev pause 1 --every 1s, need both --for and --every",
        "dev pause 1 --for 0ms --every 1s, is zero",
        "dev pause 1 --for 1s --every 1000ms, --for 1s must be shorter than --every 1s"
    })
    void wrongOptionsAreNamed(String command, String problem) {
        Run run = kvctl(command);
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(problem);
    }
}
