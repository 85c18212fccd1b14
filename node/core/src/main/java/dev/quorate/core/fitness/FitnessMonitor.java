package dev.quorate.core.fitness;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Fitness;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether its node limps: whether the disk, pauses or the network delay it much more than they delay its peers (limping.md K1). Each event
 * loop measures for itself and tells the others, so all of them announce the same {@link ShareRamp}.
 *
 * <p>It ticks quickly only while clients call or something has just become slow, so an idle cluster stays idle. Confined to the event loop.
 */
public final class FitnessMonitor {
    private static final Duration TICK = Duration.ofMillis(25);

    /** An idle loop waits between this and three times as long. At a fixed interval it could miss every pause that has a rhythm. */
    private static final Duration SHORTEST_IDLE_TICK = Duration.ofMillis(250);

    private static final long ALERT_NANOS = Duration.ofSeconds(1).toNanos();

    /** The interval of pings at ticks that follow no call. */
    private static final Duration SPARSE_PINGS = Duration.ofMillis(100);

    /** How often a limping loop tells the others its present figures. */
    private static final long RETOLD_NANOS = Duration.ofMillis(250).toNanos();

    /** A single slow tick is no limp: the peers' answers to the same pause may not have arrived yet. */
    private static final int SLOW_TICKS = 2;

    /** A peer counts as much faster from this factor on. The limit is relative, or all nodes would limp on slow disks (limping.md K1). */
    private static final int MUCH_FASTER = 4;

    /** No disk that is merely slow takes so long for one sync. */
    private static final long HANGING_NANOS = Duration.ofMinutes(1).toNanos();

    /** Longer than an idle tick, so that one slow ping is not enough. */
    private static final long MIN_LATE_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeContext node;
    private final PeerCalls peers;
    private final int loop;
    private final PeerGroup group;
    private final SyncTimer syncs;
    private final Delays delays = new Delays();
    private final LoopDelays ofOtherLoops = new LoopDelays();
    private final ShareRamp share = new ShareRamp();
    private final List<Runnable> shareListeners = new ArrayList<>();
    private final List<Runnable> tickListeners = new ArrayList<>();
    private final Map<NodeId, Long> lateSinceNanos = new TreeMap<>();
    private final Metrics.Counter limpsBegun;
    private @Nullable Loops loops;
    private List<FitnessMonitor> ofAllLoops = List.of();
    private EventLoop.@Nullable Timer timer;
    private boolean idle;
    private boolean called;
    private long alertUntilNanos;
    private long tickedAtNanos;
    private int slowTicks;
    private long toldAtNanos;
    private long notedLateAtNanos;

    public FitnessMonitor(NodeContext node, int loop) {
        this.node = node;
        this.peers = node.peers();
        this.loop = loop;
        this.group = new PeerGroup(node);
        this.syncs = new SyncTimer(node);
        Metrics metrics = node.metrics();
        this.limpsBegun = metrics.counter("limps_total", "Times that an event loop began to limp");
        metrics.gauge("share_percent", "Share of its keys that the node asks clients for", share::percent);
        metrics.gauge("delay_disk_micros", "Average wait for the sync of the log", () -> delays.diskNanos() / 1000);
        metrics.gauge("delay_pauses_micros", "Average lateness of the event loop", () -> delays.pauseNanos() / 1000);
        metrics.gauge(
                "delay_network_micros", "Average lag of a majority of the peers", () -> delays.networkNanos() / 1000);
    }

    /** Call before the node starts, with the monitors in the order of their loops. */
    public void connect(Loops ways, List<FitnessMonitor> all) {
        loops = ways;
        ofAllLoops = List.copyOf(all);
    }

    /** The node begins to serve, and its share to grow. */
    public void start() {
        tickedAtNanos = node.clock().nanos();
        alertUntilNanos = tickedAtNanos;
        notedLateAtNanos = tickedAtNanos;
        share.serve(tickedAtNanos);
        schedule(tickedAtNanos, TICK);
    }

    /** The node takes no more calls, and its share stays 0. */
    public void withdraw() {
        share.withdraw();
        updateShare();
    }

    /** Call for each operation of a client, also if a peer coordinates it. */
    public void called() {
        called = true;
        if (idle && timer != null) {
            idle = false;
            long nowNanos = node.clock().nanos();
            // An overdue tick runs next, and has a pause to report.
            if (peers.awakeClock().overdueNanos(nowNanos) == 0) {
                timer.cancel();
                schedule(nowNanos, TICK);
            }
        }
    }

    /** From 0 to {@link OwnerOrder#FULL_SHARE}. */
    public int share() {
        return share.percent();
    }

    /** Whether any loop of the node limps now. */
    public boolean limps() {
        return share.limps();
    }

    /** Whether a sync has not ended for a minute. */
    public boolean diskHangs() {
        return syncs.waitingNanos() >= HANGING_NANOS;
    }

    /** The average wait for this loop or for a majority of its peers, as when their processors are busy. Disks and distances do not count. */
    public long congestionNanos() {
        return Math.max(delays.pauseNanos(), delays.networkNanos());
    }

    long diskNanos() {
        return delays.diskNanos();
    }

    /** The listener runs on this loop. */
    public void onShareChange(Runnable listener) {
        shareListeners.add(listener);
    }

    /** The listener runs after each judgement: every 25 ms while clients call. */
    public void onTick(Runnable listener) {
        tickListeners.add(listener);
    }

    /** The answer to a peer's ping. */
    public PeerReply.Pong pong() {
        long delayNanos = timer == null ? PeerReply.Pong.NO_DELAY : ofOtherLoops.worstNanos(delays.nanos());
        return new PeerReply.Pong(delayNanos, node.time().reading());
    }

