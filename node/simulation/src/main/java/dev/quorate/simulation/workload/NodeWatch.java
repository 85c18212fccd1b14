package dev.quorate.simulation.workload;

import dev.quorate.core.Shard;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.Target;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a client knows about one node: the share that the node has announced, and its lag, which pings measure (limping.md K3). */
final class NodeWatch implements Target {
    private static final long MILLI = 1_000_000;

    private static final long PING_INTERVAL_NANOS = 100 * MILLI;

    /** After so long, a client gives the connection up and pings on a new one. */
    private static final long KEEPALIVE_NANOS = 5_000 * MILLI;

    final int number;

    private final SimWorld world;
    private final SimCluster cluster;
    private final ClientChannel channel;
    private final Standstills standstills;
    private final List<Runnable> held = new ArrayList<>();
    private long overloadedUntilNanos;
    private int share = OwnerOrder.FULL_SHARE;
    private long heardAtNanos;
    private long pingedAtNanos;
    private boolean pinging;
    private long lastPingNanos;
    private long lowestPingNanos = KEEPALIVE_NANOS;
    private long originMillis;
    private long hybridMillis;

    NodeWatch(SimWorld world, SimCluster cluster, ClientChannel channel, Standstills standstills, int number) {
        this.standstills = standstills;
        this.world = world;
        this.cluster = cluster;
        this.channel = channel;
        this.number = number;
        ping();
    }

    /** Call every few milliseconds. It stands for the message by which a node pushes a new share. */
    void receiveShare() {
        Shard shard = channel.shardAt(cluster, number);
        if (shard != null) {
            share = shard.monitor().share();
        }
    }

    /** @param failure null for a success */
    void answered(@Nullable Failure failure) {
        if (failure != null && failure.is("OVERLOADED")) {
            overloadedUntilNanos = world.now() + Attempts.RECENT_NANOS;
        }
        heard();
    }

    void whenHeard(Runnable task) {
        held.add(task);
    }

    private void heard() {
        heardAtNanos = world.now();
        Shard shard = channel.shardAt(cluster, number);
        if (shard != null) {
            LocalReplica replica = shard.replica();
            long timeMillis = replica.node().clock().wallMillis();
            originMillis = timeMillis - world.now() / MILLI;
            hybridMillis = timeMillis + replica.hybridClock().leadMillis(timeMillis);
        }
        List<Runnable> woken = List.copyOf(held);
        held.clear();
        woken.forEach(Runnable::run);
    }

    /** The time that the node would give a write now, as far as its last message tells. */
    long estimateMillis() {
        return Math.max(originMillis + world.now() / MILLI, hybridMillis);
    }

    /** A call waits for this node since then. */
    void awaitedSince(long sentNanos) {
        if (world.now() - Math.max(sentNanos, heardAtNanos) >= Attempts.PING_AFTER_NANOS) {
            pingIfDue();
        }
    }

    /** Looking at a lagging node pings it, so that it can recover without getting calls. */
    @Override
    public long lagNanos(long nowNanos) {
        long lagNanos =
                Math.max(0, Math.max(lastPingNanos, pinging ? world.now() - pingedAtNanos : 0) - lowestPingNanos);
        if (lagNanos > OwnerOrder.FLOOR_NANOS) {
            pingIfDue();
        }
        return lagNanos;
    }

    OwnerOrder.Owner standing(int tries) {
        return new OwnerOrder.Owner(lagNanos(world.now()), share, tries, false);
    }

    long silenceNanos() {
        return pinging ? world.now() - Math.max(pingedAtNanos, heardAtNanos) : 0;
    }

    /** Its boot is 0 if the node has no process. */
    Failure.Target process() {
        SimProcess process = cluster.process(number);
        return new Failure.Target("n" + number, "", process == null ? 0 : process.greetedBoot());
    }

    @Override
    public boolean isConnected() {
        return cluster.process(number) != null;
    }

    @Override
    public boolean isInTrouble(long nowNanos) {
        return !isConnected() || lagNanos(nowNanos) >= Attempts.SILENT_NANOS;
    }

    @Override
    public long heardAtNanos() {
        return heardAtNanos;
    }

    @Override
    public boolean isBackedUp() {
        return false;
    }

    @Override
    public boolean isOverloaded(long nowNanos) {
        return nowNanos < overloadedUntilNanos;
    }

    @Override
    public Failure failure(Failure.Kind kind, String text) {
        return Failure.local(kind, process().node(), "", process().boot(), text, null);
    }

    void pingUnlessOpen() {
        if (!pinging) {
            ping();
        }
    }

    private void pingIfDue() {
        if (!pinging && world.now() - pingedAtNanos >= PING_INTERVAL_NANOS) {
            ping();
        }
    }

    private void ping() {
        pinging = true;
        pingedAtNanos = world.now();
        channel.ping(cluster, number, KEEPALIVE_NANOS, standstills, ponged -> {
            pinging = false;
            lastPingNanos = world.now() - pingedAtNanos;
            lowestPingNanos = Math.min(lowestPingNanos, lastPingNanos);
            if (ponged) {
                heard();
            }
        });
    }
}
