package dev.quorate.core.antientropy;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Regularly compares this node with each peer that shares slots with it, and exchanges the differences: writes that a
 * replica missed in spite of hints and read repairs. Exchanges begin at once with peers that come back, and for slots
 * that are recovering. Confined to the event loop.
 */
public final class AntiEntropy {
    private static final Duration LONGEST_TICK = Duration.ofMillis(500);

    /** Only while reads wait for exchanges. */
    private static final Duration HURRIED_TICK = Duration.ofMillis(50);

    private static final Duration HURRIED_RETRY = Duration.ofMillis(200);

    /** After repeated failures of exchanges, for example because of a full disk. */
    private static final Duration LONGEST_HURRIED_RETRY = Duration.ofSeconds(30);

    private static final int MAX_DOUBLINGS = 20;

    /** Of all loops together. The node serves no clients any more. */
    private static final int MAX_SESSIONS_OF_A_STOP = 64;

    // A busy node keeps these shares of its rates. Reads wait for a recovery, but not for a repair.
    private static final double RECOVERY_SHARE = 0.25;
    private static final double REPAIR_SHARE = 0.1;

    // Beside clients, the work of both nodes takes these shares of the time. Every node may lead a repair at once.
    private static final double RECOVERY_TIME_SHARE = 0.2;
    private static final double REPAIR_TIME_SHARE = 0.05;

    private final ExchangeSide side;
    private final LocalReplica local;
    private final NodeContext node;
    private final ExchangeResponder responder;
    private final Scrub scrub;
    private final Duration hintsBeginAfter;
    private final ToLongFunction<NodeId> hintBacklog;
    private final SortedMap<NodeId, Partner> peers = new TreeMap<>();
    private final Duration tick;
    private final Metrics.Counter completed;
    private final Metrics.Counter notCompleted;
    private final Metrics.Counter leafComparisons;
    private final Metrics.Counter compared;
    private final Metrics.Counter pulled;
    private final Metrics.Counter pushed;
    private int sessions;
    private int underWay;
    private boolean started;

    /**
     * Hints deliver missed writes more cheaply, so exchanges let them go first.
     *
     * @param hintsBeginAfter the time after which two nodes that have met deliver their hints for each other
     * @param hintBacklog how many hints for that peer or for this node are still waiting
     */
    public AntiEntropy(
            LocalReplica local,
            ReplicaSide replicaSide,
            AntiEntropyConfig config,
            BackgroundThrottle throttle,
            Duration hintsBeginAfter,
            ToLongFunction<NodeId> hintBacklog) {
        this.side = new ExchangeSide(
                local, new SharedTree(local), new SlotTurns(local, config.settle()), replicaSide, config, throttle);
        this.sessions = config.sessions();
        this.local = local;
        this.node = local.node();
        this.hintsBeginAfter = hintsBeginAfter;
        this.hintBacklog = hintBacklog;
        throttle.limit(
                BackgroundActivity.REPAIR,
                rates(config.keysPerSecond(), REPAIR_SHARE),
                rates(config.bytesPerSecond(), REPAIR_SHARE));
        limitRecovery(Long.MAX_VALUE);
        AntiEntropyConfig usual = AntiEntropyConfig.DEFAULTS;
        throttle.shareTime(
                BackgroundActivity.REPAIR,
                REPAIR_TIME_SHARE,
                Math.max(
                        (double) config.keysPerSecond() / usual.keysPerSecond(),
                        (double) config.bytesPerSecond() / usual.bytesPerSecond()));
        throttle.shareTime(
                BackgroundActivity.RECOVERY,
                RECOVERY_TIME_SHARE,
                Math.max(
                        (double) config.recoveryKeysPerSecond() / usual.recoveryKeysPerSecond(),
                        (double) config.recoveryBytesPerSecond() / usual.recoveryBytesPerSecond()));
        this.responder = new ExchangeResponder(side);
        this.scrub = new Scrub(side, this::repairSoon);
        Duration fine = side.config().interval().dividedBy(4);
        this.tick = fine.compareTo(LONGEST_TICK) < 0 ? fine : LONGEST_TICK;
        sharePeers();
        node.ring().onChange((before, now) -> sharePeers());
        Metrics metrics = node.metrics();
        this.completed = metrics.counter("anti_entropy_exchanges_total", "Exchanges completed");
        this.notCompleted = metrics.counter("anti_entropy_exchanges_incomplete_total", "Exchanges not completed");
        this.leafComparisons = metrics.counter("anti_entropy_leaf_comparisons_total", "Requests that compared leaves");
        this.compared = metrics.counter("anti_entropy_keys_compared_total", "Records compared");
        this.pulled = metrics.counter("anti_entropy_keys_pulled_total", "Records fetched from peers");
        this.pushed = metrics.counter("anti_entropy_keys_pushed_total", "Records sent to peers");
        metrics.gauge("anti_entropy_exchanges_under_way", "Current exchanges", () -> underWay);
    }

