package dev.quorate.simulation;

import dev.quorate.core.peer.ClusterGreeting;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.LinkTransport.Contact;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The lines between linked clusters: they are cut, and lose, delay and repeat messages. Checks each acknowledgement that crosses them. */
final class SimLines {

    private final SimWorld world;
    private final SimRandom random;
    private final List<LinkedCluster> clusters;
    private final Findings findings;
    private final long latencyNanos;
    private final BitSet cut = new BitSet();
    private double mishaps;
    private boolean comparisonsPass = true;

    /** @param clusters by number; may be filled later */
    SimLines(SimWorld world, List<LinkedCluster> clusters, Findings findings) {
        this.world = world;
        this.random = world.random("lines", 0);
        this.clusters = clusters;
        this.findings = findings;
        this.latencyNanos = random.betweenByMagnitude(1_000_000, 60_000_000);
        this.mishaps = random.pick(List.of(0.0, 0.02, 0.1));
    }

    void cut(int one, int other, boolean now) {
        cut.set(lineOf(one, other), now);
    }

    private static int lineOf(int one, int other) {
        return 1 << one | 1 << other;
    }

    /** Without comparisons, marks alone have to bring every write. */
    void passComparisons(boolean pass) {
        comparisonsPass = pass;
    }

    void heal() {
        cut.clear();
        mishaps = 0;
    }

    static ClusterGreeting greeting(int cluster, LinkedProcess process, int to) {
        return new ClusterGreeting(
                LinkedSettings.linkTo(cluster).clusterId(),
                cluster,
                0,
                process.core().shards().get(0).replica().keyspace().digests(),
                process.ring().link(to) != null,
                process.ring().level(),
                true);
    }

    private void carry(int line, Runnable arrival) {
        if (cut.get(line) || random.chance(mishaps)) {
            return;
        }
        world.after(
                random.between(latencyNanos, 2 * latencyNanos),
                SimWorld.WORLD_LANE,
                SimWorld.EventKind.REQUEST,
                arrival);
        if (random.chance(mishaps)) {
            world.after(
                    random.between(latencyNanos, 1_000_000_000),
                    SimWorld.WORLD_LANE,
                    SimWorld.EventKind.REQUEST,
                    arrival);
        }
    }

    private void check(LinkedCluster cluster, PeerRequest request, PeerReply reply) {
        // What ends may be gone by the time of the answer.
        if (request instanceof PeerRequest.Replicate sent
                && reply instanceof PeerReply.Replicated
                && !cluster.collects()) {
            long copies = cluster.durableCopies(LinkedSettings.HASHER.hash(sent.key()), sent.object());
            if (copies < cluster.settings().w()) {
                findings.violated(
                        LinkSimulation.NOT_DURABLE,
                        sent.key().toString(),
                        cluster + " acknowledges it with " + copies + " copies on disk");
            }
        }
    }

    LinkTransport transportOf(LinkedCluster home, LinkedProcess process, SimEventLoop loop) {
        return new LoopStreams(home.settings().number(), process, loop);
    }

    /** The streams of one event loop. */
    private final class LoopStreams implements LinkTransport {
        private final int home;
        private final LinkedProcess process;
        private final SimEventLoop loop;
        private final SortedMap<Integer, LinkedProcess> gateways = new TreeMap<>();
        private final SortedMap<Integer, Long> ringsHeard = new TreeMap<>();

        LoopStreams(int home, LinkedProcess process, SimEventLoop loop) {
            this.home = home;
            this.process = process;
            this.loop = loop;
        }

        @Override
        public Contact contact(int cluster) {
            LinkedProcess gateway = gateways.get(cluster);
            if (gateway == null || !gateway.serves()) {
                tryAnotherNode(cluster);
                return Contact.NOT_YET;
            }
            return cut.get(lineOf(home, cluster))
                    ? Contact.NOT_YET
                    : new Contact.Greeted(greeting(cluster, gateway, home));
        }

        @Override
        public long ringOf(int cluster) {
            return ringsHeard.getOrDefault(cluster, 0L);
        }

        @Override
        public void tryAnotherNode(int cluster) {
            List<LinkedProcess> serving = clusters.get(cluster).serving();
            if (!serving.isEmpty()) {
                gateways.put(cluster, random.pick(serving));
            }
        }

        @Override
        public void call(int cluster, PeerRequest request, Duration timeout, PeerCalls.Waiter waiter) {
            if (!comparisonsPass && request instanceof PeerRequest.CompareLeaves) {
                waiter.failed(PeerCalls.CallFailure.NOT_SENT);
                return;
            }
            Deque<PeerCalls.Waiter> once = new ArrayDeque<>(List.of(waiter));
            EventLoop.Timer timer = loop.after(
                    timeout,
                    () -> Optional.ofNullable(once.poll())
                            .ifPresent(first -> first.failed(PeerCalls.CallFailure.TIMEOUT)));
            int line = lineOf(home, cluster);
            LinkedProcess gateway = Objects.requireNonNull(gateways.get(cluster));
            Consumer<PeerReply> answer = reply -> {
                long ring = gateway.ring().version().packed();
                check(clusters.get(cluster), request, reply);
                carry(
                        line,
                        () -> loop.run(() -> {
                            timer.cancel();
                            ringsHeard.put(cluster, ring);
                            Optional.ofNullable(once.poll()).ifPresent(first -> first.answered(reply));
                        }));
            };
            ClusterGreeting own = greeting(home, process, cluster);
            carry(
                    line,
                    () -> gateway.loop()
                            .run(() -> gateway.core().router().onLinkRequest(own, request, timeout, answer)));
        }
    }
}
