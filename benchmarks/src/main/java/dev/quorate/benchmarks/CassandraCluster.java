package dev.quorate.benchmarks;

import static dev.quorate.benchmarks.Text.format;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Three nodes of Cassandra on 127.0.0.1 to 127.0.0.3, with the defaults of its release: so its log is synced every ten seconds, not before an
 * answer. Their data is removed at the end, also after an interrupt.
 */
final class CassandraCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration START_PATIENCE = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 200;

    /** What Cassandra's own launcher opens on Java 17. */
    private static final List<String> OPENED = List.of(
            "java.base/java.io",
            "java.base/java.lang",
            "java.base/java.lang.module",
            "java.base/java.lang.reflect",
            "java.base/java.nio",
            "java.base/java.util",
            "java.base/java.util.concurrent",
            "java.base/java.util.concurrent.atomic",
            "java.base/jdk.internal.loader",
            "java.base/jdk.internal.math",
            "java.base/jdk.internal.misc",
            "java.base/jdk.internal.module",
            "java.base/jdk.internal.ref",
            "java.base/jdk.internal.reflect",
            "java.base/jdk.internal.util.jar",
            "java.base/sun.nio.ch",
            "java.management.rmi/com.sun.jmx.remote.internal.rmi",
            "java.rmi/sun.rmi.registry",
            "java.rmi/sun.rmi.server",
            "java.sql/java.sql",
            "jdk.management/com.sun.management.internal");

    private final Path folder;
    private final int clientPort;
    private final int peerPort;
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    private CassandraCluster(Path folder) throws IOException {
        this.folder = folder;
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            this.clientPort = one.getLocalPort();
            this.peerPort = other.getLocalPort();
        }
    }

    /** Returns when all nodes take connections of clients. */
    static CassandraCluster start(Path folder, String classPath, String heap) throws IOException, InterruptedException {
        if (Files.exists(folder)) {
            throw CommandFailure.precondition(
                    folder + " exists: another measurement runs, or one was killed", "if none runs, remove it");
        }
        CassandraCluster cluster = new CassandraCluster(folder);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        try {
            for (int node = 1; node <= NODES; node++) {
                cluster.launch(node, classPath, heap);
            }
            for (int node = 1; node <= NODES; node++) {
                cluster.awaitClientPort(node);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private void launch(int node, String classPath, String heap) throws IOException {
        Path home = Files.createDirectories(folder.resolve("n" + node));
        Path configuration = Files.writeString(home.resolve("cassandra.yaml"), configuration(node));
        // Without a file, it would log at the level DEBUG.
        Path logging = Files.writeString(home.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%level %msg%n</pattern></encoder></appender>
                  <root level="WARN"><appender-ref ref="out"/></root>
                </configuration>
                """);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + heap,
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=300",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Dcassandra-foreground=yes",
                "-Dcassandra.config=" + configuration.toUri(),
                "-Dcassandra.storagedir=" + home,
                "-Dcassandra.triggers_dir=" + home,
                "-Dlogback.configurationFile=" + logging));
        Stream.of(classPath.split(File.pathSeparator))
                .filter(jar -> new File(jar).getName().startsWith("jamm-"))
                .forEach(jar -> command.add("-javaagent:" + jar));
        OPENED.forEach(each -> command.add("--add-opens=" + each + "=ALL-UNNAMED"));
        command.addAll(List.of("-cp", classPath, "org.apache.cassandra.service.CassandraDaemon"));
        processes.add(new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(node).toFile())
                .start());
    }

    private String configuration(int node) {
        return """
                cluster_name: comparison
                num_tokens: 1
                initial_token: %d
                auto_bootstrap: false
                partitioner: org.apache.cassandra.dht.Murmur3Partitioner
                commitlog_sync: periodic
                commitlog_sync_period: 10000ms
                endpoint_snitch: SimpleSnitch
                listen_address: %s
                rpc_address: %s
                storage_port: %d
                native_transport_port: %d
                seed_provider:
                  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                    parameters: [{seeds: "127.0.0.1,127.0.0.2,127.0.0.3"}]
                """.formatted((node - 2) * (Long.MAX_VALUE / NODES * 2), host(node), host(node), peerPort, clientPort);
    }

    private void awaitClientPort(int node) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + START_PATIENCE.toNanos();
        while (!listens(node)) {
            if (!processes.get(node - 1).isAlive() || System.nanoTime() > giveUpAtNanos) {
                List<String> lines = Files.readAllLines(log(node));
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        format("node %d of Cassandra did not start:\n", node)
                                + String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size())),
                        "it needs Java 17, and the address " + host(node));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private boolean listens(int node) {
        try (Socket socket = new Socket(host(node), clientPort)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private Path log(int node) {
        return folder.resolve("n" + node).resolve("cassandra.log");
    }

    private static String host(int node) {
        return "127.0.0." + node;
    }

    /** For minutes after a load, its compilers would take the cores from whatever is measured next. It does not take a pause of all nodes for a failure. */
    void pause() throws InterruptedException {
        signal("-STOP");
    }

    void resume() throws InterruptedException {
        signal("-CONT");
    }

    private void signal(String name) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", name));
        processes.forEach(process -> command.add(Long.toString(process.pid())));
        if (Programs.output(folder, command.toArray(String[]::new)).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE, String.join(" ", command) + " failed", "install the program kill");
        }
    }

    InetSocketAddress contactPoint() {
        return new InetSocketAddress(host(1), clientPort);
    }

    ServerProcesses processes() {
        return new ServerProcesses(processes.stream().map(Process::pid).toList());
    }

    @Override
    public synchronized void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException failed) {
                throw new CommandFailure(
                        ExitCode.FAILURE, "cannot remove " + folder + ": " + failed, "remove it", failed);
            }
        }
    }
}
