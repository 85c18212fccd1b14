package dev.quorate.core.hints;

import dev.quorate.core.hints.HintPass.HintCounters;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.storage.HintTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Hinted handoff: delivers the hints of this node when their owners are back, and limits how fast other nodes deliver
 * theirs. One pass at a time goes over the hints of an owner. It begins when the owner has been reachable for a while,
 * and again as long as hints remain. Confined to the event loop.
 */
public final class HintDelivery {
    static final Duration TICK = Duration.ofSeconds(1);

    /** Owners to which hints are delivered at a time. */
    static final int MAX_PASSES = 4;

    /**
     * Passes that give an unreachable owner's hints to the other owners, for each time that hints are kept: each pass
     * tries again those that were not accepted before.
     */
    private static final int GIVE_UPS_PER_WINDOW = 100;

    /** Time until hints are offered again to an owner whose disk was full. */
    private static final Duration FULL_PAUSE = Duration.ofSeconds(20);

    private static final long NOT_REACHABLE = Long.MIN_VALUE;

    private static final class Target {
        private long readyAtNanos = NOT_REACHABLE;
        private long giveUpAtNanos = Long.MIN_VALUE;
        /** Whether the ring has changed since the last pass. */
        private boolean ownsOtherSlots;

        private @Nullable HintPass pass;
        private final ArrayDeque<Runnable> purges = new ArrayDeque<>();
        private final Unmergeable unmergeable;
        private String outcome = "";

        Target(Clock clock) {
            this.unmergeable = new Unmergeable(clock);
        }
    }

    /**
     * The result of a purge.
     *
     * @param dropped hints
     * @param problem why it ended early; empty if it did not
     */
    public record Purged(long dropped, String problem) {
        /** Of all shards. */
        public static Purged sum(List<Purged> shards) {
            return new Purged(
                    shards.stream().mapToLong(Purged::dropped).sum(),
                    shards.stream().map(Purged::problem).max(String::compareTo).orElse(""));
        }
    }

    private final LocalReplica local;
    private final NodeContext node;
    private final HintConfig config;
    private final BackgroundThrottle throttle;
    private final HintCounters counters;
    private final HintIntake intake;
    private final SortedMap<NodeId, Target> targets = new TreeMap<>();
    private final DeliveryMarks marks = new DeliveryMarks();
    // The owner that is next when there is room for another pass, so that owners with low numbers do not take all
    // turns.
    private NodeId turn = new NodeId(1);
    private int passes;
    private int givingUp;

    public HintDelivery(LocalReplica local, HintConfig config, BackgroundThrottle throttle) {
        this.local = local;
        this.node = local.node();
        this.config = config;
        this.throttle = throttle;
        this.counters = new HintCounters(node.metrics());
        this.intake = new HintIntake(
                config.shareOf(local.range()), node.clock(), local.hybridClock(), throttle, node.metrics());
        node.ring().onChange(this::follow);
        node.metrics().gauge("hint_passes", "Owners receiving hints", () -> passes);
        node.metrics().gauge("hint_oldest_seconds", "Age of the oldest hint", this::oldestSeconds);
    }

    private long oldestSeconds() {
        long nowMillis = node.clock().wallMillis();
        return status().stream()
                .mapToLong(owner -> (nowMillis - owner.sinceMillis()) / 1000)
                .reduce(0, Math::max);
    }

    /** Begins to deliver hints. */
    public void start() {
        node.timers().after(TICK, this::tick);
    }

    /** Another node asks how many hints it may deliver. */
    public PeerReply.HintCredits grant(NodeId sender, PeerRequest.AskHintCredits asked) {
        return intake.grant(sender, asked);
    }

    /** The time after which two nodes that have met deliver their hints for each other, if they have any. */
    public Duration begunAfter() {
        return config.settle().plus(config.jitter()).plus(TICK).plus(TICK);
    }

    /** The hints that this node still has for the peer, and that other nodes have for this one, as far as is known. */
    public long backlogWith(NodeId peer) {
        return local.records().hints().backlog(peer).keys() + intake.announcedKeys();
    }

    /** Whether the hints for this node would take long even at the configured rates. */
    public boolean isAtLimit() {
        return intake.isAtLimit();
    }

    /** The waiting hints, by owner. */
    public List<HintStatus> status() {
        List<HintStatus> all = new ArrayList<>();
        local.records().hints().backlogs().forEach((owner, backlog) -> {
            Target target = targets.get(owner);
            boolean reachable = node.peers().reachable(owner);
            all.add(new HintStatus(
                    owner,
                    backlog.keys(),
                    backlog.bytes(),
                    HybridClock.millisOf(backlog.sinceHybridTime()),
                    reachable,
                    target == null ? "" : describe(target, reachable)));
        });
        return all;
    }

