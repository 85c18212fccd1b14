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

/** What a client knows about one node: the share that the node has announced, and its lag, which pings measure (limping.md K3). */
final class NodeWatch implements Target {
    private static final long MILLI = 1_000_000;

    final int number;
    final RoutedStream stream;

    private final SimWorld world;
    private final SimCluster cluster;
    private final ClientChannel channel;
    private final List<Runnable> held = new ArrayList<>();
    private long overloadedUntilNanos;
    private int share = OwnerOrder.FULL_SHARE;
    private long originMillis;
    private long hybridMillis;

    /** The node's messages are this old when they arrive. */
    private final long staleMillis;

    NodeWatch(RoutedClient client, int number) {
        this.world = client.world;
        this.cluster = client.cluster;
        this.channel = client.channel;
        this.number = number;
        this.staleMillis = client.line.speed.roundTripNanos() / 2 / MILLI;
        this.stream = new RoutedStream(client, number, this::heard);
        readTime();
        stream.greet();
    }

    /** Call every few milliseconds. It stands for the message by which a node pushes a new share. */
    void receiveShare() {
        Shard shard = channel.shardAt(cluster, number);
        if (shard != null) {
            share = shard.monitor().share();
        }
    }

    void refused(Failure failure) {
        if (failure.is("OVERLOADED")) {
            overloadedUntilNanos = world.now() + Attempts.RECENT_NANOS;
        }
    }

    void whenHeard(Runnable task) {
        held.add(task);
    }

    private void heard() {
        readTime();
        List<Runnable> woken = List.copyOf(held);
        held.clear();
        woken.forEach(Runnable::run);
    }

    private void readTime() {
        Shard shard = channel.shardAt(cluster, number);
        if (shard != null) {
            LocalReplica replica = shard.replica();
            long timeMillis = replica.node().clock().wallMillis();
            originMillis = timeMillis - world.now() / MILLI;
            hybridMillis = timeMillis + replica.hybridClock().leadMillis(timeMillis);
        }
    }

    /** The time that the node would give a write now, as far as its last message tells. */
    long estimateMillis() {
        return Math.max(originMillis + world.now() / MILLI, hybridMillis) - staleMillis;
    }

    /** Looking at a lagging node pings it, so that it can recover without getting calls. */
    @Override
    public long lagNanos(long nowNanos) {
        return stream.lag.check(nowNanos);
    }

    @Override
    public long roundTripNanos() {
        return stream.lag.roundTripNanos();
    }

    @Override
    public boolean asksForNoKeys() {
        return share == 0;
    }

    OwnerOrder.Owner standing(int tries) {
        return new OwnerOrder.Owner(lagNanos(world.now()), share, tries, false);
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
        return !isConnected() || stream.lag.silenceNanos(nowNanos) >= Attempts.SILENT_NANOS;
    }

    @Override
    public boolean isBackedUp() {
        return stream.isBackedUp();
    }

    @Override
    public boolean isOverloaded(long nowNanos) {
        return nowNanos < overloadedUntilNanos;
    }

    @Override
    public Failure failure(Failure.Kind kind, String text) {
        return Failure.local(kind, process().node(), "", process().boot(), text, null);
    }
}
