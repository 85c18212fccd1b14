package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.FaultProxy;
import dev.quorate.cli.faults.Link;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.load.Trial;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Founds and links clusters with the commands that operators use. All traffic between two clusters passes a proxy. */
final class Sites implements AutoCloseable {
    private static final List<String> STORAGE = List.of("memoryTable: 8MiB", "reserve: 16MiB", "reservePercent: 0");
    private static final Direction FORTH = new Direction(1, 2);

    private final Path folder;
    private final boolean processes;
    private final List<Site> sites = new ArrayList<>();
    private final List<FaultProxy> lines = new ArrayList<>();

    /** @param processes false for nodes in this JVM */
    Sites(Path folder, boolean processes) {
        this.folder = folder;
        this.processes = processes;
    }

    /** Writes the files of a first cluster; starts no node. */
    Site found(String name, int nodes) throws IOException {
        ClusterPlan plan = ClusterPlan.plaintext(nodes, Trial.SEED)
                .withStorage(
                        Path.of("data"),
                        "{dir: %s, logSegment: 16MiB, logQueue: 4MiB, " + String.join(", ", STORAGE) + "}");
        Site site = new Site(name, Cluster.prepare(folder.resolve(name), processes ? plan : plan.inThisJvm()));
        sites.add(site);
        return site;
    }

    /** The same with the files of {@code cluster init --like}, in which only the ports and the use of memory and disk are changed. */
    Site foundLike(Site model, String name, int nodes, String... options) throws IOException {
        Site site = found(name, nodes);
        Path out = folder.resolve(name);
        List<String> init = new ArrayList<>(List.of(
                "cluster",
                "init",
                "--own-hosts",
                "--name=" + name,
                "--out=" + out,
                "--founders=" + site.cluster().seeds(),
                "--like=" + model.cluster().node(1).configuration()));
        init.addAll(List.of(options));
        site.succeeds(init.toArray(String[]::new));
        for (ClusterNode node : site.cluster().nodes()) {
            Files.writeString(node.configuration(), Files.readString(out.resolve("kvnode-" + node.id() + ".yaml")));
        }
        for (ClusterNode node : site.cluster().nodes()) {
            site.edit(
                    "(id: " + node.id() + ", .*)peer: .*, host",
                    "$1peer: '127.0.0.1:" + node.peerPort() + "', admin: '" + node.adminAddress() + "', host");
        }
        return site.edit("dir: data", "$0\n  " + String.join("\n  ", STORAGE));
    }

    /** In both directions; does not wait for the link. */
    void link(Site one, Site other, String... options) throws IOException {
        List<Link> forth = routes(FORTH, other);
        List<Link> back = routes(FORTH.reversed(), one);
        lines.add(FaultProxy.start(Stream.concat(forth.stream(), back.stream()).toList()));
        assertThat(add(one, other, forth, options)).contains("is not linked to this cluster yet");
        add(other, one, back, options);
    }

    private static String add(Site from, Site to, List<Link> routes, String... options) {
        String addresses = routes.stream()
                .map(route -> "127.0.0.1:" + route.proxied().getPort())
                .collect(Collectors.joining(","));
        return from.succeeds(Stream.concat(Stream.of("link", "add", to.name(), "--at", addresses), Stream.of(options))
                .toArray(String[]::new));
    }

    private static List<Link> routes(Direction direction, Site to) {
        InetAddress local = InetAddress.getLoopbackAddress();
        return to.cluster().nodes().stream()
                .map(node -> new Link(
                        direction.from(),
                        direction.to(),
                        new InetSocketAddress(local, FreePorts.next()),
                        new InetSocketAddress(local, node.peerPort())))
                .toList();
    }

    /** Until the links of all clusters that run are up, and have delivered the writes so far. */
    void awaitUp(Duration patience) {
        for (Site site : sites) {
            if (site.cluster().nodes().stream().anyMatch(ClusterNode::alive)) {
                site.succeeds("link", "wait", "--for", patience.toSeconds() + "s");
            }
        }
    }

    /** In each direction of each line. */
    void disturb(Disturbance disturbance) {
        lines.forEach(line -> line.disturb(Map.of(FORTH, disturbance, FORTH.reversed(), disturbance)));
    }

    long forwardedBytes() {
        return lines.stream().mapToLong(FaultProxy::forwardedBytes).sum();
    }

    @Override
    public void close() {
        sites.forEach(site -> site.cluster().close());
        lines.forEach(FaultProxy::close);
    }
}