    /** Limits how fast this node refills its slots, or restores those of a dead node. It never exceeds the configured rate. */
    public void limitRecovery(long bytesPerSecond) {
        AntiEntropyConfig config = side.config();
        side.throttle()
                .limit(
                        BackgroundActivity.RECOVERY,
                        rates(config.recoveryKeysPerSecond(), RECOVERY_SHARE),
                        rates(Math.min(bytesPerSecond, config.recoveryBytesPerSecond()), RECOVERY_SHARE));
    }

    /** This loop's part of a rate of the node. */
    private RateRange rates(long ofNode, double shareWhenBusy) {
        double maximum = (double) local.range().share(ofNode);
        return new RateRange(shareWhenBusy * maximum, maximum);
    }

    /** Finds the peers that share slots with this node in the present ring. The state of known peers is kept. */
    private void sharePeers() {
        SlotTable table = node.table();
        SortedMap<NodeId, List<Integer>> shared = new TreeMap<>();
        for (int slot = 0; slot < table.slots(); slot++) {
            if (local.ownership().owns(slot)) {
                for (NodeId owner : table.owners(slot)) {
                    if (!owner.equals(node.self())) {
                        List<Integer> slots = shared.computeIfAbsent(owner, none -> new ArrayList<>());
                        if (!isBeingCopied(slot, owner)) {
                            slots.add(slot);
                        }
                    }
                }
            }
        }
        peers.keySet().retainAll(shared.keySet());
        shared.forEach((id, slots) -> {
            Partner known = peers.get(id);
            if (known == null) {
                Partner added = new Partner(id, slots);
                if (started) {
                    added.met(node.clock().nanos());
                }
                peers.put(id, added);
            } else {
                if (!known.shared.equals(slots)) {
                    known.sharedSincePeriod = mark();
                }
                known.shared = slots;
                if (known.readsWait()) {
                    known.soon();
                }
            }
        });
    }

    /** A transfer fills a new owner, so that the operator's pause and limit apply. */
    private boolean isBeingCopied(int slot, NodeId peer) {
        RingState ring = node.ring().state();
        return ring.growMove(slot, peer) != null || ring.growMove(slot, node.self()) != null;
    }

    /** Call once the node serves. */
    public void start() {
        if (!side.config().enabled()) {
            return;
        }
        started = true;
        for (Partner peer : peers.values()) {
            // Soon, because a node may have missed much during a restart, but not with all peers at once.
            peer.met(node.clock().nanos());
        }
        scrub.begin();
        node.timers().after(Duration.ZERO, this::tick);
    }

    /** Slots have begun to recover although the ring has not changed. */
    public void recoverSoon() {
        peers.values().stream().filter(Partner::readsWait).forEach(Partner::soon);
    }

    /** Answers a peer that leads an exchange. Returns false if the request does not belong to an exchange. */
    public boolean onPeerRequest(NodeId from, PeerRequest request, Consumer<PeerReply> answer) {
        if (request instanceof PeerRequest.CompareRoots roots) {
            responder.compareRoots(from, roots, answer);
        } else if (request instanceof PeerRequest.CompareLeaves leaves) {
            responder.compareLeaves(from, leaves, answer);
        } else if (request instanceof PeerRequest.SyncRange range) {
            responder.syncRange(from, range, answer);
        } else if (request instanceof PeerRequest.StoreRecords page) {
            responder.storeRecords(from, page, answer);
        } else {
            return false;
        }
        return true;
    }

