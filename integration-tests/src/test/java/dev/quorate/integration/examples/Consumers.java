package dev.quorate.integration.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.process.Orphans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts programs that follow a feed, as the cluster's ordinary user, and kills them. */
final class Consumers implements AutoCloseable {
    private final Cluster cluster;
    private final Path folder;
    private final List<Process> running = new ArrayList<>();

    Consumers(Cluster cluster, Path folder) {
        this.cluster = cluster;
        this.folder = folder;
    }

    /** @return the new file that gets its standard output */
    Path start(List<String> command) throws IOException {
        Path output = Files.createTempFile(folder, "consumer", ".out");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("consumers.log").toFile()));
        builder.environment().put("KVCTL_ENDPOINTS", cluster.seeds());
        builder.environment()
                .put("KVCTL_CA", cluster.operator().publicAuthority().toString());
        builder.environment().put("KVCTL_TOKEN", cluster.operator().token());
        builder.environment().put("KVCTL_TIMEOUT", "30s");
        Process process = builder.start();
        Orphans.started(process);
        running.add(process);
        return output;
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("consumers.log"));
    }

    void assertRunning() throws IOException {
        assertThat(running).as("%s", log()).allMatch(Process::isAlive);
    }

    void kill() {
        running.forEach(process -> process.destroyForcibly().onExit().join());
        running.clear();
    }

    @Override
    public void close() {
        kill();
    }
}
