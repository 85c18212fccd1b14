package dev.quorate.core.coordination.read;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.coordination.quorum.Fallbacks;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.quorum.TokenBucket;
import dev.quorate.core.fitness.OwnerRanking;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Coordinates reads: asks R owners, itself first, and one more if a replica is slow or fails; the answer is the merged
 * result. A sloppy read also asks fallbacks of unreachable owners. Stale replicas are repaired after the answer, or
 * before it if the bucket requires that or the answer cannot carry all values. Confined to the event loop.
 */
public final class ReadCoordinator {
    /** Limit for unused hedges that are saved up. */
    static final double HEDGE_BURST = 32;

    /** How often a read that is late looks whether its replicas still answer. */
    public static final Duration WATCH_INTERVAL = Duration.ofMillis(25);

    // Used by all attempts.
    final LocalReplica local;
    final Capacity capacity;
    final ReplicaSide replicaSide;
    final ReadRepair repair;
    final Fallbacks fallbacks;
    final LocalDatacenter datacenter;
    final QuorumSizes quorums;
    final ReadTargets.NodeView view;
    final OwnerRanking ranking;
    final AnswerSize sizes;
    final TokenBucket hedges;
    final Metrics.Counter hedged;
    final Metrics.Counter hedgesRefused;
    final Metrics.Counter conflicting;
    final Metrics.Counter stale;
    final Metrics.Counter fallbacksAsked;
    final Metrics.Counter waited;
    final Metrics.Counter refused;

    private final Metrics.Counter reads;

    public ReadCoordinator(
            LocalReplica local,
            Capacity capacity,
            ReplicaSide replicaSide,
            AnswerSize sizes,
            Fallbacks fallbacks,
            QuorumSizes quorums,
            OwnerRanking ranking) {
        this.datacenter = quorums.datacenter();
        this.ranking = ranking;
        this.sizes = sizes;
        this.local = local;
        this.view = new OwnView(local.node(), datacenter, ranking);
        this.capacity = capacity;
        this.replicaSide = replicaSide;
        this.repair = new ReadRepair(local, replicaSide);
        this.fallbacks = fallbacks;
        this.quorums = quorums;
        this.hedges = hedgeBudget(local.config());
        Metrics metrics = local.node().metrics();
        this.reads = metrics.counter("reads_coordinated_total", "Reads coordinated");
        this.hedged = metrics.counter("reads_hedged_total", "Slow reads that asked another owner");
        this.hedgesRefused = metrics.counter("reads_hedge_refused_total", "Slow reads not hedged: budget spent");
        this.conflicting = metrics.counter("reads_with_siblings_total", "Reads that returned siblings");
        this.fallbacksAsked = metrics.counter("reads_stood_in_total", "Fallbacks asked by sloppy reads");
        this.waited = metrics.counter("reads_waited_for_repair_total", "Reads that waited for a repair");
        this.refused = metrics.counter("reads_refused_for_size_total", "Reads refused: no memory for the values");
        this.stale = metrics.counter("reads_stale_replica_total", "Answers of stale replicas");
    }

    /** Each read adds its share of a hedge to the budget, and each hedge takes one. */
    public static TokenBucket hedgeBudget(ReplicationConfig config) {
        return new TokenBucket(config.hedgeBudget() == 0 ? 0 : HEDGE_BURST);
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void read(GetCommand command, KeyHash hash, Duration timeout, Consumer<Result<GetAnswer>> done) {
        reads.increment();
        hedges.accrue(local.config().hedgeBudget());
        new ReadAttempt(this, command, hash, timeout, false, done).begin(false);
    }

    /**
     * Like {@link #read}, but asks all reachable owners at once, so that a silent one cannot fail it when the budget for hedges is spent. It repairs
     * nothing, since the write replaces what it finds.
     */
    public void readForRewrite(GetCommand command, KeyHash hash, Duration timeout, Consumer<Result<GetAnswer>> done) {
        reads.increment();
        new ReadAttempt(this, command, hash, timeout, false, done).begin(true);
    }

    /** Whether a read with this deadline may have failed only because this node has stood still, or is cut off. Another node could then succeed. */
    public boolean mayBeAtFault(long deadlineNanos) {
        return local.node().clock().nanos() >= deadlineNanos || ranking.limps();
    }

    /** These owners in the order in which a read asks them, without the unreachable ones. */
    public List<NodeId> reachableInOrder(Key key, List<NodeId> owners) {
        return ReadTargets.reachableInOrder(view, key, owners);
    }

    /**
     * A bit for the position of each owner that a write does not need, if it needs so many. These are the last that a read would ask, so reads and writes
     * share their messages. There is none unless all owners are reachable and about equally fast. This node must be an owner.
     */
    public int spareOwners(Key key, List<NodeId> owners, int needed) {
        if (needed >= owners.size() || !ranking.hasFullShare()) {
            return 0;
        }
        List<NodeId> ordered = reachableInOrder(key, owners);
        if (ordered.size() < owners.size() || !local.node().peers().maySpare(ordered, needed, ranking.ownSyncNanos())) {
            return 0;
        }
        int spare = 0;
        for (int place = needed; place < ordered.size(); place++) {
            spare |= 1 << owners.indexOf(ordered.get(place));
        }
        return spare;
    }

    private record OwnView(NodeContext node, LocalDatacenter datacenter, OwnerRanking ranking)
            implements ReadTargets.NodeView {
        @Override
        public NodeId self() {
            return node.self();
        }

        @Override
        public boolean isReachable(NodeId other) {
            return node.reachable(other);
        }

        @Override
        public boolean prefers(NodeId one, NodeId other) {
            return node.peers().prefers(one, other);
        }

        @Override
        public List<NodeId> rank(List<NodeId> peers, Key key) {
            return ranking.rank(peers, key);
        }

        @Override
        public boolean isNear(NodeId other) {
            return datacenter.contains(other);
        }
    }
}