    /**
     * Begins exchanges as soon as there is room for them, with one peer or with all. Returns the number of exchanges.
     */
    public int repair(@Nullable NodeId only) {
        int begun = 0;
        for (Partner peer : peers.values()) {
            if (only == null || only.equals(peer.id)) {
                peer.repairAsked = true;
                peer.soon();
                peer.hintWait.end();
                begun++;
            }
        }
        return begun;
    }

    /** Stands for the records that this node has now. */
    public long mark() {
        return local.loneWrites().period();
    }

    /**
     * Begins the exchanges that bring all other owners but {@code except} the records from before the mark. Returns one that is not complete, as a clause;
     * empty if all are, and no record was refused in them.
     */
    public String exchangeAfter(long mark, @Nullable NodeId except) {
        String pending = "";
        for (Partner peer : peers.values()) {
            long needed = Math.max(mark, peer.sharedSincePeriod);
            if (peer.id.equals(except) || node.ring().state().isVacant(peer.id) || peer.periodDelivered >= needed) {
                continue;
            }
            // A refused exchange keeps its pauses after the first time.
            if (peer.hurriedForPeriod < needed || (peer.exchange == null && peer.problem.isEmpty())) {
                peer.hurriedForPeriod = needed;
                peer.hurry();
            }
            String problem = started ? peer.problem : "anti-entropy is turned off";
            pending = node.self() + " has not completed an exchange with " + peer.id
                    + (problem.isEmpty() ? "" : " (" + problem + ")");
        }
        return pending;
    }

    /** For a node that stops, and has only seconds: brings all other owners the records from before the mark, and drops the note of lone writes then. */
    public void handOver(long mark) {
        sessions = Math.max(sessions, MAX_SESSIONS_OF_A_STOP);
        exchangeAfter(mark, null);
        beginDue();
        reportDelivery();
    }

    /**
     * Copies all records of a slot to the peer that receives it. Records that only the peer has come here as well.
     * Begins at once, whatever else is under way.
     *
     * @param moveAttempt null if this node is a new owner that copies from an old one
     * @param everyKey compares every record, not only where hashes differ: this finds records that cannot be read here
     * @param done called once, unless the copy is cancelled
     */
    public SlotCopy copySlot(
            NodeId peer, int slot, @Nullable MoveAttempt moveAttempt, boolean everyKey, Consumer<SlotCopy> done) {
        SlotCopy copy = new SlotCopy(side, peer, slot, moveAttempt, everyKey, this::repairDamaged, done);
        copy.begin();
        return copy;
    }

    /**
     * As the scrub does it: without the damaged record, the leaf differs from those of the other owners, which then
     * send theirs.
     */
    private void repairDamaged(int leaf) {
        local.rebuild().rebuild(leaf, result -> repairSoon(leaf));
    }

    private void repairSoon(int leaf) {
        int slot = leaf >>> LeafSums.DEPTH - node.table().log2Slots();
        for (NodeId owner : node.table().owners(slot)) {
            Partner peer = peers.get(owner);
            if (peer != null) {
                peer.soon();
            }
        }
    }

    private void tick() {
        for (Partner peer : peers.values()) {
            peer.look();
        }
        beginDue();
        if (peers.isEmpty()) {
            // A shard without slots has no exchanges, and its lone writes leave as hints.
            local.loneWrites().caughtUp(local.loneWrites().endPeriod());
        }
        boolean hurry = local.recovering().count() > 0 && HURRIED_TICK.compareTo(tick) < 0;
        node.timers().after(hurry ? HURRIED_TICK : tick, this::tick);
    }

    /** The peer that has waited longest goes first, so that none waits for ever. */
    private void beginDue() {
        while (underWay < local.range().share(sessions)) {
            Partner first = null;
            for (Partner peer : peers.values()) {
                if (peer.isDue() && (first == null || peer.nextAtNanos - first.nextAtNanos < 0)) {
                    first = peer;
                }
            }
            if (first == null) {
                return;
            }
            first.begin();
        }
    }

