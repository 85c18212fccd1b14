package dev.quorate.integration.cluster;

import dev.quorate.core.ring.Feature;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The configuration of a test cluster. In founding files, everything random follows from the seed; a cluster that is founded through
 * seeds draws its own id and keys.
 *
 * @param slots a power of two
 * @param settings more lines of each node's file
 * @param storage more settings below {@code storage}
 * @param datacenters of each node, which then has a rack of its own; empty for no labels
 * @param proxied which connections pass a proxy: those of peers, and perhaps those of clients
 * @param isProcess by the number of a node; the other nodes run in this JVM
 */
public record ClusterPlan(
        Shape shape,
        int nodes,
        int replicas,
        int slots,
        String clusterId,
        String hashSeed,
        String clusterKey,
        String settings,
        Storage storage,
        Set<Links.Port> proxied,
        List<String> datacenters,
        IntPredicate isProcess) {
    /** @param directory of one node's data; relative to the node's own folder */
    public record Storage(Path directory, String settings) {}

    public enum Shape {
        /** What {@code kvctl cluster init} gives users on servers: the latest level, only TLS, a token for programs, and several event loops. */
        PRODUCTION,
        /** What founding files give: the latest level, plaintext, only the user {@code anonymous}, and one event loop. */
        PLAINTEXT
    }

    /** The cluster that users run. */
    public static ClusterPlan of(int nodes, long seed) {
        return of(Shape.PRODUCTION, nodes, seed);
    }

    /** For tests of founding files, of the steps from there to TLS, and of clients without TLS. */
    public static ClusterPlan plaintext(int nodes, long seed) {
        return of(Shape.PLAINTEXT, nodes, seed);
    }

    private static ClusterPlan of(Shape shape, int nodes, long seed) {
        Random random = new Random(seed);
        return new ClusterPlan(
                shape,
                nodes,
                Math.min(nodes, 3),
                64,
                new UUID(random.nextLong(), random.nextLong()).toString(),
                hex(random, 16),
                hex(random, 32),
                "",
                new Storage(
                        Path.of("data"),
                        "{dir: %s, memoryTable: " + System.getProperty("memoryTable", "2MiB")
                                + ", logSegment: 4MiB, logQueue: 1MiB, flushAfter: 2s, reserve: 16MiB, reservePercent: 0}"),
                Set.of(),
                List.of(),
                number -> true);
    }

    /**
     * The nodes run in the test's JVM, where one costs a small part of what a process does. They start, stop, restart, join, are wiped, and have metrics
     * and a log of their own. Signals, disk faults, launchers and other releases need a process.
     */
    public ClusterPlan inThisJvm() {
        return inThisJvmExcept();
    }

    /** Only the nodes with these numbers are processes, so that the test can kill or pause them. The numbers may include nodes that join later. */
    public ClusterPlan inThisJvmExcept(Integer... processes) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                storage,
                proxied,
                datacenters,
                Set.of(processes)::contains);
    }

    /** Only connections between nodes pass proxies. */
    public ClusterPlan withPeersProxied() {
        return withProxied(Set.of(Links.Port.PEER));
    }

    /** Clients reach the other nodes over the links of the last one, so they are cut off with it. Their seeds pass no proxy. */
    public ClusterPlan withClientsBesideTheLastNode() {
        return withProxied(Set.of(Links.Port.PEER, Links.Port.CLIENT));
    }

    private ClusterPlan withProxied(Set<Links.Port> ports) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                storage,
                ports,
                datacenters,
                isProcess);
    }

    /** So many nodes in each of these datacenters, in the order of their numbers. */
    public ClusterPlan inDatacenters(int nodesInEach, String... names) {
        List<String> labels = IntStream.range(0, nodes)
                .mapToObj(node -> names[node / nodesInEach])
                .toList();
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                storage,
                proxied,
                labels,
                isProcess);
    }

    public ClusterPlan withReplicas(int number) {
        return new ClusterPlan(
                shape,
                nodes,
                number,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                storage,
                proxied,
                datacenters,
                isProcess);
    }

    public ClusterPlan withSlots(int number) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                number,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                storage,
                proxied,
                datacenters,
                isProcess);
    }

    public ClusterPlan withClusterId(String id) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                id,
                hashSeed,
                clusterKey,
                settings,
                storage,
                proxied,
                datacenters,
                isProcess);
    }

    public ClusterPlan withSettings(String lines) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                lines,
                storage,
                proxied,
                datacenters,
                isProcess);
    }

    public ClusterPlan withStorage(Path directory, String inline) {
        return new ClusterPlan(
                shape,
                nodes,
                replicas,
                slots,
                clusterId,
                hashSeed,
                clusterKey,
                settings,
                new Storage(directory, inline),
                proxied,
                datacenters,
                isProcess);
    }

    /** The nodes may migrate a data directory below the oldest level. Earlier releases refuse such a file. */
    public ClusterPlan permittingMigration() {
        return withStorage(
                storage.directory(),
                storage.settings().replaceFirst("}$", ", migrateTo: " + Feature.LATEST_LEVEL + "}"));
    }

    /** Only founding files can give each node its own proxies. */
    boolean foundsThroughSeeds() {
        return shape == Shape.PRODUCTION && proxied.isEmpty();
    }

    /** The file of one of the first nodes. */
    String yaml(Cluster cluster, int self) {
        ClusterNode node = cluster.node(self);
        return (foundsThroughSeeds() ? withSeeds(node, cluster.nodes(), labels(node)) : foundingFile(cluster, self))
                + commonSettings(cluster);
    }

    private String foundingFile(Cluster cluster, int self) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("cluster: {id: ").append(clusterId).append("}\n");
        yaml.append("node: n").append(self).append('\n');
        yaml.append("replicas: ").append(replicas).append('\n');
        yaml.append("slots: ").append(slots).append('\n');
        yaml.append("hashSeed: '").append(hashSeed).append("'\n");
        yaml.append("clusterKey: '").append(clusterKey).append("'\n");
        if (proxied.contains(Links.Port.CLIENT)) {
            yaml.append("listen: {client: '")
                    .append(cluster.node(self).clientAddress())
                    .append("'}\n");
        }
        yaml.append("members:\n");
        for (ClusterNode node : cluster.nodes()) {
            yaml.append("  - {id: ").append(node.id());
            yaml.append(", client: '").append(cluster.clientAddress(nodes, node));
            // With via, all files describe the same first ring, and no node avoids the proxy once the ring has changed.
            boolean via = proxied.contains(Links.Port.PEER) && node.number() != self;
            yaml.append("', peer: '").append(cluster.peerAddress(node.number(), node));
            yaml.append("', admin: '").append(node.adminAddress());
            yaml.append("', ").append(labels(node));
            if (via) {
                yaml.append(", via: '").append(cluster.peerAddress(self, node)).append("'");
            }
            yaml.append("}\n");
        }
        return yaml.toString();
    }

    /** The file of a node that joins later, and gets all other settings from the cluster. */
    String yamlOfNewcomer(Cluster cluster, ClusterNode newcomer, double weight, String token) {
        List<ClusterNode> seeds =
                cluster.nodes().stream().filter(ClusterNode::alive).toList();
        String join = "weight: " + weight + ", host: host-" + newcomer.id()
                + (token.isEmpty() ? "" : ", token: '" + token + "'");
        return withSeeds(newcomer, seeds, join) + commonSettings(cluster);
    }

    /** @param join more settings below {@code join} */
    private static String withSeeds(ClusterNode node, List<ClusterNode> seeds, String join) {
        String addresses = seeds.stream()
                .map(seed -> "'127.0.0.1:" + seed.peerPort() + "'")
                .collect(Collectors.joining(", "));
        return "listen: {client: '%s', peer: '127.0.0.1:%s', admin: '%s'}\njoin: {seeds: [%s], %s}\n"
                .formatted(node.clientAddress(), node.peerPort(), node.adminAddress(), addresses, join);
    }

    private String labels(ClusterNode node) {
        String host = "host: host-" + node.id();
        return datacenters.isEmpty()
                ? host
                : host + ", datacenter: " + datacenters.get(node.number() - 1) + ", rack: rack-" + node.id();
    }

    private String commonSettings(Cluster cluster) {
        String ofShape = shape == Shape.PRODUCTION
                ? "loops: 2\ntls: {ca: '" + cluster.operator().authority() + "'}\n"
                : "";
        return "storage: " + storage.settings().formatted(storage.directory()) + '\n' + ofShape + settings;
    }

    private static String hex(Random random, int bytes) {
        byte[] drawn = new byte[bytes];
        random.nextBytes(drawn);
        return HexFormat.of().formatHex(drawn);
    }
}
