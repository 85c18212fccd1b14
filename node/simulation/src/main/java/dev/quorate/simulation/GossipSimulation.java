package dev.quorate.simulation;

import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.membership.MemberView;
import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.membership.Membership;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.GossipCodec;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.fields.JsonFieldReader;
import dev.quorate.simulation.world.MirroredValues;
import dev.quorate.simulation.world.PartialCore;
import dev.quorate.simulation.world.Receiver;
import dev.quorate.simulation.world.SimBoots;
import dev.quorate.simulation.world.SimClock;
import dev.quorate.simulation.world.SimDisk;
import dev.quorate.simulation.world.SimEventLoop;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimNetwork;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.SimStorage;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Many nodes that only run failure detection, with the code of real nodes: measures their traffic, the age of their
 * information, wrong verdicts, and the time until all nodes know a failure. First messages are lost at random for a
 * while, then one node fails without notice.
 */
public final class GossipSimulation {
    /**
     * The settings of one run.
     *
     * @param loss share of messages lost, requests and answers alike
     * @param calm time before the failure
     */
    public record Scenario(long seed, int nodes, double loss, Duration calm) {}

    /**
     * The results.
     *
     * @param bytesPerNodeSecond sent and received, payload and {@link #OVERHEAD_BYTES}
     * @param behind by how many heartbeats a node's information about another one is behind
     * @param ages milliseconds since a node received the last new heartbeat of another one, on which suspicion depends
     * @param falseDowns how often a node declared a living one DOWN
     * @param firstKnewSeconds from the failure until a node declared the failed one DOWN; infinite if none did
     * @param allKnewSeconds until all nodes did
     */
    public record Report(
            Scenario plan,
            double bytesPerNodeSecond,
            double messagesPerNodeSecond,
            Distribution behind,
            Distribution ages,
            long falseDowns,
            long accusations,
            double firstKnewSeconds,
            double allKnewSeconds,
            long events) {}

    /** Percentiles of the samples. */
    public record Distribution(long p50, long p99, long p999, long max) {}

    /**
     * Operation id, timeout and lengths, and the frames of gRPC and HTTP/2. Messages to one peer at the same moment
     * would share most of it.
     */
    static final int OVERHEAD_BYTES = 40;

    /** One message in so many is encoded, and counted for all of them. */
    private static final int MEASURED = 16;

    private static final long SECOND = 1_000_000_000L;
    private static final Duration WARM_UP = Duration.ofSeconds(20);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int RACKS = 5;
    private static final long FIRST_BOOT = 1L << 32 | 1;

    /** More samples would make the tail more precise, but take longer than the gossip itself. */
    private static final long SAMPLES = 20_000_000;

    private final Scenario plan;
    private final SimWorld world;
    private final SimMetrics metrics = new SimMetrics();
    private final SimRandom paths;
    private final SimNetwork network;
    private final List<Node> nodes = new ArrayList<>();
    private int dead;
    private long deathNanos;
    private long firstKnewNanos = Long.MAX_VALUE;
    private long lastKnewNanos;
    private int knowing;
    private long falseDowns;
    private long messages;
    private long measuredBytes;
    private boolean counting;

    private GossipSimulation(Scenario plan) {
        this.plan = plan;
        this.world = new SimWorld(plan.seed());
        this.paths = world.random("gossip network", 0);
        this.network =
                new SimNetwork(world, plan.nodes(), number -> nodes.get(number - 1), this::carry, new Situations());
        List<Member> members = new ArrayList<>();
        List<NodeId> owner = new ArrayList<>();
        for (int i = 1; i <= plan.nodes(); i++) {
            members.add(new Member(new NodeId(i), 1, "dc", "rack" + i % RACKS, "host" + i));
            owner.add(new NodeId(i));
        }
        RingState ring = RingState.of(SlotTable.of(1, 0, members, List.of(owner.subList(0, 1))));
        for (int i = 1; i <= plan.nodes(); i++) {
            nodes.add(new Node(i, ring));
        }
        // No connection ever breaks: a machine without power sends nothing, not even the end of its connections.
        nodes.forEach(caller -> nodes.forEach(callee -> network.open(caller, callee)));
    }

    public static Report run(Scenario plan) {
        return new GossipSimulation(plan).run();
    }

    private Report run() {
        nodes.forEach(node -> node.membership.start());
        world.runUntil(WARM_UP.toNanos());
        counting = true;
        long calm = plan.calm().toNanos();
        long pairs = (long) plan.nodes() * plan.nodes();
        long every = Math.max(SECOND, calm / Math.max(1, SAMPLES / pairs));
        Samples behind = new Samples(1_000);
        Samples ages = new Samples(120_000);
        long end = world.now() + calm;
        while (world.now() < end) {
            world.runUntil(Math.min(end, world.now() + every));
            sample(behind, ages);
        }
        counting = false;
        double nodeSeconds = plan.nodes() * (calm / (double) SECOND);
        // Each message is sent by one node and received by another.
        double bytes = 2 * (measuredBytes * (double) MEASURED + messages * (double) OVERHEAD_BYTES) / nodeSeconds;
        double perNode = 2 * messages / nodeSeconds;
        die();
        while (knowing < plan.nodes() - 1 && world.now() < deathNanos + PATIENCE.toNanos()) {
            world.runUntil(world.now() + SECOND);
        }
        boolean all = knowing == plan.nodes() - 1;
        return new Report(
                plan,
                bytes,
                perNode,
                behind.distribution(),
                ages.distribution(),
                falseDowns,
                metrics.total("member_accusations_total"),
                firstKnewNanos == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : seconds(firstKnewNanos - deathNanos),
                all ? seconds(lastKnewNanos - deathNanos) : Double.POSITIVE_INFINITY,
                world.events());
    }

