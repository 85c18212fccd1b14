package dev.quorate.integration.cluster;

import dev.quorate.cli.faults.Direction;
import dev.quorate.cli.faults.Disturbance;
import dev.quorate.cli.faults.FaultProxy;
import dev.quorate.cli.faults.Link;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The links between the nodes of a cluster. If clients use proxies too, they reach the other nodes over the links of one node: if that node is cut
 * off, so are the clients.
 */
public final class Links implements AutoCloseable {
    /** The port at the other end. */
    enum Port {
        PEER,
        CLIENT
    }

    private record Way(Port port, int from, int to) {}

    private final Map<Way, Integer> ports;
    private final @Nullable FaultProxy proxy;

    private Links(Map<Way, Integer> ports, @Nullable FaultProxy proxy) {
        this.ports = ports;
        this.proxy = proxy;
    }

    /** @param proxied empty for direct connections, which cannot be disturbed */
    static Links between(List<ClusterNode> nodes, Set<Port> proxied) throws IOException {
        Map<Way, Integer> ports = new HashMap<>();
        List<Link> links = new ArrayList<>();
        for (ClusterNode from : nodes) {
            for (ClusterNode to : nodes) {
                if (from != to) {
                    for (Port port : proxied) {
                        int own = FreePorts.next();
                        ports.put(new Way(port, from.number(), to.number()), own);
                        links.add(new Link(
                                from.number(),
                                to.number(),
                                local(own),
                                local(port == Port.PEER ? to.peerPort() : to.clientPort())));
                    }
                }
            }
        }
        return new Links(ports, links.isEmpty() ? null : FaultProxy.start(links));
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    Optional<Integer> proxied(Port port, int from, int to) {
        return Optional.ofNullable(ports.get(new Way(port, from, to)));
    }

    /** Cuts the links from these nodes to those, and heals all others. */
    public void cutOneWay(Collection<Integer> from, Collection<Integer> to) {
        disturb(Disturbance.CUT, from, to, false);
    }

    public void cut(Collection<Integer> ones, Collection<Integer> others) {
        disturb(Disturbance.CUT, ones, others, true);
    }

    /** In both directions. */
    public void disturb(Disturbance disturbance, Collection<Integer> ones, Collection<Integer> others) {
        disturb(disturbance, ones, others, true);
    }

    private void disturb(
            Disturbance disturbance, Collection<Integer> ones, Collection<Integer> others, boolean bothWays) {
        Map<Direction, Disturbance> disturbed = new TreeMap<>();
        for (int one : ones) {
            for (int other : others) {
                Direction direction = new Direction(one, other);
                disturbed.put(direction, disturbance);
                if (bothWays) {
                    disturbed.put(direction.reversed(), disturbance);
                }
            }
        }
        proxy().disturb(disturbed);
    }

    /** Delays the links between datacenters, and heals all others. {@code datacenters} has the one of each node. */
    public void distance(Duration roundTrip, List<String> datacenters) {
        Map<Direction, Disturbance> delayed = new TreeMap<>();
        for (Way way : ports.keySet()) {
            if (!datacenters.get(way.from() - 1).equals(datacenters.get(way.to() - 1))) {
                delayed.put(new Direction(way.from(), way.to()), Disturbance.delayedBy(roundTrip.dividedBy(2)));
            }
        }
        proxy().disturb(delayed);
    }

    public void heal() {
        proxy().heal();
    }

    public void reset(int one, int other) {
        proxy().reset(one, other);
    }

    /** All bytes that passed the proxies, in both directions. */
    long forwardedBytes() {
        return proxy().forwardedBytes();
    }

    private FaultProxy proxy() {
        if (proxy == null) {
            throw new IllegalStateException("the plan of this cluster has no proxies");
        }
        return proxy;
    }

    @Override
    public void close() {
        if (proxy != null) {
            proxy.close();
        }
    }
}
