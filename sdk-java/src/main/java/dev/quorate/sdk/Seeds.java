package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns the first ring: asks all seeds at once. Where they belong to several clusters, as happens when another one has taken an address
 * over, the cluster of most of them is meant, and not the one that answers first: that would be one today and another tomorrow. So the ring
 * is used as soon as more than half of the seeds agree on the cluster, or all have answered or failed. Before that, the others have a second to
 * contradict, and no longer than half of the time of a call that waits.
 * Confined to the client's loop.
 */
final class Seeds {
    private static final Logger LOG = LoggerFactory.getLogger(QuorateClient.class);

    private static final long OTHERS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record SeedRing(String address, Ring ring) {}

    private final ClientSettings settings;
    private final ClientLoop loop;
    private final Function<String, NodeConnection> connections;
    private final Consumer<Ring> found;
    private final Consumer<List<Failure>> notFound;

    private String chosen = "";
    private boolean asking;
    private int round;
    private int pending;
    private final List<SeedRing> answers = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();

    Seeds(
            ClientSettings settings,
            ClientLoop loop,
            Function<String, NodeConnection> connections,
            Consumer<Ring> found,
            Consumer<List<Failure>> notFound) {
        this.settings = settings;
        this.loop = loop;
        this.connections = connections;
        this.found = found;
        this.notFound = notFound;
    }

    /** Unless that is under way. */
    void ask() {
        if (asking) {
            return;
        }
        asking = true;
        int thisRound = ++round;
        answers.clear();
        failures.clear();
        pending = settings.seeds().size();
        for (String seed : settings.seeds()) {
            connections
                    .apply(seed)
                    .fetchTopology(0, settings.timeouts().first().toNanos(), new NodeConnection.TopologyReceiver() {
                        @Override
                        public void received(NodeConnection from, @Nullable Ring first) {
                            if (thisRound == round) {
                                answered(from.address(), first);
                            }
                        }

                        @Override
                        public void failed(NodeConnection from, Failure failure) {
                            if (thisRound == round) {
                                failures.add(failure);
                                oneLessPending();
                            }
                        }
                    });
        }
    }

    /** Why seeds could not tell the ring, so far. */
    List<Failure> failures() {
        return failures;
    }

    private void answered(String address, @Nullable Ring ring) {
        String wanted = settings.destination().clusterId();
        if (ring == null || ring.members().isEmpty()) {
            refuse(address, "its topology names no nodes");
        } else if (wanted != null && !wanted.equals(ring.clusterId())) {
            refuse(address, Cluster.otherCluster(ring.clusterId(), wanted));
        } else {
            answers.add(new SeedRing(address, ring));
            long agreeing = answers.stream()
                    .filter(answer -> answer.ring().clusterId().equals(ring.clusterId()))
                    .count();
            if (!asking) {
                refuseStrangers(List.of(new SeedRing(address, ring)));
            } else if (wanted != null || 2 * agreeing > settings.seeds().size()) {
                decide();
            } else if (answers.size() == 1) {
                int thisRound = round;
                loop.schedule(
                        () -> {
                            if (thisRound == round) {
                                decide();
                            }
                        },
                        OTHERS_NANOS);
            }
        }
        oneLessPending();
    }

    private void refuse(String address, String objection) {
        LOG.warn("the seed {} is not used: {}", address, objection);
        failures.add(Failure.local(Failure.Kind.WRONG_CLUSTER, "", address, 0, objection, null));
    }

    private void oneLessPending() {
        if (--pending > 0) {
            return;
        }
        decide();
        if (asking) {
            asking = false;
            notFound.accept(List.copyOf(failures));
        }
    }

    /** With the answers at hand, if there are any. */
    void decide() {
        if (!asking || answers.isEmpty()) {
            return;
        }
        asking = false;
        answers.sort(Comparator.comparingInt(answer -> settings.seeds().indexOf(answer.address())));
        Map<String, List<SeedRing>> clusters = new LinkedHashMap<>();
        for (SeedRing answer : answers) {
            clusters.computeIfAbsent(answer.ring().clusterId(), id -> new ArrayList<>())
                    .add(answer);
        }
        List<SeedRing> most = List.of();
        for (List<SeedRing> cluster : clusters.values()) {
            if (cluster.size() > most.size()) {
                most = cluster;
            }
        }
        Ring newest = most.get(0).ring();
        for (SeedRing answer : most) {
            if (Long.compareUnsigned(answer.ring().epoch(), newest.epoch()) > 0) {
                newest = answer.ring();
            }
        }
        chosen = newest.clusterId();
        refuseStrangers(answers);
        found.accept(newest);
    }

    private void refuseStrangers(List<SeedRing> answering) {
        for (SeedRing answer : answering) {
            if (!answer.ring().clusterId().equals(chosen)) {
                refuse(
                        answer.address(),
                        Cluster.otherCluster(answer.ring().clusterId(), chosen)
                                + "; correct the seeds, or name the cluster with clusterId(...)");
            }
        }
    }
}
