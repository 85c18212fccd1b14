package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Benchmarks, simulation and core are on kvctl's class path, and only their own commands load them. */
@Tag("full")
class LoadedClassesTest {
    private static final String BENCHMARKS = "dev.quorate.benchmarks.";
    private static final String SIMULATION = "dev.quorate.simulation.";
    private static final String CORE = "dev.quorate.core.";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"get hello", "cluster status", "dev up --bucket no/name", "dev --help", "put", "version"})
    void otherCommandsLoadNoTool(String arguments) throws Exception {
        assertThat(loadedBy(arguments)).contains(Kvctl.class.getName()).doesNotContain(BENCHMARKS, SIMULATION, CORE);
    }

    @Test
    void aToolLoadsOnlyItself() throws Exception {
        assertThat(loadedBy("bench --key-count 0")).contains(BENCHMARKS).doesNotContain(SIMULATION, CORE);
        assertThat(loadedBy("sim gossip --nodes 2 --minutes 1"))
                .contains(SIMULATION, CORE)
                .doesNotContain(BENCHMARKS);
    }

    private String loadedBy(String arguments) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command =
                new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-verbose:class", Kvctl.class.getName()));
        command.addAll(List.of(arguments.split(" ")));
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            ProcessBuilder builder =
                    new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.environment().put("KVCTL_ENDPOINTS", "127.0.0.1:" + silent.getLocalPort());
            builder.environment().put("KVCTL_TIMEOUT", "10ms");
            return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
