package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A process of {@code kvctl} or {@code kvnode} that sees the disks, and that a cut can kill. */
final class Command implements AutoCloseable {
    private final String line;
    private final Path output;
    private final Process process;

    /**
     * @param line such as {@code kvctl bucket ls}. The cluster is that of its endpoints and its CA
     * @param launcher from {@link Disks#launcher}
     */
    Command(String line, List<String> launcher, Cluster cluster) throws IOException {
        this.line = line;
        List<String> words = List.of(line.split(" "));
        Path home = cluster.operator().authority().getParent();
        output = Files.createTempFile(home, "command", ".out");
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(launcher))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.command().addAll(words.get(0).equals("kvctl") ? Programs.kvctl() : Programs.kvnode());
        builder.command().addAll(words.subList(1, words.size()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(Programs::isOfTheShell);
        environment.put("KVCTL_ENDPOINTS", cluster.seeds());
        environment.put("KVCTL_CA", cluster.operator().authority().toString());
        environment.put("KVCTL_TIMEOUT", "30s");
        environment.put("XDG_CACHE_HOME", home.toString());
        environment.put("XDG_STATE_HOME", home.toString());
        process = builder.start();
        Orphans.started(process);
    }

    boolean hasEnded() {
        return !process.isAlive();
    }

    void awaitSuccess() throws IOException {
        await("the end of " + line).until(this::hasEnded);
        assertThat(process.exitValue())
                .as("exit code of %s, which has printed:%n%s", line, Files.readString(output))
                .isZero();
    }

    /** Kills it, and waits for its end. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
