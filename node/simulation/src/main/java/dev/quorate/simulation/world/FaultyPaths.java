package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The paths between the machines of a seeded run. Messages take time, arrive out of order, get lost or arrive twice;
 * each direction has its own random numbers. A connection opens after a handshake, and breaks when keepalive fails.
 */
public final class FaultyPaths implements SimNetwork.Paths {
    /** Finds processes. Machines are numbered from 1. */
    interface Host {
        /** The running process; null if there is none. */
        @Nullable
        SimProcess process(int machine);

        /** Observes every message, also those that will be lost. */
        default void sent(SimMessage message) {}

        /** The addresses of the process on that machine. */
        default NodeAddresses addresses(int machine) {
            return new NodeAddresses("", "", "");
        }
    }

    /** The present behaviour of one direction of a connection. */
    static final class Direction {
        private final SimRandom random;
        private final long usualNanos;
        private boolean cut;
        private double loss;
        private double duplicates;
        private double slowness = 1;
        private long delayNanos;
        private long lastArrival;

        /** The messages that wait for the end of a stall; null if there is none. */
        private @Nullable List<SimMessage> stalled;

        Direction(SimRandom random, long usualNanos) {
            this.random = random;
            this.usualNanos = usualNanos;
        }
    }

    private static final long LATEST_REPLICATION_NANOS = 8_000_000_000L;

    /** Without a fault, no message takes so many times as long as is usual. */
    private static final int MAX_SPREAD = 10;

    private static final long NOT_HEARD_OF = Long.MIN_VALUE;

    /**
     * Attempts to connect before the caller waits longer between them: otherwise long outages would cause endless
     * events.
     */
    private static final int EAGER_DIALS = 24;

    private final SimWorld world;
    private final Host host;
    private final Situations situations;
    private final int machines;
    private final boolean inOrder;
    private final Direction[][] directions;
    private final SimNetwork network;
    private final long[][] cutSince;
    private final int[][] dials;
    private final int[][] lost;
    private long messages;
    private Predicate<SimMessage> refused = message -> false;
    private Predicate<SimMessage> interceptor = message -> false;
    private long latestArrival;
    private long latestHelp;
    private double lateReplication;

    FaultyPaths(SimWorld world, Host host, Setup setup, Situations situations) {
        this.world = world;
        this.host = host;
        this.situations = situations;
        this.machines = setup.nodes();
        this.inOrder = setup.inOrder();
        this.directions = new Direction[machines + 1][machines + 1];
        this.network = new SimNetwork(world, machines, host::process, this, situations);
        this.cutSince = new long[machines + 1][machines + 1];
        this.dials = new int[machines + 1][machines + 1];
        this.lost = new int[machines + 1][machines + 1];
        for (int from = 1; from <= machines; from++) {
            for (int to = 1; to <= machines; to++) {
                SimRandom random = setup.random("direction", from * 64L + to);
                // Some pairs have a longer distance than others.
                long usual = (long) (setup.latencyNanos() * (0.5 + random.nextDouble()));
                directions[from][to] = new Direction(random, usual);
                cutSince[from][to] = NOT_HEARD_OF;
            }
        }
    }

    /** When the last message under way arrives; some were sent while the network was slow. */
    public long lastArrivalNanos() {
        return latestArrival;
    }

    /** When an operator last told a node the address of another; 0 if never. */
    public long lastHelpNanos() {
        return latestHelp;
    }

    public long messages() {
        return messages;
    }

    /** The transport of one process. */
    PeerTransport transportOf(SimProcess process) {
        return network.transportOf(process);
    }

    /**
     * Sends one message. Uses the same random numbers whatever the faults are, so that removing a fault changes nothing
     * else.
     */
    @Override
    public void carry(SimMessage message) {
        int to = message.to().number();
        Direction direction = directions[message.from().number()][to];
        SimRandom random = direction.random;
        double jitter = random.nextDouble();
        double lossDraw = random.nextDouble();
        double duplicateDraw = random.nextDouble();
        double again = random.nextDouble();
        messages++;
        host.sent(message);
        if (interceptor.test(message)) {
            return;
        }
        if (direction.stalled != null) {
            direction.stalled.add(message);
            return;
        }
        if (direction.cut || lossDraw < direction.loss) {
            return;
        }
        // Mostly close to the usual time, sometimes several times as long.
        double spread = 0.6 + jitter * 0.8 + (jitter > 0.97 ? 8 * (jitter - 0.97) / 0.03 : 0);
        long delay = Math.max(1, (long) (direction.usualNanos * spread * direction.slowness));
        long at = world.now() + delay + direction.delayNanos;
        boolean replicates = message.request() instanceof PeerRequest.Replicate
                || message.request() instanceof PeerRequest.StoreRecords
                || message.request() instanceof PeerRequest.StoreEntry
                || message.request() instanceof PeerRequest.Offer
                || message.request() instanceof PeerRequest.FindCall;
        if (1 - lossDraw < lateReplication && replicates) {
            at += (long) (again * LATEST_REPLICATION_NANOS);
        } else if (inOrder) {
            at = Math.max(at, direction.lastArrival + 1);
            direction.lastArrival = at;
        }
        SimWorld.EventKind kind = kindOf(message);
        latestArrival = Math.max(latestArrival, at);
        world.at(at, to, kind, message::arrive);
        if (message.mayArriveTwice() && duplicateDraw < direction.duplicates) {
            world.at(at + 1 + (long) (again * again * 400_000_000L), to, kind, () -> {
                situations.happened(Situation.DUPLICATE_DELIVERED);
                message.arrive();
            });
        }
    }

