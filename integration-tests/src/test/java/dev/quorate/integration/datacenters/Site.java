package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** One of several linked clusters, as its operator and its clients see it. */
record Site(String name, Cluster cluster) {
    private static final int KEYS_PER_READ = 500;

    Ended kvctl(String... arguments) {
        return InProcessKvctl.run(
                cluster.node(1).folder(),
                Map.of("KVCTL_ENDPOINTS", cluster.seeds(), "KVCTL_TIMEOUT", Patience.LIMIT.toSeconds() + "s"),
                arguments);
    }

    String succeeds(String... arguments) {
        Ended ended = kvctl(arguments);
        assertThat(ended.exitCode()).as("in %s: %s", name, ended).isZero();
        return ended.said();
    }

    /** A node opens a link again after one late answer, so this waits until the links are connected. */
    String linkStatus() {
        return PassingFailures.statusOfAllNodes(() -> kvctl("link", "status")).said();
    }

    /** Replaces the first match in the configuration of each node. */
    Site edit(String regex, String replacement) throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            String yaml = Files.readString(node.configuration());
            assertThat(yaml).containsPattern(regex);
            Files.writeString(node.configuration(), yaml.replaceFirst(regex, replacement));
        }
        return this;
    }

    Site start() throws IOException {
        cluster.start();
        return this;
    }

    /** A metric, summed over the nodes. */
    long total(String metric) {
        return (long) cluster.nodes().stream()
                .mapToDouble(node -> node.metric(metric))
                .sum();
    }

    double lagSeconds() {
        return cluster.nodes().stream()
                .mapToDouble(node -> node.metric("link_lag_seconds"))
                .max()
                .orElseThrow();
    }

    /** Those of the keys that have other siblings in the other cluster, or that this one lacks. A read sends nothing over a link. */
    List<String> differingFrom(Site other, List<String> keys) {
        List<String> differing = new ArrayList<>();
        try (QuorateClient here = cluster.client();
                QuorateClient there = other.cluster.client()) {
            for (int from = 0; from < keys.size(); from += KEYS_PER_READ) {
                List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ));
                Map<String, Set<Sibling<String>>> ours = Starvation.outlast(() -> read(here, some));
                Map<String, Set<Sibling<String>>> theirs = Starvation.outlast(() -> read(there, some));
                some.stream()
                        .filter(key -> ours.get(key).isEmpty() || !ours.get(key).equals(theirs.get(key)))
                        .forEach(differing::add);
            }
        }
        return differing;
    }

    private static Map<String, Set<Sibling<String>>> read(QuorateClient client, List<String> keys) {
        return client
                .bucket("default", Codec.utf8())
                .multiGet(keys, ReadOptions.DEFAULT.withTimeout(Trial.TIMEOUT))
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> Set.copyOf(entry.getValue().orElseThrow().siblings())));
    }
}