    private static double seconds(long nanos) {
        return nanos / (double) SECOND;
    }

    private void die() {
        dead = 1 + world.random("victim", 0).nextInt(plan.nodes());
        deathNanos = world.now();
        nodes.get(dead - 1).loop.die();
    }

    private void sample(Samples behind, Samples ages) {
        long[] truth = new long[plan.nodes()];
        for (Node node : nodes) {
            truth[node.number - 1] =
                    node.membership.members().get(node.number - 1).heartbeat();
        }
        for (Node node : nodes) {
            for (MemberView view : node.membership.members()) {
                int other = view.node().number();
                Duration age = view.age();
                if (other != node.number && age != null) {
                    behind.add(Heartbeat.version(truth[other - 1]) - Heartbeat.version(view.heartbeat()));
                    ages.add(age.toMillis());
                }
            }
        }
    }

    /** One node. */
    private final class Node implements SimNetwork.Endpoint, MembershipListener {
        private final int number;
        private final SimEventLoop loop;
        private final PartialCore core;
        private final Membership membership;

        Node(int number, RingState ring) {
            this.number = number;
            // Clocks drift like those of real machines.
            SimRandom random = world.random("gossip node", number);
            SimClock clock = new SimClock(world, 0, 1 + 1e-4 * (2 * random.nextDouble() - 1));
            this.loop = new SimEventLoop(world, clock, number);
            SimDisk disk = new SimDisk();
            NodeEnvironment ports = new NodeEnvironment(
                    clock,
                    loop,
                    random,
                    new SimStorage(world, loop, disk, random, SimStorage.Character.MANUAL, number, batch -> {}),
                    new MirroredValues(),
                    new JsonFieldReader(),
                    network.transportOf(this),
                    new SimBoots(world, loop, disk, random, number, FIRST_BOOT),
                    metrics,
                    this);
            this.core = new PartialCore(identity(), ring, ports);
            this.membership = core.runMembership();
        }

        @Override
        public int machine() {
            return number;
        }

        @Override
        public SimEventLoop loop() {
            return loop;
        }

        @Override
        public Receiver receiver() {
            return core;
        }

        @Override
        public void accuses(NodeId accused, long heartbeat) {
            // Counted by its metric.
        }

        @Override
        public void judged(NodeId member, Verdict before, Verdict now, List<NodeId> accusers) {
            if (member.number() != dead) {
                falseDowns += now == Verdict.DOWN ? 1 : 0;
                return;
            }
            if (now == Verdict.DOWN) {
                knowing++;
                firstKnewNanos = Math.min(firstKnewNanos, world.now());
                lastKnewNanos = world.now();
            } else if (before == Verdict.DOWN) {
                knowing--;
            }
        }

        @Override
        public void rolledBack(long own, long known) {
            world.defect(new IllegalStateException("n" + number + " is known up to " + Heartbeat.text(known)));
        }
    }

    private void carry(SimMessage message) {
        if (counting) {
            if (messages % MEASURED == 0) {
                PeerReply reply = message.reply();
                measuredBytes += reply == null ? sizeOf(message.request()) : sizeOf(reply);
            }
            messages++;
        }
        boolean lost = paths.nextDouble() < plan.loss();
        long delay = paths.between(200_000, 3_000_000);
        if (!lost) {
            world.after(delay, message.to().number(), SimWorld.EventKind.REQUEST, message::arrive);
        }
    }

    private static int sizeOf(PeerRequest request) {
        if (request instanceof PeerRequest.GossipRound gossip) {
            return GossipCodec.encode(gossip.digest()).length();
        }
        return request instanceof PeerRequest.GossipDelta delta
                ? GossipCodec.encode(delta.news()).length()
                : 0;
    }

    private static int sizeOf(PeerReply reply) {
        return reply instanceof PeerReply.GossipReply received
                ? GossipCodec.encode(received.news()).length()
                        + 2 * received.wanted().size()
                : 0;
    }

    /** Counts of small numbers; the last one also counts all larger ones. */
    private static final class Samples {
        private final long[] counts;
        private long total;

        Samples(int most) {
            counts = new long[most + 1];
        }

        void add(long value) {
            counts[(int) Math.max(0, Math.min(value, counts.length - 1))]++;
            total++;
        }

        Distribution distribution() {
            long max = 0;
            for (int value = 0; value < counts.length; value++) {
                max = counts[value] > 0 ? value : max;
            }
            return new Distribution(quantile(0.5), quantile(0.99), quantile(0.999), max);
        }

        private long quantile(double share) {
            long wanted = (long) Math.ceil(share * total);
            long seen = 0;
            for (int value = 0; value < counts.length; value++) {
                seen += counts[value];
                if (seen >= wanted) {
                    return value;
                }
            }
            return Arrays.stream(counts).sum() == 0 ? 0 : counts.length - 1L;
        }
    }
}
