package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.util.List;
import java.util.Objects;

/**
 * The owners that one step of a query asks, by the present ring.
 *
 * @param owners those that count: for a local quorum, only the near ones
 * @param targets the reachable ones, best first
 * @param confirms whether no later read may go back behind this one, so that it needs the word of all owners, or a get
 */
record QueryQuorum(
        Bucket bucket, List<NodeId> owners, List<NodeId> targets, int required, boolean confirms, long rowEpoch) {
    /** The bucket must exist. */
    static QueryQuorum of(QueryCoordinator coordinator, CheckedQuery query) {
        LocalReplica local = coordinator.local;
        GetCommand read = query.read();
        Bucket bucket = Objects.requireNonNull(local.keyspace().bucketOf(query.group()));
        boolean linearizable = bucket.type() == BucketType.LINEARIZABLE;
        List<NodeId> row = local.ownership().owners(query.group(), query.groupHash());
        List<NodeId> owners =
                read.localQuorum() ? coordinator.quorums.datacenter().near(row) : row;
        int r = read.localQuorum() ? QuorumSizes.localQuorumOf(owners.size()) : coordinator.quorums.r(read);
        return new QueryQuorum(
                bucket,
                owners,
                coordinator.reads.reachableInOrder(query.group(), owners),
                // A majority that the client gave as a number is none after a raise of the replicas.
                Math.max(r, linearizable ? row.size() / 2 + 1 : read.pr()),
                linearizable || read.blockingRepair() || bucket.readRepair() == Bucket.Repair.BLOCKING,
                local.ownership().rowEpoch(query.groupHash()));
    }

    boolean isLinearizable() {
        return bucket.type() == BucketType.LINEARIZABLE;
    }

    /** Whether the replicas are being raised. Ask when the answers are there. */
    boolean isGrowing(LocalReplica local, Key group) {
        return local.ownership().raiseOf(group) != null
                || rowEpoch < local.ownership().phaseEpoch();
    }
}
