package dev.quorate.core.coordination.read;

import dev.quorate.core.coordination.quorum.TokenBucket;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repairs stale replicas after the client has its answer, so that clients wait only for R replicas. Limited in repairs
 * per second; the next read or anti-entropy finds again what was dropped. Confined to the event loop.
 */
public final class ReadRepair {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final LocalReplica local;
    private final NodeContext node;
    private final ReplicaSide replicaSide;
    private final TokenBucket permits;
    private final Metrics.Counter pushed;
    private final Metrics.Counter dropped;
    private final Metrics.Counter failed;
    private long lastAccrualNanos;

    ReadRepair(LocalReplica local, ReplicaSide replicaSide) {
        this.local = local;
        this.node = local.node();
        this.replicaSide = replicaSide;
        this.permits = new TokenBucket(local.range().share(local.config().repairsPerSecond()));
        this.lastAccrualNanos = node.clock().nanos();
        this.pushed = node.metrics().counter("read_repairs_total", "Repairs sent to stale replicas");
        this.dropped =
                node.metrics().counter("read_repairs_dropped_total", "Repairs dropped: rate limit or large record");
        this.failed = node.metrics().counter("read_repairs_failed_total", "Repairs not acknowledged");
    }

    /** Sends {@code merged} to a replica that answered {@code theirs}, if that lacks something. */
    void repairIfStale(Key key, NodeId replica, @Nullable VersionedObject theirs, VersionedObject merged, long asOf) {
        if (!local.versions().isStale(theirs, merged)) {
            return;
        }
        accrue();
        if (!permits.take()) {
            dropped.increment();
            return;
        }
        push(key, replica, null, merged, asOf, this::count);
    }

    /**
     * Sends {@code merged} at once, since a client waits for it. {@code done} receives whether the client need not wait
     * any longer: the replica has the object, or the record is too large for any log, and waiting would prevent the key
     * from being read, and its siblings from being merged.
     *
     * @param owner for which the replica is a fallback; the replica itself if it is an owner
     */
    void repairFor(Key key, NodeId replica, NodeId owner, VersionedObject merged, long asOf, Consumer<Boolean> done) {
        push(key, replica, owner, merged, asOf, done);
    }

    /** {@code awaitedFor} is null if no client waits. */
    private void push(
            Key key,
            NodeId replica,
            @Nullable NodeId awaitedFor,
            VersionedObject merged,
            long asOf,
            Consumer<Boolean> done) {
        if (!local.fits(new StoredRecord(key, merged, null))) {
            // No owner could store it: it may be as large as all their records together.
            dropped.increment();
            done.accept(true);
            return;
        }
        pushed.increment();
        PeerRequest.Cause cause = awaitedFor == null ? PeerRequest.Cause.READ_REPAIR : PeerRequest.Cause.CLIENT;
        PeerRequest.Replicate toOwner = PeerRequest.Replicate.of(key, merged, cause, asOf);
        PeerRequest.Replicate push =
                awaitedFor == null || awaitedFor.equals(replica) ? toOwner : toOwner.keptFor(awaitedFor);
        if (replica.equals(node.self())) {
            replicaSide.replicate(push, local.keyspace().hash(key), reply -> done.accept(isSettled(reply)));
            return;
        }
        node.peers()
                .call(replica, push, TIMEOUT, reply -> done.accept(isSettled(reply)), failure -> done.accept(false));
    }

    public static boolean isSettled(PeerReply reply) {
        return reply instanceof PeerReply.Replicated || reply.refusal() == PeerReply.Refusal.RECORD_TOO_LARGE;
    }

    private void count(boolean done) {
        if (!done) {
            failed.increment();
        }
    }

    private void accrue() {
        long nowNanos = node.clock().nanos();
        permits.accrue((nowNanos - lastAccrualNanos)
                / 1e9
                * local.range().share(local.config().repairsPerSecond()));
        lastAccrualNanos = nowNanos;
    }
}
