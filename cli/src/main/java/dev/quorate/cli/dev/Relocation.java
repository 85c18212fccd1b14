package dev.quorate.cli.dev;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AnsweringNode;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.StateFile;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces ports that other programs have taken while a node was down, and the cluster id and ports of a copied folder: two clusters with one id would mix
 * up their data. All files of the cluster have the new values before a node starts. Nodes that run learn the new ports from the node that starts.
 */
final class Relocation {
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final String CLUSTER_ID = "clusterId";
    private static final Pattern LOCAL_ADDRESS = Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1]):([0-9]{1,5})\\b");

    private final ClusterFolder folder;
    private final Consumer<String> progress;

    Relocation(ClusterFolder folder, Consumer<String> progress) {
        this.folder = folder;
        this.progress = progress;
    }

    /** @param down nodes that are about to start */
    ClusterFile settle(ClusterFile cluster, List<ClusterFile.Node> down) throws IOException {
        boolean copy = folder.isCopy()
                && cluster.nodes().stream().noneMatch(ClusterFile.Node::alive)
                && !keepsDataElsewhere(cluster);
        Optional<Path> original = copy ? folder.original() : Optional.empty();
        if (copy) {
            folder.requireUnused(cluster);
        }
        // Also writes the present place of the folder, which then no longer counts as a copy.
        ClusterFile now = finish(cluster);
        JsonObject journal = new JsonObject();
        if (copy) {
            progress.accept(folder.root() + " is a copy"
                    + original.map(path -> " of " + path).orElse("")
                    + ". It becomes a cluster with its own id" + (original.isPresent() ? " and ports" : "")
                    + ", and keeps its data");
            journal.addProperty(CLUSTER_ID, UUID.randomUUID().toString());
        }
        SortedSet<Integer> used = new TreeSet<>(ports(now));
        for (ClusterFile.Node stale : original.isPresent() ? now.nodes() : down) {
            ClusterFile.Node node = now.node(stale.id()).orElse(stale);
            Optional<Integer> taken =
                    ports(node).stream().filter(port -> !FreePorts.free(port)).findFirst();
            if (original.isPresent() || taken.isPresent()) {
                int first = FreePorts.of(folder).beside(used).triple();
                for (int port : ports(node)) {
                    int other = first + port - node.clientPort();
                    used.add(other);
                    journal.addProperty(Integer.toString(port), other);
                }
                if (original.isEmpty()) {
                    progress.accept("port " + taken.get() + " of " + node.id() + " is taken"
                            + (copy ? "" : by(cluster, node, taken.get())) + ". From now on, " + node.id()
                            + " serves clients at 127.0.0.1:" + first
                            + ". Change the address in your programs");
                }
            }
        }
        for (ClusterFile.ProxiedLink link : idleLinks(now)) {
            if (original.isPresent() || !FreePorts.free(link.port())) {
                int other = FreePorts.of(folder).beside(used).betweenNodes();
                used.add(other);
                journal.addProperty(Integer.toString(link.port()), other);
            }
        }
        if (journal.isEmpty()) {
            return now;
        }
        folder.replace(folder.relocation(), journal.toString());
        return finish(now);
    }

    /**
     * Whether a node keeps its data outside the folder. Such data was not copied and has the old id. It belongs to the original; if the original was removed,
     * this folder is the same cluster.
     */
    private boolean keepsDataElsewhere(ClusterFile cluster) throws IOException {
        boolean elsewhere = false;
        for (ClusterFile.Node node : cluster.nodes()) {
            Optional<Path> data = folder.dataElsewhere(node);
            Optional<Path> original = data.isPresent() ? folder.original() : Optional.empty();
            if (original.isPresent()) {
                throw CommandFailure.precondition(
                        folder.root() + " is a copy of " + original.get() + ", and " + node.id()
                                + " keeps its data outside of it, in " + data.get()
                                + ". Both clusters would use the same data. Nothing was changed",
                        "copy that data to the directory " + folder.data(node) + ", and set storage.dir in "
                                + folder.configuration(node) + " to 'data'");
            }
            elsewhere |= data.isPresent();
        }
        return elsewhere;
    }

    private static List<ClusterFile.ProxiedLink> idleLinks(ClusterFile cluster) {
        return cluster.proxy()
                .filter(proxy -> !proxy.alive())
                .map(ClusterFile.Proxy::links)
                .orElse(List.of());
    }

    /** Makes the changes that {@code ports.json} lists. If a command is interrupted between two files, the next one completes them. */
    private ClusterFile finish(ClusterFile cluster) throws IOException {
        Journal journal = StateFile.read(
                        folder.relocation(),
                        Journal::decode,
                        "correct that file, or delete the cluster and its data with 'kvctl dev down --wipe'")
                .orElse(null);
        if (journal == null) {
            return cluster;
        }
        String clusterId = journal.otherId().orElse(cluster.clusterId());
        SortedMap<Integer, Integer> moves = journal.moves();
        for (ClusterFile.Node node : cluster.nodes()) {
            if (Files.exists(folder.configuration(node))) {
                String yaml = folder.readConfiguration(node).replace(cluster.clusterId(), clusterId);
                folder.writeSecret(folder.configuration(node), moved(yaml, moves));
            }
            if (journal.otherId().isPresent()) {
                folder.giveData(node, clusterId);
            }
        }
        ClusterFile moved = moved(cluster, clusterId, moves);
        folder.write(moved);
        Files.delete(folder.relocation());
        return moved;
    }

    /** @param moves from each former port to its new one */
    private record Journal(Optional<String> otherId, SortedMap<Integer, Integer> moves) {
        static Journal decode(JsonObject json) {
            Optional<String> otherId =
                    Optional.ofNullable(json.remove(CLUSTER_ID)).map(JsonElement::getAsString);
            SortedMap<Integer, Integer> moves = new TreeMap<>();
            json.asMap().forEach((from, to) -> moves.put(Integer.valueOf(from), to.getAsInt()));
            return new Journal(otherId, moves);
        }
    }

    /** Changes only the ports: the user may have edited the rest of the file. */
    static String moved(String yaml, SortedMap<Integer, Integer> moves) {
        return LOCAL_ADDRESS.matcher(yaml).replaceAll(address -> {
            int port = Integer.parseInt(address.group(2));
            return Matcher.quoteReplacement(address.group(1) + ":" + moves.getOrDefault(port, port));
        });
    }

    private static ClusterFile moved(ClusterFile cluster, String clusterId, SortedMap<Integer, Integer> moves) {
        return new ClusterFile(
                clusterId,
                cluster.replicas(),
                cluster.nodes().stream()
                        .map(node -> new ClusterFile.Node(
                                node.number(),
                                moves.getOrDefault(node.clientPort(), node.clientPort()),
                                moves.getOrDefault(node.peerPort(), node.peerPort()),
                                moves.getOrDefault(node.adminPort(), node.adminPort()),
                                node.heap(),
                                node.process()))
                        .toList(),
                cluster.proxy()
                        .map(proxy -> new ClusterFile.Proxy(
                                proxy.links().stream()
                                        .map(link -> new ClusterFile.ProxiedLink(
                                                link.from(), link.to(), moves.getOrDefault(link.port(), link.port())))
                                        .toList(),
                                proxy.process())));
    }

    static List<Integer> ports(ClusterFile.Node node) {
        return List.of(node.clientPort(), node.peerPort(), node.adminPort());
    }

    private static SortedSet<Integer> ports(ClusterFile cluster) {
        SortedSet<Integer> ports = cluster.nodes().stream()
                .flatMap(node -> ports(node).stream())
                .collect(Collectors.toCollection(TreeSet::new));
        cluster.proxy().ifPresent(proxy -> proxy.links().forEach(link -> ports.add(link.port())));
        return ports;
    }

    /**
     * The cluster whose node has the port, for the message. Refuses a node of the same cluster: it runs in a copy of this folder or in its original, which
     * files of earlier releases do not show.
     */
    private String by(ClusterFile cluster, ClusterFile.Node node, int port) {
        if (port != node.clientPort()) {
            return "";
        }
        AnsweringNode holder;
        try {
            holder = AnsweringNode.at(Endpoint.parse(node.clientAddress()).with(Credentials.of(folder)), PATIENCE);
        } catch (CommandFailure noNode) {
            return "";
        }
        if (holder.clusterId().equals(cluster.clusterId())) {
            throw CommandFailure.precondition(
                    "port " + port + " of " + node.id() + " is taken by a node of the same cluster that this folder did"
                            + " not start (" + holder.cluster() + "). Two clusters with one id would mix up their"
                            + " data. Nothing was started",
                    "if one folder is a copy of the other, delete the copy with 'kvctl dev down --wipe' there; if not,"
                            + " stop that node where it was started");
        }
        return " by " + holder.cluster();
    }
}
