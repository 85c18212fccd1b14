package dev.quorate.integration.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.FaultProxy;
import dev.quorate.cli.faults.Link;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Signals;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A process of {@code kvctl redis} that can be cut off from the nodes. All clients learn the same addresses from the ring, so the nodes must publish theirs
 * as {@code localhost}. This process resolves that name to a loopback address of its own, at which a proxy has the nodes' ports.
 */
final class ProxiedGateway implements AutoCloseable {
    /** No command may time out because the machine is busy. */
    static final Duration LONG_DEADLINE = Duration.ofSeconds(30);

    private static final Direction TO_NODES = new Direction(0, 1);

    private final int port = FreePorts.next();
    private final int metricsPort = FreePorts.next();
    private final List<String> command = new ArrayList<>(Programs.kvctl());
    private final Path log;
    private final FaultProxy proxy;
    private Process process;

    /** Call it before the nodes start. */
    static void publishAsLocalhost(Cluster cluster) throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            Files.writeString(
                    node.configuration(),
                    Files.readString(node.configuration()).replace("client: '127.0.0.1:", "client: 'localhost:"));
        }
    }

    /** @param host a loopback address that no other gateway has */
    ProxiedGateway(Cluster cluster, Path folder, String host, String... options) throws IOException {
        log = Files.createDirectories(folder).resolve("log");
        command.add(1, "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), host + " localhost\n"));
        command.addAll(List.of(
                "redis",
                "--listen=" + address(),
                "--metrics=127.0.0.1:" + metricsPort,
                "--insecure",
                "--timeout=30s",
                "--endpoints=" + cluster.seeds().replace("127.0.0.1", "localhost"),
                "--ca=" + cluster.operator().publicAuthority(),
                "--token-file="
                        + Files.writeString(
                                folder.resolve("token"), cluster.operator().token())));
        command.addAll(List.of(options));
        proxy = FaultProxy.start(cluster.nodes().stream()
                .map(node -> new Link(
                        TO_NODES.from(),
                        TO_NODES.to(),
                        new InetSocketAddress(host, node.clientPort()),
                        new InetSocketAddress("127.0.0.1", node.clientPort())))
                .toList());
    }

    int port() {
        return port;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    String url() {
        return url(0);
    }

    String url(int database) {
        return "redis://" + address() + "/" + database;
    }

    /** Does not wait. */
    void start(Duration deadline) throws IOException {
        List<String> words = new ArrayList<>(command);
        words.add("--deadline=" + deadline.toMillis() + "ms");
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().keySet().removeIf(Programs::isOfTheShell);
        process = builder.start();
        Orphans.started(process);
    }

    void awaitServing() {
        await("the gateway serves")
                .pollInterval(Duration.ofMillis(100))
                .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
                .until(metrics()::isServing);
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    void signal(String name) throws IOException, InterruptedException {
        Signals.send(name, process.toHandle());
    }

    /** What is sent meanwhile arrives after {@link #heal}. */
    void cutOff() {
        proxy.disturb(Map.of(TO_NODES, Disturbance.CUT, TO_NODES.reversed(), Disturbance.CUT));
    }

    void heal() {
        proxy.heal();
    }

    GatewayMetrics metrics() {
        return new GatewayMetrics(URI.create("http://127.0.0.1:" + metricsPort));
    }

    /** The gateway's own reply to a GET, which may be an error. */
    String read(String key) {
        try (Jedis redis = new Jedis(this::connect)) {
            return String.valueOf(redis.get(key));
        } catch (JedisDataException refused) {
            return refused.getMessage();
        }
    }

    private Socket connect() {
        try {
            return new Socket("127.0.0.1", port);
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    String log() throws IOException {
        return Files.exists(log) ? Files.readString(log) : "";
    }

    @Override
    public void close() {
        kill();
        proxy.close();
    }
}
