package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.certificates.Authority;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A cluster as the manual founds it: TLS, two event loops, and every node among the seeds. */
public final class SeededCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    /** In the order of their ids. */
    public final List<SeededNode> nodes = new ArrayList<>();

    private final Path folder;
    private final Path authority;

    public SeededCluster(Path folder, int size) throws IOException {
        this.folder = folder;
        this.authority = Files.createFile(
                folder.resolve("ca.pem"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(authority, Authority.create(Instant.now()).pem());
        while (nodes.size() < size) {
            nodes.add(new SeededNode(folder));
        }
        nodes.sort(Comparator.comparing(node -> node.host));
    }

    public void found() throws IOException {
        for (SeededNode node : nodes) {
            start(node);
        }
        nodes.forEach(node -> node.awaitLine("JoinClient"));
        succeeds(
                nodes.get(0), "cluster init --slots 16 --nodes %d --replicas %d".formatted(nodes.size(), nodes.size()));
        awaitHealthy();
    }

    public void start(SeededNode node, String... options) throws IOException {
        String seeds = nodes.stream().map(each -> each.host).collect(Collectors.joining(","));
        List<String> words = new ArrayList<>(List.of("--ca", authority.toString(), "--seeds", seeds));
        words.addAll(List.of(options));
        node.start(
                Map.of("QUORATE_LOOPS", "2", "QUORATE_METRICS_LISTEN", node.host + ":7403"),
                words.toArray(String[]::new));
    }

    public void awaitHealthy() {
        nodes.forEach(SeededNode::awaitReady);
        for (SeededNode node : nodes) {
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                assertThat(metric(node, "recovering_slots")).isZero();
                assertThat(metric(node, "members_alive")).isEqualTo(nodes.size() - 1);
                assertThat(metric(node, "peers_reachable")).isGreaterThanOrEqualTo(nodes.size() - 1);
            });
        }
    }

    public double metric(SeededNode node, String name) throws IOException {
        String start = (name.startsWith("process_") ? "" : "quorate_") + name + " ";
        try (InputStream page = URI.create("http://" + node.host + ":7403/metrics")
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(start))
                    .mapToDouble(line -> Double.parseDouble(line.substring(start.length())))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no metric " + name));
        }
    }

    public Ended kvctl(SeededNode node, String words) {
        return InProcessKvctl.run(
                folder,
                Map.of("KVCTL_ENDPOINTS", node.host, "KVCTL_CA", authority.toString(), "KVCTL_TIMEOUT", "20s"),
                words.split(" "));
    }

    public String succeeds(SeededNode node, String words) {
        Ended ended = kvctl(node, words);
        assertThat(ended.exitCode()).as("%s%n%s", ended, node.log()).isZero();
        return ended.said();
    }

    @Override
    public void close() {
        nodes.forEach(SeededNode::kill);
    }
}
