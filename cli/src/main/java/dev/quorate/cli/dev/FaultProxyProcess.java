package dev.quorate.cli.dev;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.FaultProxy;
import dev.quorate.cli.faults.Link;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.LinkedFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The proxy of a local cluster or between linked ones, in a process that outlives the command that started it. It applies {@code faults.json} in the cluster's folder, and ends
 * when the folder is removed.
 */
final class FaultProxyProcess {
    private static final long LOOK_MILLIS = 25;

    /** The files of linked clusters are read once in so many looks. */
    private static final int LOOKS_PER_READING = 20;

    private FaultProxyProcess() {}

    /** @param arguments the cluster's folder */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        ClusterFolder folder = new ClusterFolder(Path.of(arguments[0]));
        LinkedFile linked = LinkedFile.read(folder).orElse(null);
        try {
            if (linked == null) {
                serve(
                        folder,
                        () -> folder.read().map(FaultProxyProcess::links).orElse(List.of()),
                        look -> Files.exists(folder.root().resolve("cluster.json")));
                return;
            }
            while (Files.exists(folder.linkedFile())) {
                // Nodes come, go and change their ports; the addresses of a link stay.
                List<Link> links = links(folder, linked);
                serve(
                        folder,
                        () -> links,
                        look -> look % LOOKS_PER_READING != 0
                                || (Files.exists(folder.linkedFile()) && links.equals(links(folder, linked))));
            }
        } catch (NoSuchFileException folderIsGone) {
            System.out.println("ends: " + folderIsGone.getMessage() + " was removed");
        }
    }

    /** @param links asked again for each revision of the plan */
    private static void serve(ClusterFolder folder, Supplier<List<Link>> links, LongPredicate goesOn)
            throws IOException, InterruptedException {
        try (FaultProxy proxy = FaultProxy.start(List.of())) {
            long inForce = -1;
            String lastProblem = "";
            for (long look = 1; goesOn.test(look); look++) {
                try {
                    FaultPlan plan = FaultPlan.read(folder);
                    if (plan.revision() != inForce) {
                        boolean listensAtAll = apply(plan, links.get(), proxy);
                        folder.replace(
                                folder.faultsInForce(), plan.revision() + (listensAtAll ? "" : LinkProxy.PORT_TAKEN));
                        inForce = plan.revision();
                    }
                    lastProblem = "";
                } catch (IOException | RuntimeException unusable) {
                    if (!proxy.isRunning()) {
                        throw unusable;
                    }
                    // The nodes need the proxy, so it goes on with the faults that it has.
                    if (!lastProblem.equals(unusable.toString())) {
                        lastProblem = unusable.toString();
                        System.out.println("cannot apply " + folder.faults() + ": " + lastProblem);
                    }
                }
                Thread.sleep(LOOK_MILLIS);
            }
        }
    }

    /** @return false if another program has the port of a link */
    private static boolean apply(FaultPlan plan, List<Link> links, FaultProxy proxy) {
        List<String> failures = proxy.relink(links);
        failures.forEach(System.out::println);
        Map<Direction, Disturbance> disturbances =
                plan.within(links.stream().map(Link::direction).toList()).disturbances();
        proxy.disturb(disturbances);
        for (Direction direction : plan.resets()) {
            proxy.reset(direction.from(), direction.to());
        }
        System.out.println(
                "revision " + plan.revision() + ": " + (disturbances.isEmpty() ? "no disturbances" : disturbances));
        return failures.isEmpty();
    }

    /** The ports towards a cluster lead to its nodes in turn. While it is wiped they lead to port 0, where nothing can listen. */
    private static List<Link> links(ClusterFolder folder, LinkedFile linked) {
        Map<String, ClusterFile> clusters = new LinkedClusters(folder, linked).existing();
        List<Link> links = new ArrayList<>();
        for (ClusterFile.ProxiedLink link : linked.proxy().links()) {
            ClusterFile to = clusters.get(linked.name(link.to()));
            int target = to == null
                    ? 0
                    : to.nodes().get(links.size() % to.nodes().size()).peerPort();
            links.add(new Link(link.from(), link.to(), local(link.port()), local(target)));
        }
        return links;
    }

    private static List<Link> links(ClusterFile cluster) {
        return cluster.proxy().orElseThrow().links().stream()
                .flatMap(link -> cluster.node("n" + link.to()).stream()
                        .map(to -> new Link(link.from(), link.to(), local(link.port()), local(to.peerPort()))))
                .toList();
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