    /** Tells which lone writes all other owners have. A vacant one gets them from those. */
    private void reportDelivery() {
        peers.values().stream()
                .filter(peer -> !node.ring().state().isVacant(peer.id))
                .mapToLong(peer -> peer.periodDelivered)
                .min()
                .ifPresent(local.loneWrites()::caughtUp);
    }

    private long randomUpTo(Duration most) {
        return (long) (node.random().nextDouble() * most.toNanos());
    }

    /** The root that this node shows to that peer. */
    public MerkleTree.Root rootFor(NodeId peer, int slot) {
        return side.tree().root(peer, slot);
    }

    public RepairStatus status() {
        List<RepairStatus.PeerStatus> all = new ArrayList<>();
        peers.values().forEach(peer -> all.add(peer.status()));
        return new RepairStatus(
                local.recovering().count(),
                local.rebuild().suspects().size(),
                scrub.position(),
                scrub.damagedRecords(),
                all);
    }

    /** The exchanges with one peer. */
    private final class Partner {
        private final NodeId id;
        private final HintWait hintWait = new HintWait(side.config().interval());
        private List<Integer> shared;
        private @Nullable Exchange exchange;
        private boolean reachable;
        private boolean onceMore;
        // An operator's repair waits for the next exchange to begin, or for the present one to complete.
        private boolean repairAsked;
        private boolean repairUnderWay;
        private long nextAtNanos;
        // Consecutive exchanges in which one side did not accept everything.
        private int refusals;
        // The last period of lone writes that the present exchange brings to the peer, and that the peer has.
        private long periodUnderWay;
        private long periodDelivered;
        // Exchanges of earlier periods were about other slots.
        private long sharedSincePeriod;
        private long hurriedForPeriod;
        private long completeAtNanos;
        private long exchanges;
        private long comparedKeys;
        private long pulledKeys;
        private long countedPulled;
        private long pushedKeys;
        private String problem = "";

        Partner(NodeId id, List<Integer> shared) {
            this.id = id;
            this.shared = shared;
        }

        /** Also during an exchange, which may take hours: an alert tells by this counter whether a recovery advances. */
        private void countPulled(ExchangeProgress progress) {
            pulled.add(progress.pulled() - countedPulled);
            countedPulled = progress.pulled();
        }

        void look() {
            if (exchange != null) {
                countPulled(exchange.progress());
            }
            boolean was = reachable;
            reachable = node.peers().reachable(id);
            long nowNanos = node.clock().nanos();
            if (reachable && !was) {
                // The peer may have missed writes, or have some that all others missed.
                met(nowNanos);
            }
            hintWait.observe(nowNanos, hintBacklog.applyAsLong(id));
        }

        /** Compares again soon: an exchange under way may already have passed the difference. */
        void soon() {
            nextAtNanos = node.clock().nanos();
            onceMore = exchange != null;
        }

        /** As {@link #soon}, without waiting for hints. A peer that is due already keeps its place in the queue. */
        void hurry() {
            if (exchange != null || nextAtNanos - node.clock().nanos() > 0) {
                soon();
            }
            hintWait.end();
        }

        /**
         * Hints deliver missed writes at a pace that suits both nodes. A comparison before that would send all of them
         * again, at once.
         */
        void met(long nowNanos) {
            Duration hintsFirst = readsWait() ? Duration.ZERO : hintsBeginAfter;
            nextAtNanos = nowNanos + hintsFirst.toNanos() + jitter();
            hintWait.begin(nowNanos);
        }

        private long jitter() {
            return readsWait() ? 0 : randomUpTo(side.config().retry());
        }

        private boolean readsWait() {
            return !local.recovering().pendingWith(id).isEmpty();
        }

        private boolean waitsForHints() {
            return hintWait.isWaiting() && !readsWait() && hintBacklog.applyAsLong(id) > 0;
        }

        boolean isDue() {
            long nowNanos = node.clock().nanos();
            return reachable
                    && exchange == null
                    && nextAtNanos - nowNanos <= 0
                    && !waitsForHints()
                    && (!shared.isEmpty() || readsWait());
        }