    private static String describe(Target target, boolean reachable) {
        HintPass pass = target.pass;
        if (pass != null) {
            return pass.describe();
        }
        String waiting = reachable ? "waits until the owner has been reachable for a while" : "waits for the owner";
        return target.outcome.isEmpty() ? waiting : target.outcome;
    }

    /** Delivers the hints for this owner now, if it is reachable; null means all owners. */
    public void replay(@Nullable NodeId owner) {
        for (NodeId each : local.records().hints().backlogs().keySet()) {
            if (owner == null || owner.equals(each)) {
                Target target = target(each);
                if (node.peers().reachable(each)) {
                    target.readyAtNanos = node.clock().nanos();
                    begin(each, target, HintPass.Purpose.DELIVER);
                }
            }
        }
    }

    /** Stands for the hints that wait now. */
    public long mark() {
        Set<NodeId> waiting = new TreeSet<>(local.records().hints().backlogs().keySet());
        // A pass under way may have emptied its backlog by giving the hints to other owners.
        waiting.addAll(targets.keySet());
        return marks.mark(waiting);
    }

    /** Names an owner that may still lack a hint from before the mark, as a clause; empty if there is none but {@code except}. */
    public String undeliveredBefore(long mark, @Nullable NodeId except) {
        forgetDrained();
        for (NodeId owner : marks.behind(mark)) {
            if (!owner.equals(except)) {
                return node.self() + " has not delivered its hints for " + owner + " ("
                        + describe(target(owner), node.peers().reachable(owner)) + ")";
            }
        }
        return "";
    }

    private void forgetDrained() {
        marks.owners().stream()
                .filter(owner ->
                        isIdle(owner) && local.records().hints().backlog(owner).keys() == 0)
                .forEach(marks::drained);
    }

    /**
     * Drops the hints for an owner, after the pass under way, if there is one: two at a time would count hints twice.
     * Writes of which only this node has a copy are lost.
     */
    public CompletionStage<Purged> purge(NodeId owner) {
        Target target = target(owner);
        CompletableFuture<Purged> purged = new CompletableFuture<>();
        target.purges.add(() -> {
            HintPass pass = new HintPass(
                    local, config, throttle, counters, owner, HintPass.Purpose.PURGE, target.unmergeable, ended -> {
                        over(target, ended);
                        purged.complete(new Purged(ended.done(), ended.problem()));
                    });
            target.pass = pass;
            passes++;
            pass.start();
        });
        if (target.pass == null) {
            beginPurge(target);
        } else {
            target.pass.stop("purged");
        }
        return purged;
    }

    private static void beginPurge(Target target) {
        Runnable purge = target.purges.poll();
        if (purge != null) {
            purge.run();
        }
    }

    /** The ring has changed: hints for nodes that lost slots may now belong to the new owners. */
    private void follow(RingState before, RingState now) {
        SortedMap<NodeId, HintTable.Backlog> backlogs = local.records().hints().backlogs();
        SlotTable former = before.table();
        if (backlogs.isEmpty() || former.slots() != now.table().slots()) {
            return;
        }
        for (int slot = 0; slot < former.slots(); slot++) {
            if (before.rowEpoch(slot) == now.rowEpoch(slot)) {
                continue;
            }
            for (NodeId owner : former.owners(slot)) {
                if (backlogs.containsKey(owner) && !now.table().owns(owner, slot)) {
                    Target target = target(owner);
                    target.ownsOtherSlots = true;
                    target.unmergeable.clear();
                }
            }
        }
    }

    private Target target(NodeId owner) {
        return targets.computeIfAbsent(owner, absent -> new Target(node.clock()));
    }

    private void tick() {
        node.timers().after(TICK, this::tick);
        SortedMap<NodeId, HintTable.Backlog> backlogs = local.records().hints().backlogs();
        targets.keySet().removeIf(owner -> !backlogs.containsKey(owner) && isIdle(owner));
        forgetDrained();
        NodeId first = turn;
        backlogs.tailMap(first).forEach(this::look);
        backlogs.headMap(first).forEach(this::look);
    }

    private boolean isIdle(NodeId owner) {
        Target target = targets.get(owner);
        return target == null || target.pass == null;
    }