    /** For tests: the messages for which this gives true do not travel. The test may let them arrive itself. */
    public void intercept(Predicate<SimMessage> taking) {
        interceptor = taking;
    }

    /** For tests: these messages fail at once, as if they were too large. */
    public void refuse(Predicate<SimMessage> which) {
        refused = which;
    }

    @Override
    public boolean isTooLarge(SimMessage message) {
        return refused.test(message);
    }

    @Override
    public boolean letsRequestsWait() {
        return true;
    }

    /** Call when a process starts: its connections, and those of others to it, open one after the other. */
    void connect(SimProcess started) {
        for (int other = 1; other <= machines; other++) {
            if (other != started.machine() || started.isImpostor()) {
                dial(started.machine(), other);
            }
            if (other != started.machine()) {
                dial(other, started.machine());
            }
        }
    }

    private void dial(int from, int to) {
        SimRandom random = directions[from][to].random;
        long handshake = (long) (2 * directions[from][to].usualNanos * (1 + random.nextDouble()));
        world.after(handshake, from, SimWorld.EventKind.LINK, () -> greet(from, to));
    }

    private void greet(int from, int to) {
        SimProcess caller = host.process(from);
        SimProcess callee = host.process(to);
        if (caller == null || callee == null || network.isOpen(caller, callee)) {
            return;
        }
        if (isCut(from, to) || callee.loop().paused() || caller.loop().paused() || !knowsTheWay(caller, callee)) {
            redial(from, to);
            return;
        }
        dials[from][to] = 0;
        network.open(caller, callee);
        NodeAddresses there = host.addresses(to);
        if (!there.peer().isEmpty()) {
            caller.loop().run(() -> caller.core().whole().topology().found(callee.name(), "", there));
        }
    }

    /**
     * Whether the caller can find the callee: by itself, or in the end with the help of an operator, if the cluster
     * cannot solve it.
     */
    private boolean knowsTheWay(SimProcess caller, SimProcess callee) {
        if (knowsAddress(caller, callee)) {
            lost[caller.machine()][callee.machine()] = 0;
            return true;
        }
        if (haveAVoterInCommon(caller, callee) || ++lost[caller.machine()][callee.machine()] <= EAGER_DIALS) {
            return false;
        }
        latestHelp = world.now();
        return true;
    }

    /** From its ring, or because the callee has opened a connection to it and reported its address. */
    private boolean knowsAddress(SimProcess caller, SimProcess callee) {
        String there = host.addresses(callee.machine()).peer();
        NodeEntry entry = caller.core().whole().ring().state().node(callee.name());
        return there.isEmpty()
                || network.isOpen(callee, caller)
                || entry != null && entry.peerAddress().equals(there);
    }

