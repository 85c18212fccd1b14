package dev.quorate.core.lifecycle;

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
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.ShardEntries;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Frees the space of one shard's deleted and expired keys, and of dropped buckets. Below level 3 nothing runs here. Confined to the event loop. */
public final class Collector {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** After a run that a linked cluster held up, which this node cannot foresee. */
    private static final int WALKS_WITHOUT_A_RUN = 5;

    /**
     * @param overdueSeconds for how long the oldest key has been due that the latest walk or run left behind; 0 if there is none
     * @param nodes the members that this node does not reach
     * @param links the names of those that are not open, or held the latest run up
     */
    public record CollectionStatus(long overdueSeconds, List<NodeId> nodes, List<String> links) {
        /** That of a node is that of the shard which has waited longest. */
        public static CollectionStatus sum(List<CollectionStatus> shards) {
            return shards.stream()
                    .max(Comparator.comparingLong(CollectionStatus::overdueSeconds))
                    .orElseThrow();
        }
    }

    /** A busy node keeps this share of the rates. If it stopped, its disk would fill. */
    private static final double MINIMUM_SHARE = 0.25;

    private final LocalReplica local;
    private final NodeContext node;
    private final LifecycleConfig config;
    private final int ownCluster;
    private final Links links;
    private final Folding folding;
    private final RemovalHistory history;
    private final Vouching vouching;
    private final MemberPoll members;
    private final BackgroundThrottle throttle;
    private final ScanRates rates;
    private final Sweep sweep;
    private final Metrics.Counter postponed;
    private final Metrics.Counter repeated;
    private DueTable.@Nullable Reminder walked;
    private int oldestLeftSeconds = DueTable.NEVER;
    private int walksUntilNextRun;
    private boolean behind;
    private SortedSet<Integer> inTheWay = new TreeSet<>();

    /** @param own this shard, as peers reach it */
    public Collector(
            LocalReplica local,
            int ownCluster,
            Links links,
            BackgroundThrottle throttle,
            ScanRates rates,
            OwnNode own) {
        this.local = local;
        this.node = local.node();
        this.config = local.lifetimes().config();
        this.ownCluster = ownCluster;
        this.links = links;
        this.folding = new Folding(local, ownCluster);
        this.history = new RemovalHistory(local);
        this.vouching = new Vouching(local, folding, history);
        this.members = new MemberPoll(local, own);
        this.throttle = throttle;
        this.rates = rates;
        limit(BackgroundActivity.SWEEP, MINIMUM_SHARE);
        this.sweep = new Sweep(local, vouching, throttle);
        this.postponed =
                node.metrics().counter("tombstones_postponed_total", "Keys that a collection left for the next one");
        this.repeated = node.metrics()
                .counter(
                        "tombstones_questions_repeated_total",
                        "Questions of collections repeated because a member was away");
        node.metrics()
                .gauge(
                        "tombstones_waiting_seconds",
                        "How long the oldest uncollected key has been due",
                        this::overdueSeconds);
    }

    public static void divide(ShardEntries entries) {
        Sweep.divide(entries);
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
        node.ring().once(Feature.COLLECTING, () -> {
            sweep.start();
            walkLater();
        });
    }

    /** Answers a leader, or a node that asks for one in a linked cluster. */
    public void onPeerRequest(PeerRequest.OfCollection request, Consumer<PeerReply> answer) {
        if (request instanceof PeerRequest.Vouch vouch) {
            vouching.vouch(vouch, answer);
        } else if (request instanceof PeerRequest.VouchForSpans spans) {
            vouching.vouch(spans, answer);
        } else if (request instanceof PeerRequest.Collect collect) {
            vouching.collect(collect, answer);
        } else {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
        }
    }

    private void walkLater() {
        node.timers().after(config.interval(), this::walk);
    }

    /** While no run can succeed, a walk continues where the last one ended: what waits may grow for weeks, and is not read again and again. */
    private void walk() {
        if (!node.time().isAgreed()) {
            walkLater();
            return;
        }
        boolean backsOff = walksUntilNextRun > 0;
        walksUntilNextRun = Math.max(0, walksUntilNextRun - 1);
        boolean gathers = !backsOff
                && !node.ring().state().paused()
                && unreachable().isEmpty()
                && MemberPoll.linksOf(node.ring().state()).stream().allMatch(links::isOpen);
        limitCollection();
        DueWalk walk = new DueWalk(local, vouching, folding, throttle, gathers, gathers ? null : walked);
        walk.run(() -> {
            walked = walk.position();
            behind = walk.isFull();
            if (walk.candidates().size() == 0) {
                oldestLeftSeconds = Math.min(gathers ? DueTable.NEVER : oldestLeftSeconds, walk.oldestLeftSeconds());
                if (!backsOff) {
                    inTheWay.clear();
                }
                walkLater();
                return;
            }
            limitCollection();
            CollectionRun run = new CollectionRun(local, ownCluster, throttle, new Calls(), walk.candidates());
            run.run(() -> {
                postponed.add(run.postponed());
                repeated.add(run.repetitions());
                oldestLeftSeconds = Math.min(run.oldestLeftSeconds(), walk.oldestLeftSeconds());
                inTheWay = run.inTheWay();
                boolean heldUpByALink = inTheWay.stream().anyMatch(cluster -> cluster != ownCluster);
                walksUntilNextRun = heldUpByALink ? WALKS_WITHOUT_A_RUN : 0;
                behind &= run.postponed() < walk.candidates().size();
                if (behind) {
                    walk();
                } else {
                    walkLater();
                }
            });
        });
    }

    /** A collection that has fallen behind keeps its full rate, since the clients that keep the node busy are those that delete. */
    private void limitCollection() {
        limit(BackgroundActivity.COLLECTION, behind ? 1 : MINIMUM_SHARE);
    }

    private void limit(BackgroundActivity activity, double minimumShare) {
        int keys = local.range().share(rates.sweepKeysPerSecond());
        double bytes = (double) local.range().share(rates.sweepBytesPerSecond());
        throttle.limit(activity, new RateRange(minimumShare * keys, keys), new RateRange(minimumShare * bytes, bytes));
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
        return Math.max(0, local.nowSeconds() - config.ripening().toSeconds() - oldestLeftSeconds);
    }

    public CollectionStatus status() {
        List<String> names = node.ring().state().links().stream()
                .filter(link -> !links.isOpen(link.number()) || inTheWay.contains(link.number()))
                .map(ClusterLink::name)
                .toList();
        return new CollectionStatus(overdueSeconds(), unreachable(), names);
    }
}
