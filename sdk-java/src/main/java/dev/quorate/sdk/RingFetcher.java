package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the ring up to date after {@link Seeds} has found the first one. It asks when a node announces a newer epoch, while a member cannot be reached,
 * when a call needs the present ring, and twice a minute. Confined to the client's loop.
 */
final class RingFetcher {
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** While no member answers. */
    private static final long SEEDS_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** While slots move the ring changes several times a second; a table that is a moment old costs a hop, a table each time costs more. */
    private static final long BETWEEN_REFRESHES_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ClientSettings settings;
    private final ClientLoop loop;
    private final Cluster cluster;
    private final Nodes nodes;

    private int underWay;
    private long lastFetchNanos;

    /** How long to wait before asking again where a member is that cannot be reached: longer while it stays away. */
    private long searchNanos = Cluster.UPKEEP_NANOS;

    /** The latest epoch that a node has announced, which may be later than the ring's. */
    private long announcedEpoch;

    private boolean catchUpScheduled;
    private int seedTurn;
    private boolean closed;

    RingFetcher(ClientSettings settings, ClientLoop loop, Cluster cluster, Nodes nodes) {
        this.settings = settings;
        this.loop = loop;
        this.cluster = cluster;
        this.nodes = nodes;
        lastFetchNanos = loop.nanos();
    }

    void close() {
        closed = true;
    }

    void upkeep(long nowNanos, boolean anyNodeReady, boolean anyMemberLost) {
        if (underWay > 0) {
            return;
        }
        if (!anyMemberLost) {
            searchNanos = Cluster.UPKEEP_NANOS;
            if (nowNanos - lastFetchNanos > REFRESH_NANOS) {
                refreshAnywhere(); // nodes announce a new epoch on open streams; this is for the case that none is open
            }
        } else if (nowNanos - lastFetchNanos >= searchNanos) {
            searchNanos = Math.min(2 * searchNanos, anyNodeReady ? REFRESH_NANOS : SEEDS_AGAIN_NANOS);
            if (anyNodeReady) {
                refreshAnywhere();
            } else {
                // Every member has moved or died: the seeds may know where they are now.
                refresh(nodes.at(
                        settings.seeds().get(seedTurn++ % settings.seeds().size())));
            }
        }
    }

    /** The node uses a newer ring than this client. */
    void announced(Node by, long epoch) {
        if (Long.compareUnsigned(epoch, announcedEpoch) > 0) {
            announcedEpoch = epoch;
        }
        catchUp(by);
    }

    /** Gets the ring that nodes have announced, as soon as the bound on asking allows. */
    private void catchUp(Node teller) {
        Ring known = cluster.ring();
        boolean behind = known != null && Long.compareUnsigned(announcedEpoch, known.epoch()) > 0;
        if (!behind || underWay > 0 || catchUpScheduled || closed) {
            return;
        }
        long waitNanos = lastFetchNanos + BETWEEN_REFRESHES_NANOS - loop.nanos();
        if (waitNanos > 0) {
            catchUpScheduled = true;
            loop.schedule(
                    () -> {
                        catchUpScheduled = false;
                        catchUp(teller);
                    },
                    waitNanos);
        } else if (teller.connection.state() == NodeConnection.State.READY) {
            refresh(teller);
        } else {
            refreshAnywhere();
        }
    }

    void refreshAnywhere() {
        Node node = cluster.readyNode();
        if (node != null) {
            refresh(node);
        }
    }

    /** A failure needs no answer here: the next loss or greeting, or the next turn of upkeep, asks again. */
    private void refresh(Node from) {
        if (underWay == 0 && !closed && cluster.ring() != null) {
            fetch(from, settings.timeouts().request().toNanos(), failure -> {});
        }
    }

    /**
     * Asks this node for a newer ring at once.
     *
     * @param timeoutNanos is raised to the attempt timeout
     * @param done receives null if the ring is now at least as new as the node's
     */
    void fetch(Node from, long timeoutNanos, Consumer<@Nullable Failure> done) {
        underWay++;
        lastFetchNanos = loop.nanos();
        Ring known = cluster.ring();
        // A lost member may have another address in the ring of the same epoch, and a migration raises its level.
        long knownEpoch = known == null || cluster.hasLostMember() || TopologyCheck.missingLevel(known) != null
                ? 0
                : known.epoch();
        from.connection.fetchTopology(
                knownEpoch,
                Math.max(timeoutNanos, settings.timeouts().attempt().toNanos()),
                new NodeConnection.TopologyReceiver() {
                    @Override
                    public void received(NodeConnection connection, @Nullable Ring newer) {
                        String objection = newer == null || closed ? null : cluster.install(newer);
                        if (objection == null) {
                            ended(null);
                        } else {
                            Nodes.refuse(from, objection);
                            ended(Failure.local(
                                    Failure.Kind.WRONG_CLUSTER, from.id, connection.address(), 0, objection, null));
                        }
                    }

                    @Override
                    public void failed(NodeConnection connection, Failure failure) {
                        ended(failure);
                    }

                    private void ended(@Nullable Failure failure) {
                        underWay--;
                        done.accept(failure);
                        catchUp(from);
                    }
                });
    }
}
