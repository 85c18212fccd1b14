package dev.quorate.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Signals;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process of {@code kvctl redis} or {@code kvctl dynamodb}, which keeps its ports and its log over restarts. */
public class GatewayProcess implements AutoCloseable {
    /** No request may time out because the machine is busy. */
    public static final Duration LONG_DEADLINE = Duration.ofSeconds(30);

    private final int port = FreePorts.next();
    private final int metricsPort = FreePorts.next();
    private final List<String> command = new ArrayList<>(Programs.kvctl());
    private final Path log;
    private boolean pipesLog;
    private Process process;

    /** @param name of the command */
    protected GatewayProcess(String name, Path folder) throws IOException {
        log = Files.createDirectories(folder).resolve("log");
        command.addAll(List.of(name, "--listen=" + address(), "--metrics=127.0.0.1:" + metricsPort, "--timeout=30s"));
    }

    /** For later starts. They win over the usual ones. */
    public final void addJvmFlags(String... flags) {
        command.addAll(command.indexOf("-cp"), List.of(flags));
    }

    /** For later starts. */
    public final void addOptions(String... options) {
        command.addAll(List.of(options));
    }

    /** Later starts write their log into a pipe, which nothing reads. */
    public final void pipeLog() {
        pipesLog = true;
    }

    public final int port() {
        return port;
    }

    public final String address() {
        return "127.0.0.1:" + port;
    }

    public final Process process() {
        return process;
    }

    /** Does not wait. */
    public final void start(Duration deadline) throws IOException {
        List<String> words = new ArrayList<>(command);
        words.add("--deadline=" + deadline.toMillis() + "ms");
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(
                        pipesLog ? ProcessBuilder.Redirect.PIPE : ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        process = builder.start();
        Orphans.started(process);
    }

    public final void awaitServing() {
        await("the gateway serves")
                .pollInterval(Duration.ofMillis(100))
                .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
                .until(metrics()::isServing);
    }

    public final void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    public final void signal(String name) throws IOException, InterruptedException {
        Signals.send(name, process.toHandle());
    }

    public final GatewayMetrics metrics() {
        return new GatewayMetrics(URI.create("http://127.0.0.1:" + metricsPort));
    }

    public final String log() throws IOException {
        return Files.exists(log) ? Files.readString(log) : "";
    }

    @Override
    public void close() {
        kill();
    }
}
