package dev.quorate.cli.dev;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Starts, controls and stops the proxy of a local cluster. */
final class LinkProxy {
    /** Names the file of {@link #writeRoutes} to a node. */
    static final String ROUTES_VARIABLE = "KVNODE_PROXIED_PEERS_FILE";

    /** Follows the revision that the proxy has applied, if it could not listen at the port of a link. */
    static final String PORT_TAKEN = " with a taken port";

    private static final int MOST_ATTEMPTS = 5;
    private static final Duration POLL = Duration.ofMillis(10);

    private final ClusterFolder folder;

    LinkProxy(ClusterFolder folder) {
        this.folder = folder;
    }

    /** Gives each direction of each pair of nodes a link, and drops all other links. It starts nothing, and leaves a cluster without a proxy as it is. */
    ClusterFile linked(ClusterFile cluster) throws IOException {
        ClusterFile.Proxy proxy = cluster.proxy().orElse(null);
        if (proxy == null) {
            return cluster;
        }
        Map<Direction, Integer> ports = new TreeMap<>();
        proxy.links().forEach(link -> ports.put(direction(link), link.port()));
        Set<Integer> taken = new TreeSet<>(ports.values());
        cluster.nodes().forEach(node -> taken.addAll(Relocation.ports(node)));
        List<ClusterFile.ProxiedLink> links = new ArrayList<>();
        for (ClusterFile.Node from : cluster.nodes()) {
            for (ClusterFile.Node to : cluster.nodes()) {
                if (from.number() != to.number()) {
                    Integer kept = ports.get(new Direction(from.number(), to.number()));
                    int port = kept != null
                            ? kept
                            : FreePorts.of(folder).beside(taken).betweenNodes();
                    taken.add(port);
                    links.add(new ClusterFile.ProxiedLink(from.number(), to.number(), port));
                }
            }
        }
        return cluster.with(new ClusterFile.Proxy(links, proxy.process()));
    }

    private static Direction direction(ClusterFile.ProxiedLink link) {
        return new Direction(link.from(), link.to());
    }

    /** Tells each node at which ports of the proxy it reaches the others. A node reads its file again whenever the ring changes. */
    void writeRoutes(ClusterFile cluster) throws IOException {
        for (ClusterFile.Node from : cluster.nodes()) {
            String routes = cluster.nodes().stream()
                    .filter(to -> to.number() != from.number())
                    .map(to -> to.id() + " 127.0.0.1:" + cluster.peerPort(from, to) + "\n")
                    .collect(Collectors.joining());
            Path file = folder.proxiedPeers(from);
            if (Files.isDirectory(folder.nodeFolder(from))
                    && !(Files.exists(file) && Files.readString(file).equals(routes))) {
                folder.replace(file, routes);
            }
        }
    }

    /** Returns when the proxy, which must run, has the links that the cluster's file lists. */
    void relink(ClusterFile.Proxy proxy) throws IOException, InterruptedException {
        apply(
                proxy,
                FaultPlan.read(folder)
                        .within(proxy.links().stream().map(LinkProxy::direction).toList()));
    }

    /** Starts the proxy, and waits until it listens and has applied the cuts and disturbances of the last one. It is recorded first, so that it can be stopped if the wait fails. */
    void start(DetachedProcess.Recorder recorder) throws IOException, InterruptedException {
        Files.deleteIfExists(folder.faultsInForce());
        List<String> command = new ArrayList<>(DetachedProcess.java("64m", FaultProxyProcess.class.getName()));
        command.add(folder.root().toString());
        ProcessIdentity process =
                DetachedProcess.launchRecorded(command, true, folder.root(), Map.of(), folder.proxyLog(), recorder);
        awaitInForce(process, FaultPlan.read(folder).revision());
    }

    /** Returns when the proxy has applied the plan. */
    void apply(ClusterFile.Proxy proxy, FaultPlan plan) throws IOException, InterruptedException {
        ProcessIdentity process = proxy.process();
        if (process == null || !process.alive()) {
            throw CommandFailure.precondition("the proxy between the nodes does not run", "start it: kvctl dev up");
        }
        plan.write(folder);
        awaitInForce(process, plan.revision());
    }

    private void awaitInForce(ProcessIdentity process, long revision) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + DetachedProcess.PATIENCE.toNanos();
        while (!inForce(revision)) {
            boolean ended = !process.alive();
            if (ended || System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ended ? ExitCode.FAILURE : ExitCode.DEADLINE,
                        "the proxy between the nodes "
                                + (ended
                                        ? "has ended"
                                        : "did not respond within " + DetachedProcess.PATIENCE.toSeconds() + " s"),
                        "see its log " + folder.proxyLog());
            }
            Thread.sleep(POLL.toMillis());
        }
    }

    private boolean inForce(long revision) throws IOException {
        return confirmation().replace(PORT_TAKEN, "").equals(Long.toString(revision));
    }

    private String confirmation() throws IOException {
        Path file = folder.faultsInForce();
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /**
     * Whether the proxy, which has just started or got its links, must start again with other ports. Another program can take a port after it was chosen.
     *
     * @param attempt counts from 1
     */
    boolean lostPorts(int attempt) throws IOException {
        boolean lost = confirmation().endsWith(PORT_TAKEN);
        if (lost && attempt == MOST_ATTEMPTS) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "other programs took ports of the proxy between the nodes, " + attempt + " times in a row",
                    "try again; its log " + folder.proxyLog() + " names the ports");
        }
        return lost;
    }

    /** Also ends all cuts and disturbances. */
    void stop(ClusterFile.Proxy proxy) throws IOException, InterruptedException {
        end(proxy);
        Files.deleteIfExists(folder.faults());
        Files.deleteIfExists(folder.faultsInForce());
    }

    /** The next proxy applies the same cuts and disturbances. */
    void end(ClusterFile.Proxy proxy) throws IOException, InterruptedException {
        ProcessIdentity process = proxy.process();
        if (process != null) {
            DetachedProcess.kill(process);
        }
    }
}
