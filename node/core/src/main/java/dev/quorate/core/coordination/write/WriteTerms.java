package dev.quorate.core.coordination.write;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is fixed about one {@link WriteAttempt} when it begins.
 *
 * @param owners all that get the write
 * @param counting those of them that count for its quorum
 * @param readers those of these that serve reads, which added owners do not while the replicas are raised
 * @param plain see {@link WriteSemantics#isPlain}
 * @param removes whether it needs the records of a majority (rules.md O15)
 * @param offered whether it has an {@link OfferedWrite}
 * @param call {@link PeerRequest.Replicate#NO_CALL} unless a repetition may ask for it
 * @param asOf the packed version of the ring under which the write began, and so before anything was read for it
 */
record WriteTerms(
        WriteStart start,
        WriteCommand command,
        KeyHash hash,
        RingState ring,
        List<NodeId> owners,
        List<NodeId> counting,
        List<NodeId> readers,
        Bucket.BlindWrites policy,
        WriteSemantics semantics,
        boolean plain,
        boolean removes,
        boolean offered,
        long call,
        long asOf,
        long begunNanos,
        long deadlineNanos) {
    /** @param entry null if the write has no request id */
    static WriteTerms of(
            WriteCoordinator coordinator,
            WriteStart start,
            WriteCommand command,
            KeyHash hash,
            Duration timeout,
            RequestLedger.@Nullable KnownWrite entry) {
        LocalReplica local = coordinator.local;
        RingState ring = local.node().ring().state();
        List<NodeId> owners = local.ownership().writeOwners(command.key(), hash);
        List<NodeId> allReaders = local.ownership().owners(command.key(), hash);
        List<NodeId> readers = command.localQuorum() ? coordinator.datacenter.near(allReaders) : allReaders;
        Bucket bucket = local.keyspace().bucketOf(command.key());
        Bucket.BlindWrites policy = bucket == null ? Bucket.BlindWrites.SIBLING : bucket.blindWrites();
        WriteSemantics semantics = coordinator.semantics.of(bucket);
        boolean removes = ring.allows(Feature.MAJORITY_REMOVALS) && semantics.removesUnnamed(command, policy);
        boolean ofOfferedKind = ring.allows(Feature.OFFERS) && semantics.isOffered(command, policy);
        boolean buildsFirstCopy = start.kind() != WriteStart.StartKind.REPLICATE_AGAIN && !start.isSecondCopy();
        // Without a request id no earlier attempt can be found, so such a retry of siblings must replace nothing that
        // it has not seen.
        boolean untraceable = entry == null && start.mayDuplicate() && semantics.toleratesLateWrites();
        // With W below a majority, the client does not want to wait for a second owner.
        boolean asksMajority = 2 * command.w() > readers.size()
                && readers.contains(local.node().self());
        long nowNanos = local.node().clock().nanos();
        return new WriteTerms(
                start,
                command,
                hash,
                ring,
                owners,
                command.localQuorum() ? coordinator.datacenter.near(owners) : owners,
                readers,
                policy,
                semantics,
                semantics.isPlain(command, policy),
                removes,
                ofOfferedKind && buildsFirstCopy && !untraceable && asksMajority,
                ofOfferedKind && entry != null ? entry.fingerprint() : PeerRequest.Replicate.NO_CALL,
                start.kind() == WriteStart.StartKind.REWRITE
                        ? start.asOf()
                        : ring.version().packed(),
                nowNanos,
                nowNanos + timeout.toNanos());
    }

    /** The request with which another owner gets that object. */
    PeerRequest.Replicate requestFor(VersionedObject object, long rowEpoch, boolean conditional, boolean overwrites) {
        return new PeerRequest.Replicate(
                command.key(),
                object,
                PeerRequest.Cause.CLIENT,
                null,
                PeerRequest.Replicate.NEVER,
                rowEpoch,
                null,
                asOf,
                conditional,
                0,
                call,
                overwrites && call != PeerRequest.Replicate.NO_CALL);
    }
}
