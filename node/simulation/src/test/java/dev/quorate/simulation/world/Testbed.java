package dev.quorate.simulation.world;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The simulation's clock, network and disks, with a test in the place of the seed's faults. A subclass says what its
 * nodes run. Connections open at once; messages wait until the test delivers them or lets time pass.
 *
 * <pre>{@code
 * cluster.node(2).storage.holdSyncs();
 * cluster.hold(message -> message.to().equals(third));
 * cluster.pass(Duration.ofSeconds(1));
 * }</pre>
 */
public class Testbed<N extends TestNode> {
    private static final int MOST_NODES = 100;

    final SimWorld world;
    final SimClock clock;
    final SimNetwork network;
    private final SortedMap<Integer, N> nodes = new TreeMap<>();
    private final List<SimMessage> onTheWay = new ArrayList<>();
    private final List<SimMessage> held = new ArrayList<>();
    private Predicate<SimMessage> holding = message -> false;
    private Predicate<SimMessage> losing = message -> false;
    private BiPredicate<Integer, Integer> separated = (from, to) -> false;
    private Consumer<SimMessage> dispatch = onTheWay::add;

    private final Set<NodeId> hurried = new LinkedHashSet<>();

    protected Testbed(long seed) {
        world = new SimWorld(seed);
        clock = new SimClock(world, 0, 1);
        SimNetwork.Paths paths = new SimNetwork.Paths() {
            @Override
            public void carry(SimMessage message) {
                if (!losing.test(message)) {
                    dispatch.accept(message);
                }
            }

            @Override
            public void hurried(NodeId peer) {
                hurried.add(peer);
            }

            @Override
            public boolean isTooLarge(SimMessage message) {
                return refuses(message);
            }
        };
        network = new SimNetwork(world, MOST_NODES, number -> node(number).endpoint, paths, new Situations());
    }

    /** Adds a node and starts it. */
    protected final N add(N node) {
        nodes.put(node.id.number(), node);
        node.start();
        return node;
    }

    public final N node(int number) {
        Check.argument(nodes.containsKey(number), "no node %d", number);
        return nodes.get(number);
    }

    public final N node(NodeId id) {
        return node(id.number());
    }

    public final Collection<N> nodes() {
        return nodes.values();
    }

    // ---- Time

    /** Lets time pass: runs everything that is due, and delivers all messages. */
    public final void pass(Duration time) {
        long untilNanos = world.now() + time.toNanos();
        deliver();
        while (world.isDueBy(untilNanos)) {
            world.step();
            deliver();
        }
        world.runUntil(untilNanos);
    }

    /** Lets time pass while messages stay on their way. */
    public final void passWithoutDelivery(Duration time) {
        world.runUntil(world.now() + time.toNanos());
    }

    /** Sets every node's wall clock, as an operator might by mistake. */
    public final void setWallMillis(long unixMillis) {
        clock.jump(unixMillis - clock.wallMillis());
    }

    // ---- Messages

    /** From now on messages arrive by themselves, after a random time in this range. */
    public final void messagesTake(Duration least, Duration most) {
        SimRandom random = world.random("latency", 0);
        dispatch = message -> world.after(
                random.between(least.toNanos(), most.toNanos()),
                message.to().number(),
                SimWorld.EventKind.REQUEST,
                () -> deliver(message));
    }

    /** Whether the transport refuses this message, as it does with one that is too large. */
    protected boolean refuses(SimMessage message) {
        return false;
    }

    /** The messages that wait for delivery, oldest first. A test may take any of them out, to deliver or lose it. */
    public final List<SimMessage> onTheWay() {
        return onTheWay;
    }

    /** Delivers all messages on the way, and those that they cause, in order. No time passes. */
    public final void deliver() {
        while (!onTheWay.isEmpty()) {
            deliver(onTheWay.remove(0));
        }
    }

    /** Delivers one message, unless it is held or its receiver is unreachable by now. */
    public final void deliver(SimMessage message) {
        boolean signOfLife =
                message.request() instanceof PeerRequest.Ping || message.request() instanceof PeerRequest.OfMembership;
        if (!signOfLife && holding.test(message)) {
            held.add(message);
        } else if (isConnected(message.from().number(), message.to().number())) {
            message.arrive();
        }
    }

    /** The peers for which any node has asked its transport to send deferred requests at once. */
    public final Set<NodeId> hurried() {
        return hurried;
    }

    /** Messages that match wait for {@link #releaseAll}. Gossip and pings still arrive. */
    public final void hold(Predicate<SimMessage> which) {
        holding = which;
    }

    public final void releaseAll() {
        releaseAllBut(message -> false);
    }

    /** Delivers the held messages, and from now on holds only those that match. */
    public final void releaseAllBut(Predicate<SimMessage> which) {
        onTheWay.addAll(held);
        held.clear();
        holding = which;
        deliver();
    }

    /** Loses the messages that {@link #hold} kept, and holds no more. */
    public final void dropHeld() {
        holding = message -> false;
        held.clear();
    }

    /** Loses the messages that match. Connections stay up, as over a dead path: only missing answers show the loss. */
    public final void lose(Predicate<SimMessage> which) {
        losing = which;
    }

    // ---- Connections

    /** There is no connection between the nodes whose numbers match, and there is one between all others. */
    public final void separate(BiPredicate<Integer, Integer> which) {
        separated = which;
        updateConnections();
    }

    /** Separates these nodes from the others; both groups stay connected within. */
    public final void isolate(Integer... numbers) {
        List<Integer> island = List.of(numbers);
        separate((from, to) -> island.contains(from) != island.contains(to));
    }

    /** Ends {@link #lose} and {@link #separate}. */
    public final void heal() {
        lose(message -> false);
        separate((from, to) -> false);
    }

    /** The number of the connection that carries the requests of one node to another. */
    public final long connection(NodeId from, NodeId to) {
        return network.connection(from.number(), to.number()).number();
    }

    private boolean isConnected(int from, int to) {
        return from != to && node(to).isUp() && !separated.test(from, to);
    }

    final void updateConnections() {
        nodes.forEach((from, caller) -> nodes.forEach((to, callee) -> {
            if (!isConnected(from, to)) {
                network.close(from, to);
            } else if (network.connection(from, to) == null) {
                network.open(caller.endpoint, callee.endpoint);
            }
        }));
    }
}
