package dev.quorate.benchmarks;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Three nodes of Cassandra on 127.0.0.1 to 127.0.0.3, with the defaults of its release: so its log is synced every ten seconds, not before an
 * answer. Their data is removed at the end, also after an interrupt.
 */
final class CassandraCluster implements AutoCloseable {
    private static final int NODES = 3;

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

    private final OtherStore store;
    private final int clientPort;
    private final int peerPort;

    private CassandraCluster(Path folder) throws IOException {
        List<Integer> ports = OtherStore.freePorts(2);
        this.store = new OtherStore("Cassandra", folder);
        this.clientPort = ports.get(0);
        this.peerPort = ports.get(1);
    }

    /** Returns when all nodes take connections of clients. */
    static CassandraCluster start(Path folder, String classPath, String heap) throws IOException, InterruptedException {
        CassandraCluster cluster = new CassandraCluster(folder);
        try {
            for (int node = 1; node <= NODES; node++) {
                cluster.launch(node, classPath, heap);
            }
            for (int node = 1; node <= NODES; node++) {
                cluster.store.awaitPort(
                        node,
                        new InetSocketAddress(host(node), cluster.clientPort),
                        "it needs Java 17, and the address " + host(node));
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private void launch(int node, String classPath, String heap) throws IOException {
        Path home = store.home(node);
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
        store.launch(command);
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

    private static String host(int node) {
        return "127.0.0." + node;
    }

    /** For minutes after a load, its compilers would take the cores from whatever is measured next. It does not take a pause of all nodes for a failure. */
    void pause() throws InterruptedException {
        store.signal("-STOP");
    }

    void resume() throws InterruptedException {
        store.signal("-CONT");
    }

    InetSocketAddress contactPoint() {
        return new InetSocketAddress(host(1), clientPort);
    }

    ServerProcesses processes() {
        return store.processes();
    }

    @Override
    public void close() {
        store.close();
    }
}
