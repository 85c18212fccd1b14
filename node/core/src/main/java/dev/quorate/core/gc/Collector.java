package dev.quorate.core.gc;

import dev.quorate.core.gc.CollectionPace.Volume;
import dev.quorate.core.gc.ScanSchedule.ScanScope;
import dev.quorate.core.link.Links;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.version.StoredRecord;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Starts one {@link CollectionRun} after the other for a shard's keys, and answers the runs of other nodes. Confined to the event loop. */
public final class Collector {
    /** After a run that a linked cluster held up, which this node cannot foresee, the links are not asked for so many intervals. */
    private static final int INTERVALS_WITHOUT_LINKS = 6;

    /**
     * @param overdueSeconds for how long the oldest key has been eligible that the latest scan or run left behind or did not reach; 0 if there is none
     * @param nodes the members that this node does not reach
     * @param links the names of those that are not open, or held the latest run up
     * @param bytesForLinks about so many bytes of this node's records wait for those links
     * @param behind whether more keys were eligible than the latest run could take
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
        boolean sweeps(StoredRecord unsettled, int eligibleBeforeSeconds);
    }

    /** Deletes the entries that expired values have in indexes. */
    public interface ExpiryReads {
        void read(List<Key> expired, Runnable done);
    }

    private final LocalReplica local;
    private final ExpiryReads expiryReads;
    private final TransactionSweep transactions;
    private final NodeContext node;
    private final LifecycleConfig config;
    private final CollectionContext context;
    private final CounterFolding folding;
    private final RemovalHistory history;
    private final Participant participant;
    private final CollectionPace pace;
    private final ScanSchedule schedule;
    private long asksLinksFromNanos;
    private SortedSet<Integer> obstacles = new TreeSet<>();

    /** @param own this shard, as peers reach it */
    public Collector(
            LocalReplica local,
            int ownCluster,
            Links links,
            BackgroundThrottle throttle,
            ScanRates rates,
            OwnNode own,
            TransactionSweep transactions,
            ExpiryReads expiryReads) {
        this.expiryReads = expiryReads;
        this.transactions = transactions;
        this.local = local;
        this.node = local.node();
        this.config = local.lifetimes().config();
        this.folding = new CounterFolding(local, ownCluster);
        this.history = new RemovalHistory(local);
        this.pace = new CollectionPace(throttle, rates, local.range());
        this.context = new CollectionContext(
                new MemberPoll(local, own),
                ownCluster,
                links,
                new MemberAbsences(node, config),
                pace,
                CollectionCounters.of(node.metrics()));
        this.participant =
                new Participant(local, folding, history, context.counters().postponed());
        this.schedule = new ScanSchedule(config.takeOver());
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
                        schedule::bytesForLinks);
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
        context.absences().watch();
        scanLater();
    }

    /** Answers a leader, or a node that asks for one in a linked cluster. */
    public void onPeerRequest(PeerRequest.OfCollection request, Consumer<PeerReply> answer) {
        if (request instanceof PeerRequest.Vouch probe) {
            participant.vote(probe, answer);
        } else if (request instanceof PeerRequest.VouchForSpans poll) {
            participant.vote(poll, answer);
        } else if (request instanceof PeerRequest.Collect purge) {
            pace.beforeWriting(() -> participant.purge(purge, answer));
        } else {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
        }
    }

    private void scanLater() {
        node.timers().after(config.interval(), this::scan);
    }

    private void scan() {
        if (!node.time().isAgreed()) {
            scanLater();
            return;
        }
        int eligibleBeforeSeconds =
                (int) Math.max(0, local.nowSeconds() - config.ripening().toSeconds());
        ExpiryScan scan = new ExpiryScan(
                context, folding, transactions, expiryReads, schedule.next(scope(), eligibleBeforeSeconds));
        CollectionRun.start(context, scan, new RunReview(scan));
    }

    private ScanScope scope() {
        if (node.ring().state().paused() || context.absences().hasLongAbsence()) {
            return ScanScope.NONE;
        }
        return !backsOff() && MemberPoll.linksOf(node.ring().state()).stream().allMatch(context.links()::isOpen)
                ? ScanScope.ALL
                : ScanScope.LOCAL;
    }

    private boolean backsOff() {
        return node.clock().nanos() - asksLinksFromNanos < 0;
    }

    /** Sets the pace and plans the next scan by the outcome of one run. */
    private final class RunReview implements CollectionRun.CollectionListener {
        private final ExpiryScan scan;
        private boolean behind;
        private boolean busy;

        RunReview(ExpiryScan scan) {
            this.scan = scan;
        }

        @Override
        public void scanEnded(boolean blocked) {
            // A run that was blocked shows neither that this node is behind nor that it has caught up.
            behind = scan.hasWorkAhead() && (pace.isBehind() || !blocked);
            if (behind) {
                pace.follow(Volume.BEHIND);
                schedule.noteOverdue(scan.result().oldestLeftSeconds());
            }
            // Keys that become eligible in a pause make the next run longer, so each would wait for several such
            // pauses.
            busy = behind || scan.isLong() && scan.hasLasted(config.interval());
        }

        @Override
        public void runEnded(RunProgress progress, SortedSet<Integer> clusters) {
            ScanScope scope = scan.plan().scope();
            schedule.scanned(scan.plan(), scan.result());
            if (scan.hasPassedOver()) {
                schedule.passedOver(scope);
            }
            pace.follow(behind ? Volume.BEHIND : scan.isLong() ? Volume.HIGH : Volume.LOW);
            noteObstacles(scope, clusters);
            schedule.noteOverdue(progress.oldestLeftSeconds());
            schedule.rewindFor(scope, progress.oldestLeftSeconds(), progress.wasInterrupted());
            if (progress.hasCollectedMost()) {
                schedule.collected(scope);
            }
            if (progress.hasFoundKeys() ? busy && progress.hasCollected() : scan.hasEntriesAhead()) {
                scan();
            } else {
                scanLater();
            }
        }
    }

    private void noteObstacles(ScanScope ofRun, SortedSet<Integer> clusters) {
        if (ofRun == ScanScope.ALL) {
            obstacles = clusters;
            if (clusters.stream().anyMatch(cluster -> cluster != context.ownCluster())) {
                asksLinksFromNanos = node.clock().nanos()
                        + INTERVALS_WITHOUT_LINKS * config.interval().toNanos();
            } else {
                schedule.linksHaveAnswered();
            }
        } else if (!backsOff() && scope() != ScanScope.ALL) {
            // No run will soon show whether they still are.
            obstacles.clear();
        }
    }

    private long overdueSeconds() {
        return Math.max(0, local.nowSeconds() - config.ripening().toSeconds() - schedule.oldestLeftSeconds());
    }

    public CollectionStatus status() {
        List<String> names = node.ring().state().links().stream()
                .filter(link -> !context.links().isOpen(link.number()) || obstacles.contains(link.number()))
                .map(ClusterLink::name)
                .toList();
        return new CollectionStatus(
                overdueSeconds(), context.absences().absent(), names, schedule.bytesForLinks(), pace.isBehind());
    }
}
