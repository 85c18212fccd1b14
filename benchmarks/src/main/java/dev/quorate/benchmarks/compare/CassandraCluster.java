package dev.quorate.benchmarks.compare;

import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes of Cassandra on 127.0.0.1 to 127.0.0.3, with the defaults of its release: so its log is synced every ten seconds, not before an
 * answer. Their data is removed at the end, also after an interrupt.
 */
final class CassandraCluster extends OtherStore {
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

    private final String classPath;
    private final String heap;

    CassandraCluster(Path folder, Map<String, String> environment, String heap) {
        super("Cassandra", folder, "it needs Java 17, and the addresses 127.0.0.1 to 127.0.0.3");
        this.classPath = environment.getOrDefault("KVCTL_CLASSPATH", "");
        this.heap = heap;
        if (!classPath.contains("cassandra-all")) {
            throw CommandFailure.usage(
                    "Cassandra is not in KVCTL_CLASSPATH",
                    "run benchmarks/compare in a checkout of Quorate, which fetches it");
        }
    }

    @Override
    List<String> command(int node) throws IOException {
        Path home = home(node);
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
        return command;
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
                """.formatted(
                        (node - 2) * (Long.MAX_VALUE / NODES * 2), host(node), host(node), peerPort(1), clientPort(1));
    }

    private static String host(int node) {
        return "127.0.0." + node;
    }

    /** All nodes have the same ports. */
    @Override
    InetSocketAddress address(int node) {
        return new InetSocketAddress(host(node), clientPort(1));
    }

    /** The caller closes its target. */
    Contender connect(UnaryOperator<byte[]> values) {
        return connect(values, null);
    }

    /** @param groups see {@link CassandraTarget} */
    Contender connect(UnaryOperator<byte[]> values, @Nullable KeyGroups groups) {
        CassandraTarget driver = new CassandraTarget(address(1), values, groups);
        return new Contender("Cassandra " + driver.release(), StoreSetting.CASSANDRA, driver, processes());
    }
}
