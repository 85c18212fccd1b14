package dev.quorate.cli.dev;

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
 * Ports for new nodes: ten apart from 7400 on, so that they are easy to remember, without those in use. All are below the range
 * that the system uses for outgoing connections, or a client could take the port of a node that is down.
 */
final class FreePorts {
    private static final int FIRST = 7400;
    private static final int FIRST_PROXIED = 8400;
    private static final int FIRST_BETWEEN_CLUSTERS = 10_400;
    private static final int FIRST_TEMPORARY = 10_600;
    private static final int TEMPORARY_STARTS = 300;
    /** Three ports, and that of the page. */
    private static final int TEMPORARY_STEP = 4;

    private static final int STEP = 10;
    private static final int END_EXCLUSIVE = 32_000;
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private FreePorts() {}

    /** @return for each node, the first of three consecutive free ports */
    static List<Integer> triples(int nodes) {
        return triples(nodes, FreePorts::free);
    }

    /** Away from the ports of clusters that are only stopped, and from a random start, so that commands which begin together rarely take the same. */
    static List<Integer> temporaryTriples(int nodes) {
        int first =
                FIRST_TEMPORARY + TEMPORARY_STEP * ThreadLocalRandom.current().nextInt(TEMPORARY_STARTS);
        return find(nodes, first, TEMPORARY_STEP, port -> free(port) && free(port + 1) && free(port + 2));
    }

    /** @param taken ports of nodes that may be down now */
    static int tripleBeside(Set<Integer> taken) {
        return triples(1, port -> !taken.contains(port) && free(port)).get(0);
    }

    static List<Integer> triples(int nodes, IntPredicate free) {
        return find(nodes, FIRST, STEP, port -> free.test(port) && free.test(port + 1) && free.test(port + 2));
    }

    /** For a link of a proxy: far from the ports of nodes, which leaves room for more nodes. */
    static int singleBeside(Set<Integer> taken) {
        return find(1, FIRST_PROXIED, 1, port -> !taken.contains(port) && free(port))
                .get(0);
    }

    /** For the proxy between clusters: apart from the proxies within them. */
    static int betweenClusters(Set<Integer> taken) {
        return find(1, FIRST_BETWEEN_CLUSTERS, 1, port -> !taken.contains(port) && free(port))
                .get(0);
    }

    /** The first free port from this one on. */
    static int from(int first) {
        return find(1, first, 1, FreePorts::free).get(0);
    }

    private static List<Integer> find(int ports, int first, int step, IntPredicate free) {
        List<Integer> found = new ArrayList<>();
        for (int port = first; port < END_EXCLUSIVE && found.size() < ports; port += step) {
            if (free.test(port)) {
                found.add(port);
            }
        }
        if (found.size() < ports) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "no free ports between " + first + " and " + END_EXCLUSIVE, null);
        }
        return found;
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