    /** The peers that this loop pings regularly. */
    public List<NodeId> group() {
        return group.members();
    }

    public Fitness fitness() {
        return new Fitness(
                share.percent(),
                share.lastLimp(),
                Duration.ofNanos(delays.diskNanos()),
                Duration.ofNanos(delays.pauseNanos()),
                Duration.ofNanos(delays.networkNanos()),
                latePeers(),
                group.hasFitPeer());
    }

    /** Those that have been late for a second or more. One slow ping may steer a call elsewhere, but is no problem for an operator. */
    public List<NodeId> steadilyLatePeers() {
        long nowNanos = node.clock().nanos();
        return latePeers().stream()
                .filter(peer -> nowNanos - lateSinceNanos.getOrDefault(peer, nowNanos) >= MIN_LATE_NANOS)
                .toList();
    }

    private void noteLatePeers(long nowNanos) {
        if (nowNanos - notedLateAtNanos >= SHORTEST_IDLE_TICK.toNanos()) {
            notedLateAtNanos = nowNanos;
            List<NodeId> late = latePeers();
            lateSinceNanos.keySet().retainAll(late);
            late.forEach(peer -> lateSinceNanos.putIfAbsent(peer, nowNanos));
        }
    }

    private List<NodeId> latePeers() {
        List<NodeId> connected =
                group.members().stream().filter(peers::connected).sorted().toList();
        List<OwnerOrder.Owner> all = connected.stream().map(peers::standing).toList();
        return connected.stream()
                .filter(peer -> OwnerOrder.isLate(all.get(connected.indexOf(peer)), all))
                .toList();
    }

    private void schedule(long nowNanos, Duration delay) {
        peers.awakeClock().expectTimer(nowNanos, nowNanos + delay.toNanos());
        timer = node.loop().after(delay, this::tick);
    }

    private void tick() {
        long nowNanos = node.clock().nanos();
        group.choose(nowNanos);
        boolean wasSlow = delays.last().worstNanos() > OwnerOrder.FLOOR_NANOS;
        Delays.Measurement sample = measure(nowNanos);
        delays.add(sample, nowNanos - tickedAtNanos, TICK.toNanos() + sample.pauseNanos());
        tickedAtNanos = nowNanos;
        reportDelay();
        if (called || !wasSlow && sample.worstNanos() > OwnerOrder.FLOOR_NANOS) {
            alertUntilNanos = nowNanos + ALERT_NANOS;
        }
        idle = nowNanos - alertUntilNanos >= 0;
        long idleNanos = SHORTEST_IDLE_TICK.toNanos();
        schedule(nowNanos, idle ? Duration.ofNanos(idleNanos + node.random().nextInt((int) (2 * idleNanos))) : TICK);

        judge(nowNanos);
        noteLatePeers(nowNanos);
        if (slowTicks > 0 && slowTicks < SLOW_TICKS) {
            // A loop that is about to limp needs fresh figures: its peers may have had the same pause.
            peers.pingAtOnce(group.members());
        } else {
            peers.ping(group.members(), called ? Duration.ZERO : SPARSE_PINGS);
        }
        called = false;
        updateShare();
        tickListeners.forEach(Runnable::run);
    }

    private Delays.Measurement measure(long nowNanos) {
        boolean full = node.storage().refusal(Storage.WriteKind.CLIENT_PUT) == Storage.Pressure.STORAGE_FULL;
        long networkNanos = group.networkNanos();
        return new Delays.Measurement(
                full ? Delays.CAP_NANOS : syncs.sample(),
                peers.awakeClock().overdueNanos(nowNanos),
                networkNanos,
                full,
                !group.hasAnsweringMajority());
    }

    private void reportDelay() {
        Loops ways = loops;
        long nanos = delays.nanos();
        if (ways == null || !ofOtherLoops.isNews(nanos)) {
            return;
        }
        for (FitnessMonitor there : ofAllLoops) {
            if (there.loop != loop) {
                ways.send(there.loop, () -> there.ofOtherLoops.reported(loop, nanos));
            }
        }
    }

    private void judge(long nowNanos) {
        long ownNanos = delays.nanos();
        long othersNanos = ownNanos > OwnerOrder.FLOOR_NANOS
                ? group.majorityDelayNanos(peerNanos -> ownNanos > MUCH_FASTER * peerNanos)
                : -1;
        boolean limped = slowTicks == SLOW_TICKS;
        slowTicks = othersNanos < 0 ? 0 : Math.min(SLOW_TICKS, slowTicks + 1);
        boolean limps = slowTicks == SLOW_TICKS;
        if (limps != limped || limps && nowNanos - toldAtNanos >= RETOLD_NANOS) {
            limpsBegun.add(limped ? 0 : 1);
            toldAtNanos = nowNanos;
            tellAllLoops(limps ? delays.explain(Duration.ofNanos(othersNanos)) : null);
        }
    }

    private void tellAllLoops(Fitness.@Nullable Limp limp) {
        Loops ways = loops;
        for (int to = 0; ways != null && to < ofAllLoops.size(); to++) {
            FitnessMonitor there = ofAllLoops.get(to);
            ways.send(to, () -> there.judged(loop, limp));
        }
    }

    private void judged(int by, Fitness.@Nullable Limp limp) {
        share.judged(by, limp, node.clock().nanos());
        updateShare();
    }

    private void updateShare() {
        if (share.update(node.clock().nanos())) {
            shareListeners.forEach(Runnable::run);
        }
    }
}
