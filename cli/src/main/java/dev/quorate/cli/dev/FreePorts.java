package dev.quorate.cli.dev;

import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/**
 * Ports for the nodes and proxies of a local cluster, without those in use. Nodes are ten apart, so that their ports are easy to remember. All are below the
 * range that the system uses for outgoing connections, or a client could take the port of a node that is down.
 */
final class FreePorts {
    static final int USUAL_FIRST = 7400;

    /** Three ports, and that of the page. */
    static final int OF_A_NODE = 4;

    private static final int STEP = 10;
    private static final int OF_A_PROXY = (STEP - OF_A_NODE) / 2;
    private static final int FIRST_TEMPORARY = 10_600;
    private static final int TEMPORARY_STARTS = 300;
    private static final int END_EXCLUSIVE = 32_000;
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    static final FreePorts USUAL =
            new FreePorts(new Range(USUAL_FIRST, 1, STEP), Range.from(8400), Range.from(10_400), FreePorts::free);

    private final Range nodes;
    private final Range betweenNodes;
    private final Range betweenClusters;
    private final IntPredicate isFree;

    /** The first {@code width} of every {@code step} ports. */
    private record Range(int first, int width, int step) {
        static Range from(int first) {
            return new Range(first, 1, 1);
        }

        List<Integer> find(int count, IntPredicate isUsable) {
            List<Integer> found = new ArrayList<>();
            for (int port = first; port < END_EXCLUSIVE && found.size() < count; port++) {
                if ((port - first) % step < width && isUsable.test(port)) {
                    found.add(port);
                }
            }
            if (found.size() < count) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "no free ports between " + first + " and " + END_EXCLUSIVE,
                        "create the cluster with a lower --port");
            }
            return found;
        }
    }

    private FreePorts(Range nodes, Range betweenNodes, Range betweenClusters, IntPredicate isFree) {
        this.nodes = nodes;
        this.betweenNodes = betweenNodes;
        this.betweenClusters = betweenClusters;
        this.isFree = isFree;
    }

    static FreePorts of(ClusterFolder folder) throws IOException {
        return folder.firstPort().map(FreePorts::beginningAt).orElse(USUAL);
    }

    /** The highest first port that leaves room for so many nodes. */
    static int mostFirst(int nodes) {
        return ClusterFolder.MOST_FIRST_PORT - (nodes - 1) * STEP;
    }

    /** The proxies take the ports between those of the nodes, so that the whole cluster needs one short range. */
    static FreePorts beginningAt(int first) {
        return new FreePorts(
                new Range(first, 1, STEP),
                new Range(first + OF_A_NODE, OF_A_PROXY, STEP),
                new Range(first + OF_A_NODE + OF_A_PROXY, OF_A_PROXY, STEP),
                FreePorts::free);
    }

    /** @param taken ports of nodes and proxies that may be down now */
    FreePorts beside(Set<Integer> taken) {
        return where(port -> !taken.contains(port) && isFree.test(port));
    }

    FreePorts where(IntPredicate free) {
        return new FreePorts(nodes, betweenNodes, betweenClusters, free);
    }

    /** @return for each node, the first of three consecutive free ports */
    List<Integer> triples(int count) {
        return nodes.find(count, this::beginsTriple);
    }

    int triple() {
        return triples(1).get(0);
    }

    /** Away from the ports of clusters that are only stopped, and from a random start, so that commands which begin together rarely take the same. */
    static List<Integer> temporaryTriples(int count) {
        int first = FIRST_TEMPORARY + OF_A_NODE * ThreadLocalRandom.current().nextInt(TEMPORARY_STARTS);
        return new Range(first, 1, OF_A_NODE).find(count, USUAL::beginsTriple);
    }

    private boolean beginsTriple(int port) {
        return isFree.test(port) && isFree.test(port + 1) && isFree.test(port + 2);
    }

    /** For a link of the proxy within a cluster. It leaves room for more nodes. */
    int betweenNodes() {
        return betweenNodes.find(1, isFree).get(0);
    }

    /** For the proxy between clusters: apart from the proxies within them. */
    int betweenClusters() {
        return betweenClusters.find(1, isFree).get(0);
    }

    /** The first free port from this one on. */
    static int from(int first) {
        return Range.from(first).find(1, FreePorts::free).get(0);
    }

    /** On macOS, a server may bind the loopback address beside one that has the same port on all addresses, and would take its clients. */
    static boolean free(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return canBind(address) && !isAnswered(address);
    }

    static boolean isAnswered(InetSocketAddress address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean canBind(InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
