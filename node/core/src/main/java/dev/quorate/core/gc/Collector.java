package dev.quorate.core.gc;

import dev.quorate.core.gc.CollectionPace.Volume;
import dev.quorate.core.gc.WalkHistory.WalkScope;
import dev.quorate.core.link.Links;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Frees the space of one shard's deleted and expired keys. Below level 3 nothing runs here. Confined to the event loop. */
public final class Collector {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** After a run that a linked cluster held up, which this node cannot foresee, the links are not asked for so many intervals. */
    private static final int INTERVALS_WITHOUT_LINKS = 6;

    /**
     * @param overdueSeconds for how long the oldest key has been due that the latest walk or run left behind or did not reach; 0 if there is none
     * @param nodes the members that this node does not reach
     * @param links the names of those that are not open, or held the latest run up
     * @param bytesForLinks about so many bytes of this node's records wait for those links
     * @param behind whether more keys were due than the latest run could take
     */
    public record CollectionStatus(
            long overdueSeconds, List<NodeId> nodes, List<String> links, long bytesForLinks, boolean behind) {
        /** That of a node has the obstacles of the shard which has waited longest. */
        public static CollectionStatus sum(List<CollectionStatus> shards) {
            CollectionStatus longest = shards.stream()
                    .max(Comparator.comparingLong(CollectionStatus::overdueSeconds))
                    .orElseThrow();
            return new CollectionStatus(
                    longest.overdueSeconds,
                    longest.nodes,
                    longest.links,
                    shards.stream().mapToLong(CollectionStatus::bytesForLinks).sum(),
                    shards.stream().anyMatch(CollectionStatus::behind));
        }
    }

    /** Ends what the crash of a transaction's coordinator has left. */
    public interface TransactionSweep {
        /** Returns false if the transaction has started since that second, and so may still be under way. */
        boolean sweeps(StoredRecord unsettled, int ripeSeconds);
    }

    private final LocalReplica local;
    private final TransactionSweep transactions;
    private final NodeContext node;
    private final LifecycleConfig config;
    private final int ownCluster;
    private final Links links;
    private final Folding folding;
    private final RemovalHistory history;
    private final Vouching vouching;
    private final MemberPoll members;
    private final CollectionPace pace;
    private final CollectionCounters counters;
    private final WalkHistory walks;
    private long asksLinksFromNanos;
    private SortedSet<Integer> inTheWay = new TreeSet<>();

    /** @param own this shard, as peers reach it */
    public Collector(
            LocalReplica local,
            int ownCluster,
            Links links,
            BackgroundThrottle throttle,
            ScanRates rates,
            OwnNode own,
            TransactionSweep transactions) {
        this.transactions = transactions;
        this.local = local;
        this.node = local.node();
        this.config = local.lifetimes().config();
        this.ownCluster = ownCluster;
        this.links = links;
        this.folding = new Folding(local, ownCluster);
        this.history = new RemovalHistory(local);
        this.counters = CollectionCounters.of(node.metrics());
        this.vouching = new Vouching(local, folding, history, counters.postponed());
        this.members = new MemberPoll(local, own);
        this.pace = new CollectionPace(throttle, rates, local.range());
        this.walks = new WalkHistory(config.takeOver());
        this.asksLinksFromNanos = node.clock().nanos();
        node.metrics()
                .gauge(
                        "tombstones_behind",
                        "1 while more keys are due than a collection can take",
                        () -> pace.isBehind() ? 1 : 0);
        node.metrics()
                .gauge(
                        "tombstones_waiting_for_links_bytes",
                        "Ended records that wait for a linked cluster",
                        walks::bytesForLinks);
        node.metrics()
                .gauge(
                        "tombstones_waiting_seconds",
                        "How long the oldest uncollected key has been due",
                        this::overdueSeconds);
    }

    public static void divide(ShardEntries entries) {
        RemovalHistory.divide(entries);
    }

    /** Call before the shard serves. */
    public CompletionStage<Void> load() {
        return history.load();
    }

    public void recoverOldCopy() {
        history.distrustNote();
    }

    /** Call when the process has closed its connections for good. Collections under way can then go on after its next start. */
    public void stop() {
        history.leaveNote();
    }

    public void start() {
        node.ring().once(Feature.COLLECTING, this::walkLater);
    }

    /** Answers a leader, or a node that asks for one in a linked cluster. */
    public void onPeerRequest(PeerRequest.OfCollection request, Consumer<PeerReply> answer) {
        if (request instanceof PeerRequest.Vouch vouch) {
            vouching.vouch(vouch, answer);
        } else if (request instanceof PeerRequest.VouchForSpans spans) {
            vouching.vouch(spans, answer);
        } else if (request instanceof PeerRequest.Collect collect) {
            pace.beforeWriting(() -> vouching.collect(collect, answer));
        } else {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
        }
    }

