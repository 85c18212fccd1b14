package dev.quorate.integration.redis;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.FaultProxy;
import dev.quorate.cli.faults.Link;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.gateway.GatewayProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A process of {@code kvctl redis} that can be cut off from the nodes. All clients learn the same addresses from the ring, so the nodes must publish theirs
 * as {@code localhost}. This process resolves that name to a loopback address of its own, at which a proxy has the nodes' ports.
 */
final class ProxiedGateway extends GatewayProcess {
    private static final Direction TO_NODES = new Direction(0, 1);

    private final FaultProxy proxy;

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
        super("redis", folder);
        addJvmFlags("-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), host + " localhost\n"));
        addOptions(
                "--insecure",
                "--endpoints=" + cluster.seeds().replace("127.0.0.1", "localhost"),
                "--ca=" + cluster.operator().publicAuthority(),
                "--token-file="
                        + Files.writeString(
                                folder.resolve("token"), cluster.operator().token()));
        addOptions(options);
        proxy = FaultProxy.start(cluster.nodes().stream()
                .map(node -> new Link(
                        TO_NODES.from(),
                        TO_NODES.to(),
                        new InetSocketAddress(host, node.clientPort()),
                        new InetSocketAddress("127.0.0.1", node.clientPort())))
                .toList());
    }

    String url() {
        return url(0);
    }

    String url(int database) {
        return "redis://" + address() + "/" + database;
    }

    /** What is sent meanwhile arrives after {@link #heal}. */
    void cutOff() {
        proxy.disturb(Map.of(TO_NODES, Disturbance.CUT, TO_NODES.reversed(), Disturbance.CUT));
    }

    void heal() {
        proxy.heal();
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
            return new Socket("127.0.0.1", port());
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    @Override
    public void close() {
        kill();
        proxy.close();
    }
}
