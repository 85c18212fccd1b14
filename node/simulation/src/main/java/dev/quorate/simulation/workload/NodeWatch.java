package dev.quorate.simulation.workload;

import dev.quorate.core.Shard;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;

/** What a client knows about one node: the share that the node has announced, and its lag, which pings measure (limping.md K3). */
final class NodeWatch {
    private static final long MILLI = 1_000_000;
    private static final long PING_AFTER_NANOS = 10 * MILLI;
    private static final long PING_INTERVAL_NANOS = 100 * MILLI;

    /** After so long, a client gives the connection up and pings on a new one. */
    private static final long KEEPALIVE_NANOS = 5_000 * MILLI;

    private final SimWorld world;
    private final SimCluster cluster;
    private final ClientChannel channel;
    private final int node;
    private int share = OwnerOrder.FULL_SHARE;
    private long heardAtNanos;
    private long pingedAtNanos;
    private boolean pinging;
    private long lastPingNanos;
    private long lowestPingNanos = KEEPALIVE_NANOS;
    private long originMillis;
    private long hybridMillis;

    NodeWatch(SimWorld world, SimCluster cluster, ClientChannel channel, int node) {
        this.world = world;
        this.cluster = cluster;
        this.channel = channel;
        this.node = node;
        ping();
    }

    /** Call every few milliseconds. It stands for the message by which a node pushes a new share. */
    void receiveShare() {
        Shard shard = channel.shardAt(cluster, node);
        if (shard != null) {
            share = shard.monitor().share();
        }
    }

    void heard() {
        heardAtNanos = world.now();
        Shard shard = channel.shardAt(cluster, node);
        if (shard != null) {
            LocalReplica replica = shard.replica();
            long timeMillis = replica.node().clock().wallMillis();
            originMillis = timeMillis - world.now() / MILLI;
            hybridMillis = timeMillis + replica.hybridClock().leadMillis(timeMillis);
        }
    }

    /** The time that the node would give a write now, as far as its last message tells. */
    long estimateMillis() {
        return Math.max(originMillis + world.now() / MILLI, hybridMillis);
    }

    /** A call waits for this node since then. */
    void awaitedSince(long sentNanos) {
        if (world.now() - Math.max(sentNanos, heardAtNanos) >= PING_AFTER_NANOS) {
            pingIfDue();
        }
    }

    /** Looking at a lagging node pings it, so that it can recover without getting calls. */
    OwnerOrder.Owner standing(int tries) {
        long lagNanos =
                Math.max(0, Math.max(lastPingNanos, pinging ? world.now() - pingedAtNanos : 0) - lowestPingNanos);
        if (lagNanos > OwnerOrder.FLOOR_NANOS) {
            pingIfDue();
        }
        return new OwnerOrder.Owner(lagNanos, share, tries, false);
    }

    private void pingIfDue() {
        if (!pinging && world.now() - pingedAtNanos >= PING_INTERVAL_NANOS) {
            ping();
        }
    }

    private void ping() {
        pinging = true;
        pingedAtNanos = world.now();
        channel.ping(cluster, node, KEEPALIVE_NANOS, () -> {
            pinging = false;
            lastPingNanos = world.now() - pingedAtNanos;
            lowestPingNanos = Math.min(lowestPingNanos, lastPingNanos);
            heard();
        });
    }
}
