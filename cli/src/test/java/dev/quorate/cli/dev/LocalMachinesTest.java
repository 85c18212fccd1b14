package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.StartsProcesses;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a controller finds after another one was killed in the middle of a change. Scripts stand in for the nodes. */
@EnabledOnOs(OS.LINUX)
@StartsProcesses
class LocalMachinesTest {
    @TempDir
    Path home;

    private ClusterFolder folder;
    private LocalCluster cluster;
    private LocalMachines machines;

    @BeforeEach
    void oneNode() throws Exception {
        Path kvnode = Files.writeString(home.resolve("kvnode"), "#!/bin/sh\nexec sleep 601\n");
        assertThat(kvnode.toFile().setExecutable(true)).isTrue();
        folder = new ClusterFolder(home.resolve("dev"));
        cluster = LocalCluster.create(folder, new LocalCluster.Shape(1, "64m", false), kvnode, line -> {});
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(), nowhere, nowhere, Map.of("KVCTL_HOME", home.toString()), home, false);
        machines = new LocalMachines(folder, terminal, Duration.ofSeconds(1));
    }

    @AfterEach
    void stop() throws Exception {
        cluster.stopAll();
    }

    private Machine second() throws Exception {
        return machines.list().machines().get(1);
    }

    @Test
    void aNodeThatWasPreparedOrHalfDeletedIsReleased() throws Exception {
        ClusterFile.Node node = cluster.prepare(2, "64m", "r2", "1");
        assertThat(second())
                .extracting(Machine::host, Machine::rack, Machine::ended)
                .containsExactly("dev-n2", "r2", true);
        Files.delete(folder.configuration(node));
        Machine half = second();
        machines.release(half);
        machines.release(half);
        assertThat(machines.list().machines()).hasSize(1);
        assertThat(folder.nodeFolder(node)).doesNotExist();
    }

    @Test
    void aNodeThatStartedSinceTheListStays() throws Exception {
        ClusterFile.Node node = cluster.prepare(2, "64m", "rack1", "1");
        Machine ended = second();
        cluster.launchAll(List.of(node));
        assertThatThrownBy(() -> machines.release(ended)).isInstanceOf(Machines.NotYet.class);
        assertThat(second().ended()).isFalse();
    }

    @Test
    void aProcessThatWasNotRecordedNeverRunsItsProgram() {
        List<ProcessIdentity> started = new ArrayList<>();
        assertThatThrownBy(() -> DetachedProcess.launchRecorded(
                        List.of("touch", "ran"), true, home, Map.of(), home.resolve("log"), process -> {
                            started.add(process);
                            throw new IOException("disk full");
                        }))
                .hasMessage("disk full");
        await().until(() -> !started.get(0).alive());
        assertThat(home.resolve("ran")).doesNotExist();
    }
}