    private void look(NodeId owner, HintTable.Backlog backlog) {
        Target target = target(owner);
        long nowNanos = node.clock().nanos();
        if (owner.equals(node.self())) {
            giveUp(owner, target, nowNanos);
            return;
        }
        if (!node.ring().state().isActive(owner) || node.ring().state().isVacant(owner)) {
            // The owner has left the ring, or its next disk gets everything from the other owners.
            begin(owner, target, HintPass.Purpose.GIVE_UP);
            return;
        }
        if (!node.peers().reachable(owner)) {
            target.readyAtNanos = NOT_REACHABLE;
            long oldest = local.hybridClock().last()
                    - HybridClock.ofMillis(config.window().toMillis());
            if (target.ownsOtherSlots || local.ownership().isLeaving()) {
                // Some of them may be for slots that have other owners now, which need not wait for this node.
                begin(owner, target, HintPass.Purpose.GIVE_UP);
            } else if (backlog.sinceHybridTime() < oldest && node.time().isAgreed()) {
                giveUp(owner, target, nowNanos);
            }
            return;
        }
        if (target.readyAtNanos == NOT_REACHABLE) {
            long jitter = (long) (node.random().nextDouble() * config.jitter().toNanos());
            target.readyAtNanos = nowNanos + config.settle().toNanos() + jitter;
        }
        if (nowNanos >= target.readyAtNanos && !target.unmergeable.wouldOfferNothing(backlog)) {
            begin(owner, target, HintPass.Purpose.DELIVER);
        }
    }

    private void giveUp(NodeId owner, Target target, long nowNanos) {
        if (nowNanos >= target.giveUpAtNanos) {
            begin(owner, target, HintPass.Purpose.GIVE_UP);
        }
    }

    private void begin(NodeId owner, Target target, HintPass.Purpose purpose) {
        boolean givesUp = purpose == HintPass.Purpose.GIVE_UP;
        // Giving hints to other owners is this node's own work: one such pass at a time, and reachable owners do not
        // wait for it.
        boolean room = givesUp ? givingUp == 0 : passes - givingUp < MAX_PASSES;
        if (target.pass != null || !room) {
            return;
        }
        if (givesUp) {
            givingUp++;
            target.ownsOtherSlots = false;
        } else {
            turn = new NodeId(owner.number() + 1);
        }
        HintPass pass = new HintPass(
                local, config, throttle, counters, owner, purpose, target.unmergeable, ended -> over(target, ended));
        target.pass = pass;
        passes++;
        marks.passBegins(owner);
        pass.start();
    }

    private void over(Target target, HintPass ended) {
        Check.state(passes > 0, "a pass over hints ended twice");
        passes--;
        if (ended.purpose() == HintPass.Purpose.GIVE_UP) {
            givingUp--;
            target.giveUpAtNanos = node.clock().nanos() + config.window().toNanos() / GIVE_UPS_PER_WINDOW;
            if (ended.problem().isEmpty()) {
                local.records().hints().noneIsOlder(ended.owner(), ended.oldestLeft());
            }
        }
        if (ended.reroutedAny()) {
            marks.rerouted(ended.owner(), local.records().hints().backlogs().keySet());
        }
        if (ended.leftNone() && ended.purpose() != HintPass.Purpose.PURGE) {
            marks.delivered(ended.owner());
        }
        if (target.pass == ended) {
            target.pass = null;
        }
        if (ended.ownerIsFull()) {
            target.readyAtNanos = node.clock().nanos() + FULL_PAUSE.toNanos();
        }
        target.outcome = ended.problem();
        if (ended.problem().isEmpty()) {
            target.unmergeable.walkEnds(local.records().hints().backlog(ended.owner()));
            int tooLarge = target.unmergeable.count();
            if (ended.ownerIsFull()) {
                target.outcome = "the owner's disk is full: it accepts only deletes";
            } else if (tooLarge > 0) {
                target.outcome = tooLarge + " too large to merge with the owner's records: resolve the siblings";
            }
        }
        beginPurge(target);
    }

    /**
     * The hints that wait on this node for one owner.
     *
     * @param sinceMillis Unix time of the oldest hint, or of an earlier one that has been delivered
     * @param state a description for operators
     */
    public record HintStatus(NodeId owner, long keys, long bytes, long sinceMillis, boolean reachable, String state) {
        /** The backlogs of a node, from those of its shards. The largest part tells the state. */
        public static List<HintStatus> sum(List<List<HintStatus>> shards) {
            SortedMap<NodeId, HintStatus> byOwner = new TreeMap<>();
            shards.forEach(backlogs -> backlogs.forEach(one -> byOwner.merge(one.owner, one, HintStatus::plus)));
            return List.copyOf(byOwner.values());
        }

        private HintStatus plus(HintStatus other) {
            return new HintStatus(
                    owner,
                    keys + other.keys,
                    bytes + other.bytes,
                    Math.min(sinceMillis, other.sinceMillis),
                    reachable && other.reachable,
                    keys >= other.keys ? state : other.state);
        }
    }
}