        void begin() {
            List<Integer> pending = local.recovering().pendingWith(id);
            Exchange begun = pending.isEmpty()
                    ? new Exchange(side, id, shared, Exchange.Order.REPAIRING, this::ended)
                    : new Exchange(side, id, pending, orderOfRecovering(), this::ended);
            Check.state(exchange == null, "a second exchange with %s", id);
            exchange = begun;
            periodUnderWay = pending.isEmpty() ? local.loneWrites().endPeriod() : periodDelivered;
            countedPulled = 0;
            repairUnderWay |= repairAsked;
            repairAsked = false;
            underWay++;
            begun.begin();
        }

        /** Half of the peers in either order: each slot is fetched from one of them, and compared with the others. */
        private Exchange.Order orderOfRecovering() {
            return peers.headMap(id).size() % 2 == 0 ? Exchange.Order.RECOVERING : Exchange.Order.RECOVERING_BACKWARDS;
        }

        private void ended(Exchange.Completeness outcome, String why) {
            Exchange over = exchange;
            exchange = null;
            Check.state(underWay > 0, "an exchange ended twice");
            underWay--;
            if (over != null) {
                ExchangeProgress progress = over.progress();
                comparedKeys += progress.compared();
                pulledKeys += progress.pulled();
                pushedKeys += progress.pushed();
                leafComparisons.add(progress.leafComparisons());
                compared.add(progress.compared());
                countPulled(progress);
                pushed.add(progress.pushed());
            }
            long nowNanos = node.clock().nanos();
            boolean complete = outcome == Exchange.Completeness.COMPLETE;
            boolean took = over == null || over.progress().allTaken();
            if (complete) {
                completed.increment();
                exchanges++;
                repairUnderWay = false;
                completeAtNanos = nowNanos;
            } else {
                notCompleted.increment();
            }
            if (complete && took) {
                periodDelivered = periodUnderWay;
                reportDelivery();
            }
            problem = why;
            refusals = took ? 0 : refusals + 1;
            Duration base = pauseAfter(complete);
            nextAtNanos = onceMore
                    ? nowNanos
                    : nowNanos
                            + (long)
                                    (base.toNanos() * (0.9 + 0.2 * node.random().nextDouble()));
            onceMore = false;
            node.timers().after(Duration.ZERO, AntiEntropy.this::beginDue);
        }

        private Duration pauseAfter(boolean complete) {
            boolean hurry = readsWait();
            Duration interval = side.config().interval();
            Duration retry = hurry
                    ? shorter(side.config().retry(), HURRIED_RETRY)
                    : side.config().retry();
            if (refusals > 0) {
                // An exchange that one side refuses, for example because of a full disk, is repeated less and less
                // often.
                Duration longer = retry.multipliedBy(1L << Math.min(refusals, MAX_DOUBLINGS));
                return shorter(longer, hurry ? shorter(interval, LONGEST_HURRIED_RETRY) : interval);
            }
            return complete && !hurry ? interval : retry;
        }

        private static Duration shorter(Duration one, Duration other) {
            return one.compareTo(other) < 0 ? one : other;
        }

        RepairStatus.PeerStatus status() {
            Exchange now = exchange;
            long nanos = node.clock().nanos();
            RepairStatus.Activity state = now != null
                    ? RepairStatus.Activity.EXCHANGING
                    : node.peers().reachable(id) ? RepairStatus.Activity.WAITING : RepairStatus.Activity.UNREACHABLE;
            return new RepairStatus.PeerStatus(
                    id,
                    state,
                    shared.size(),
                    local.recovering().pendingWith(id).size(),
                    exchanges == 0 ? -1 : (nanos - completeAtNanos) / 1_000_000,
                    now == null ? 0 : now.progress().slotsDone(),
                    now == null ? 0 : now.progress().slots(),
                    now == null ? 0 : now.progress().left(),
                    now == null ? 0 : now.progress().millisLeft(nanos),
                    comparedKeys + (now == null ? 0 : now.progress().compared()),
                    pulledKeys + (now == null ? 0 : now.progress().pulled()),
                    pushedKeys + (now == null ? 0 : now.progress().pushed()),
                    exchanges,
                    repairAsked || repairUnderWay,
                    problem);
        }
    }
}
