package dev.quorate.cli.dev;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.link.LinkChanges;
import dev.quorate.cli.link.LinkReport;
import dev.quorate.cli.link.LinkSummary;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The links of local clusters, each with each. It leaves out clusters that do not run, and pairs that the user has cut apart. */
final class Mesh {
    private final LinkedClusters clusters;
    private final Map<String, ClusterFile> running;
    private final FaultPlan faults;
    private final Duration timeout;

    /** @param timeout for each request */
    Mesh(LinkedClusters clusters, Duration timeout) throws IOException {
        this.clusters = clusters;
        this.running = clusters.existing();
        this.faults = clusters.faults();
        this.timeout = timeout;
        running.values().removeIf(cluster -> cluster.nodes().stream().noneMatch(ClusterFile.Node::alive));
    }

    /** Whether no pair is left out. */
    boolean isWhole() {
        return running.size() == clusters.names().size()
                && faults.disturbances().values().stream().noneMatch(Disturbance::cut);
    }

    /** Adds the links that are missing or out of date, and waits until all are connected. */
    void link(Duration patience) throws InterruptedException {
        inEach(
                patience,
                (name, admin) -> others(name)
                        .forEach((other, cluster) ->
                                link(admin, other, cluster.clusterId(), clusters.addresses(name, other))));
        await(patience, LinkSummary::connected);
    }

    private static void link(AdminConnection admin, String name, String clusterId, List<String> addresses) {
        for (Link link : admin.call(Stubs::listLinks).getLinksList()) {
            if (link.getName().equals(name)) {
                if (!link.getClusterId().equals(clusterId)) {
                    // The cluster was founded anew, or the folder is a copy.
                    LinkChanges.remove(admin, name);
                } else if (link.getAddressesList().equals(addresses)) {
                    return;
                }
            }
        }
        LinkChanges.add(admin, name, addresses, true);
    }

    /** Until the writes so far have arrived, from all nodes that answer. */
    void awaitDelivery(Duration patience) throws InterruptedException {
        long beganNanos = System.nanoTime();
        await(
                patience,
                link -> link.connected() && link.hasDelivered(Duration.ofNanos(System.nanoTime() - beganNanos)));
    }

    private void await(Duration patience, Predicate<LinkSummary> ready) throws InterruptedException {
        inEach(patience, (name, admin) -> {
            for (LinkSummary link : LinkReport.of(admin).links()) {
                if (others(name).containsKey(link.name()) && !ready.test(link)) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE,
                            "after " + DurationConverter.text(patience) + ", the link from " + name + " to "
                                    + link.name() + " has " + link.waitingKeys() + " waiting keys and is "
                                    + link.state(),
                            "kvctl link status --cluster " + name);
                }
            }
        });
    }

    private Map<String, ClusterFile> others(String name) {
        Map<String, ClusterFile> others = new LinkedHashMap<>(running);
        others.keySet()
                .removeIf(other -> other.equals(name) || faults.cuts(clusters.number(name), clusters.number(other)));
        return others;
    }

    private void inEach(Duration patience, BiConsumer<String, AdminConnection> step) throws InterruptedException {
        for (Map.Entry<String, ClusterFile> entry : running.entrySet()) {
            String name = entry.getKey();
            ClusterFile cluster = entry.getValue();
            try (AdminConnection admin = AdminConnection.of(
                    Endpoint.of(clusters.folder().linked(name), cluster, cluster.nodes()), timeout)) {
                Retries.within(patience, () -> step.accept(name, admin));
            }
        }
    }
}