    /**
     * Whether two of these machines can find each other only after an operator has changed the configuration of a node.
     */
    public boolean needAnOperator(List<Integer> numbers) {
        for (int from : numbers) {
            for (int to : numbers) {
                SimProcess caller = host.process(from);
                SimProcess callee = host.process(to);
                if (from != to
                        && caller != null
                        && callee != null
                        && !network.reaches(caller, callee.name())
                        && !knowsAddress(caller, callee)
                        && !haveAVoterInCommon(caller, callee)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a voter reaches both of them, and a majority: it can propose the address that one lacks of the other. */
    private boolean haveAVoterInCommon(SimProcess caller, SimProcess callee) {
        for (int machine = 1; machine <= machines; machine++) {
            SimProcess voter = host.process(machine);
            if (voter == null || !network.reaches(voter, caller.name()) || !network.reaches(voter, callee.name())) {
                continue;
            }
            RingState ring = voter.core().whole().ring().state();
            if (ring.voters().contains(voter.name())
                    && hasMajority(voter, ring.voters())
                    && (ring.newVoters().isEmpty() || hasMajority(voter, ring.newVoters()))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasMajority(SimProcess proposer, List<NodeId> voters) {
        long reached = voters.stream()
                .filter(other -> other.equals(proposer.name()) || network.reaches(proposer, other))
                // A connection over a cut path stays open until its keepalive fails, but carries no vote.
                .filter(other -> !isCut(proposer.machine(), other.number()))
                .filter(this::votes)
                .count();
        return 2 * reached > voters.size();
    }

    /** In a new cluster voters abstain until all of them have met. */
    private boolean votes(NodeId node) {
        SimProcess process = host.process(node.number());
        return process != null && !process.core().whole().topology().isForgetful();
    }

    @Override
    public void redial(int from, int to) {
        long wait = directions[from][to].random.between(50_000_000, 200_000_000);
        boolean patient = ++dials[from][to] > EAGER_DIALS;
        world.after(patient ? 6 * wait : wait, from, SimWorld.EventKind.LINK, () -> greet(from, to));
    }

    /** Whether no fault loses or delays the messages of that direction, and none that was delayed is still under way. */
    boolean isClear(int from, int to) {
        Direction direction = directions[from][to];
        return !direction.cut
                && direction.loss == 0
                && direction.slowness == 1
                && direction.delayNanos == 0
                && lateReplication == 0
                && direction.lastArrival < world.now() + MAX_SPREAD * direction.usualNanos;
    }

    private boolean isCut(int from, int to) {
        return directions[from][to].cut || directions[to][from].cut;
    }

    /**
     * A process has ended. Its own connections are gone with it; the others notice this soon, or with {@code silently} only
     * by keepalive.
     */
    void disconnect(SimProcess ended, boolean silently) {
        for (int other = 1; other <= machines; other++) {
            network.close(ended.machine(), other);
            SimNetwork.Connection toIt = network.connection(other, ended.machine());
            if (toIt != null && toIt.leadsTo(ended)) {
                SimRandom random = directions[other][ended.machine()].random;
                long noticed =
                        silently ? random.between(500_000_000, 6_000_000_000L) : random.between(100_000, 20_000_000);
                world.after(noticed, other, SimWorld.EventKind.LINK, () -> network.breakConnection(toIt));
            }
        }
    }

    /** A cut as TCP makes it appear: what was sent meanwhile arrives after the cut, unless keepalive has broken the connection by then. */
    void stall(int from, int to, boolean stall) {
        Direction direction = directions[from][to];
        if (stall && direction.stalled == null) {
            direction.stalled = new ArrayList<>();
        }
        cut(from, to, stall);
    }

    private void release(int to, Direction direction) {
        List<SimMessage> waiting = direction.stalled;
        direction.stalled = null;
        for (SimMessage message : waiting == null ? List.<SimMessage>of() : waiting) {
            direction.lastArrival = Math.max(world.now() + direction.usualNanos, direction.lastArrival + 1);
            latestArrival = Math.max(latestArrival, direction.lastArrival);
            world.at(direction.lastArrival, to, kindOf(message), message::arrive);
        }
    }

    private static SimWorld.EventKind kindOf(SimMessage message) {
        return message.isRequest() ? SimWorld.EventKind.REQUEST : SimWorld.EventKind.REPLY;
    }

    /** Cuts or restores the direction from one machine to the other. */
    public void cut(int from, int to, boolean cut) {
        Direction direction = directions[from][to];
        if (direction.cut == cut) {
            return;
        }
        direction.cut = cut;
        if (cut) {
            long since = world.now();
            cutSince[from][to] = since;
            // A stream over a dead path seems open until keepalive fails, then both ends close it. No caller may have
            // to wait for that.
            long keepalive = direction.random.between(300_000_000, 6_000_000_000L);
            world.after(keepalive, from, SimWorld.EventKind.LINK, () -> {
                if (direction.cut && cutSince[from][to] == since) {
                    direction.stalled = null;
                    breakIfUp(from, to);
                    breakIfUp(to, from);
                }
            });
        } else {
            release(to, direction);
        }
    }

    void breakIfUp(int from, int to) {
        network.breakIfUp(from, to);
    }

    /** The next request over this connection is executed and reported as lost. */
    void failAfterNextDelivery(int from, int to) {
        network.failAfterNextDelivery(from, to);
    }

    void loss(int from, int to, double probability) {
        directions[from][to].loss = probability;
    }

    void duplicates(int from, int to, double probability) {
        directions[from][to].duplicates = probability;
    }

    void slowness(int from, int to, double factor) {
        directions[from][to].slowness = factor;
    }

    /** Each message takes so much longer. */
    void delay(int from, int to, long nanos) {
        directions[from][to].delayNanos = nanos;
    }

    /** This share of the replicated and offered writes, of the questions of repetitions, and of their answers, takes seconds. */
    void lateReplication(double share) {
        lateReplication = share;
    }

    /** Ends all faults. Connections that are down open again by themselves. */
    void heal() {
        lateReplication = 0;
        for (int from = 1; from <= machines; from++) {
            for (int to = 1; to <= machines; to++) {
                cut(from, to, false);
                loss(from, to, 0);
                duplicates(from, to, 0);
                slowness(from, to, 1);
                delay(from, to, 0);
            }
        }
    }
}