    private void walkLater() {
        node.timers().after(config.interval(), this::walk);
    }

    private void walk() {
        if (!node.time().isAgreed()) {
            walkLater();
            return;
        }
        int ripeSeconds =
                (int) Math.max(0, local.nowSeconds() - config.ripening().toSeconds());
        DueWalk walk = new DueWalk(local, folding, transactions, pace, walks.next(scope(), ripeSeconds));
        walk.gather(portion -> {
            if (portion.isEmpty()) {
                walked(walk, new TreeSet<>(), walk.hasWorkAhead());
                walkAgain(walk.hasRemindersAhead());
            } else {
                extend(new CollectionRun(local, ownCluster, pace, new Calls(), walk.home(), counters), walk, portion);
            }
        });
    }

    private WalkScope scope() {
        if (node.ring().state().paused() || !unreachable().isEmpty()) {
            return WalkScope.NONE;
        }
        return !backsOff() && MemberPoll.linksOf(node.ring().state()).stream().allMatch(links::isOpen)
                ? WalkScope.ALL
                : WalkScope.HOME;
    }

    private boolean backsOff() {
        return node.clock().nanos() - asksLinksFromNanos < 0;
    }

    private void extend(CollectionRun run, DueWalk walk, List<KeyBatch> portion) {
        run.add(portion, () -> {
            if (run.takesMore() && !walk.hasEnded()) {
                walk.gather(next -> extend(run, walk, next));
            } else {
                finish(run, walk);
            }
        });
    }

    private void finish(CollectionRun run, DueWalk walk) {
        // A run that was interrupted shows neither that this node is behind nor that it has caught up.
        boolean behind = walk.hasWorkAhead() && (pace.isBehind() || !run.wasInterrupted());
        if (behind) {
            pace.follow(Volume.BEHIND);
            walks.postponed(walk.result().oldestLeftSeconds());
        }
        // Keys that ripen in a pause make the next run longer, so each would wait for several such pauses.
        boolean busy = behind || walk.isLong() && walk.hasLasted(config.interval());
        run.finish(() -> {
            walked(walk, run.inTheWay(), behind);
            walks.postponed(run.oldestLeftSeconds());
            walks.left(walk.plan().scope(), run.oldestLeftSeconds(), run.wasInterrupted());
            if (run.hasCollectedMost()) {
                walks.collected(walk.plan().scope());
            }
            walkAgain(busy && run.hasCollected());
        });
    }

    private void walked(DueWalk walk, SortedSet<Integer> obstacles, boolean behind) {
        walks.walked(walk.plan(), walk.result());
        if (walk.hasPassedOver()) {
            walks.passedOver(walk.plan().scope());
        }
        pace.follow(behind ? Volume.BEHIND : walk.isLong() ? Volume.HIGH : Volume.LOW);
        if (walk.plan().scope() == WalkScope.ALL) {
            inTheWay = obstacles;
            if (obstacles.stream().anyMatch(cluster -> cluster != ownCluster)) {
                asksLinksFromNanos = node.clock().nanos()
                        + INTERVALS_WITHOUT_LINKS * config.interval().toNanos();
            } else {
                walks.linksHaveAnswered();
            }
        } else if (!backsOff() && scope() != WalkScope.ALL) {
            // No run will soon show whether they still are.
            inTheWay.clear();
        }
    }

    private void walkAgain(boolean atOnce) {
        if (atOnce) {
            walk();
        } else {
            walkLater();
        }
    }

    private final class Calls implements CollectionRun.ClusterCalls {
        @Override
        public void askForSpans(List<SpanPoll.Question> questions, Consumer<List<Map<NodeId, PeerReply>>> then) {
            SpanPoll.ask(node, members.own(), questions, CALL_TIMEOUT, then);
        }

        @Override
        public void take(
                int cluster,
                PeerRequest.OfCollection step,
                Map<NodeId, PeerReply> empty,
                Consumer<@Nullable PeerReply> then) {
            if (cluster == ownCluster) {
                members.take(step, empty, CALL_TIMEOUT, then::accept);
            } else {
                links.call(cluster, step, then);
            }
        }
    }

    private List<NodeId> unreachable() {
        return node.ring().state().withDisks().stream()
                .filter(member -> !node.reachable(member))
                .toList();
    }

    private long overdueSeconds() {
        return Math.max(0, local.nowSeconds() - config.ripening().toSeconds() - walks.oldestLeftSeconds());
    }

    public CollectionStatus status() {
        List<String> names = node.ring().state().links().stream()
                .filter(link -> !links.isOpen(link.number()) || inTheWay.contains(link.number()))
                .map(ClusterLink::name)
                .toList();
        return new CollectionStatus(overdueSeconds(), unreachable(), names, walks.bytesForLinks(), pace.isBehind());
    }
}
