package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.version.RepetitionMarks;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.StoredRecord.Hint;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node as a replica of a key: merges received objects, and answers reads. Confined to the event loop. */
public final class ReplicaSide {
    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final Capacity capacity;
    private final HybridClock hybridClock;
    private final RecordRescue rescue;
    private final HintKeeper keeper;
    private final OfferCheck offers;
    private final Metrics.Counter merges;
    private final Metrics.Counter noOps;
    private final Metrics.Counter notOwner;
    private final Metrics.Counter notReady;
    private final Metrics.Counter expired;
    private final Metrics.Counter tooLarge;

    public ReplicaSide(LocalReplica local, Capacity capacity) {
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.capacity = capacity;
        this.hybridClock = local.hybridClock();
        this.rescue = new RecordRescue(local);
        this.keeper = new HintKeeper(local);
        this.offers = new OfferCheck(local, capacity);
        this.merges = node.metrics().counter("replica_merges_total", "Objects merged");
        this.noOps = node.metrics().counter("replica_merges_unchanged_total", "Objects that changed nothing");
        this.notOwner = node.metrics().counter("not_owner_total", "Requests for keys of other nodes");
        this.notReady = node.metrics().counter("reads_while_recovering_total", "Reads not answered while recovering");
        this.expired = node.metrics().counter("replica_merges_expired_total", "Expired objects dropped");
        this.tooLarge =
                node.metrics().counter("replica_merges_too_large_total", "Objects refused: merged record too large");
    }

    public RecordRescue rescue() {
        return rescue;
    }

    public HintKeeper keeper() {
        return keeper;
    }

    public void replicate(PeerRequest.Replicate request, KeyHash hash, Consumer<PeerReply> answer) {
        replicate(request, null, hash, answer);
    }

    /** Answers twice if it takes the offer: at once, and when the write is durable. */
    public void offer(PeerRequest.Offer offer, KeyHash hash, Consumer<PeerReply> answer) {
        replicate(offer.write(), offer, hash, answer);
    }

    private void replicate(
            PeerRequest.Replicate request,
            PeerRequest.@Nullable Offer offer,
            KeyHash hash,
            Consumer<PeerReply> answer) {
        if (local.clockGate().refuses(request.key())) {
            answer.accept(PeerReply.Refused.NOT_READY);
            return;
        }
        if (withholds(request, answer)) {
            return;
        }
        List<NodeId> owners = ownership.writeOwners(request.key(), hash);
        NodeId fallbackFor = request.moveAttempt() != null || owners.contains(node.self()) ? null : request.hintFor();
        PeerReply.Refusal mayNot = mayNotHold(request, hash, owners, fallbackFor);
        if (mayNot != null) {
            answer.accept(new PeerReply.Refused(mayNot));
            return;
        }
        if (fallbackFor == null && local.recovering().isUnfenced(ownership.slot(hash))) {
            // This node replaces a dead owner. The other owners could still reach a quorum together with that one.
            notReady.increment();
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
            return;
        }
        if (request.expiresAtHybridTime() != PeerRequest.Replicate.NEVER
                && request.expiresAtHybridTime() < hybridClock.last()) {
            expired.increment();
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.EXPIRED));
            return;
        }
        List<Sibling> siblings = request.object().siblings();
        for (int i = 0; i < siblings.size(); i++) {
            hybridClock.observe(siblings.get(i).hybridTime());
        }
        if (request.cause() == PeerRequest.Cause.CLIENT && request.moveAttempt() == null) {
            local.work().written(hash, request.object().valueBytes(), 1);
        }
        merge(request, offer, hash, fallbackFor, kindOf(request), answer);
    }

    /** No node stores an object that every node may forget (collection.md E7). Returns true if this is one, and has then answered its sender. */
    private boolean withholds(PeerRequest.Replicate request, Consumer<PeerReply> answer) {
        if (!local.lifetimes().isWithheld(request.key(), request.object())) {
            return false;
        }
        // No node needs it, so its sender may drop its hint or mark. But a new write seems that old only to a clock
        // that is far ahead, and this node must not count towards its W.
        boolean isNew = request.cause() == PeerRequest.Cause.CLIENT
                && request.moveAttempt() == null
                && !local.keyspace().isDropped(request.key());
        answer.accept(isNew ? new PeerReply.Refused(PeerReply.Refusal.EXPIRED) : PeerReply.Replicated.INSTANCE);
        return true;
    }

    /** A full disk accepts deletes longest, also from background repairs, since they free space. */
    private WriteKind kindOf(PeerRequest.Replicate request) {
        boolean deletion = local.lifetimes().isDeletion(request.key(), request.object());
        if (request.cause() == PeerRequest.Cause.CLIENT) {
            return deletion ? WriteKind.REPLICA_MERGE : WriteKind.REPLICA_PUT;
        }
        return deletion ? WriteKind.BACKGROUND_DELETE : WriteKind.BACKGROUND;
    }

    /** The reason why this node may not hold the object; null if it may. */
    private PeerReply.@Nullable Refusal mayNotHold(
            PeerRequest.Replicate request, KeyHash hash, List<NodeId> owners, @Nullable NodeId fallbackFor) {
        MoveAttempt moveAttempt = request.moveAttempt();
        if (moveAttempt != null) {
            return local.moving().admits(ownership.slot(hash), moveAttempt) ? null : PeerReply.Refusal.NO_MOVE;
        }
        if (!owners.contains(fallbackFor == null ? node.self() : fallbackFor)) {
            // Data stored outside the row without a hint is not found by any repair, and could bring the key back after
            // all owners have removed it (rules.md A10).
            notOwner.increment();
            return PeerReply.Refusal.NOT_OWNER;
        }
        boolean refuses = fallbackFor != null && !ownership.mayBeFallback(hash);
        return refuses ? PeerReply.Refusal.NOT_READY : null;
    }

    /** Merges an object into this node's record, and answers when the result is durable. */
    private void merge(
            PeerRequest.Replicate request,
            PeerRequest.@Nullable Offer offer,
            KeyHash hash,
            @Nullable NodeId fallbackFor,
            WriteKind kind,
            Consumer<PeerReply> answer) {
        if (refuses(kind, answer)) {
            return;
        }
        Key key = request.key();
        VersionedObject incoming = request.object();
        RingState ring = node.ring().state();
        boolean accepted = local.records().update(key, hash, lookup -> {
            // The request may have waited for its turn. Meanwhile its bucket may have been dropped, the cluster's time
            // may have jumped, or its slot may have moved.
            if (withholds(request, answer)) {
                return;
            }
            if (ring != node.ring().state()) {
                PeerReply.Refusal mayNot = isOfFormerPhase(request)
                        ? PeerReply.Refusal.STALE_RING
                        : mayNotHold(request, hash, ownership.writeOwners(key, hash), fallbackFor);
                if (mayNot != null) {
                    answer.accept(
                            new PeerReply.Refused(isStale(request, hash) ? PeerReply.Refusal.STALE_RING : mayNot));
                    return;
                }
            }
            if (lookup instanceof Lookup.Damaged) {
                rescue.start(key, hash);
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
                return;
            }
            if (local.refusesAsOld(request.asOf())) {
                // Not STALE_RING: the sender would send the same object again. After this refusal it reads its disk
                // anew.
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.EXPIRED));
                return;
            }
            StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
            PeerReply objection = offer == null ? null : offers.objectionTo(offer, hash, held);
            if (objection != null) {
                answer.accept(objection);
                return;
            }
            StoredRecord merged =
                    local.lifetimes().toStore(held, local.versions().merge(held, key, incoming));
            if (held == null && local.changes().isCopy(request, hash)) {
                if (!local.changes().feedOf(merged).isOn()) {
                    // One of the two nodes has an old ring. The copy may be the only trace of an unread change.
                    answer.accept(PeerReply.Refused.NOT_READY);
                    return;
                }
                merged = merged.changedAt(request.changedSeconds());
            }
            local.marks().merged(request, hash, held);
            if (fallbackFor != null) {
                if (!keeper.takes(merged, fallbackFor)) {
                    answer.accept(new PeerReply.Refused(PeerReply.Refusal.HINTS_FULL));
                    return;
                }
                merged = keeper.withHint(merged, fallbackFor);
            }
            if (merged == held) {
                noOps.increment();
                // The record that it was compared with may not be durable yet (rules.md A4).
                acknowledge(
                        request,
                        offer != null,
                        hash,
                        merged.object(),
                        local.records().barrier(hash),
                        answer);
            } else if (local.snapshotHold().refuses(key)) {
                answer.accept(PeerReply.Refused.OVERLOADED);
            } else if (!local.fits(merged)) {
                tooLarge.increment();
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.RECORD_TOO_LARGE));
            } else if (!refuses(kind, answer)) {
                // Asked again, because it may have waited behind a read, with thousands of others.
                merges.increment();
                if (fallbackFor != null) {
                    keeper.kept();
                }
                CompletionStage<Storage.Durable> durable = local.records().commit(hash, held, merged);
                acknowledge(request, offer != null, hash, merged.object(), durable, answer);
            }
        });
        if (!accepted) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.OVERLOADED));
        }
    }

    public void read(PeerRequest.Read request, KeyHash hash, Consumer<PeerReply> answer) {
        Key key = request.key();
        MoveAttempt moveAttempt = request.moveAttempt();
        if (moveAttempt != null) {
            if (local.moving().admits(ownership.slot(hash), moveAttempt)) {
                // The receiver may itself have begun to move the slot on.
                read(key, hash, request.forTouch(), answer);
            } else {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.NO_MOVE));
            }
            return;
        }
        List<NodeId> owners = ownership.owners(key, hash);
        NodeId standingFor = request.standingFor();
        boolean owns = owners.contains(node.self());
        boolean asked = owns || standingFor != null && owners.contains(standingFor);
        if (asked && !owns && !ownership.mayBeFallback(hash)) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
            return;
        }
        if (!asked) {
            notOwner.increment();
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_OWNER));
            return;
        }
        read(key, hash, request.forTouch(), answer);
    }

    /** Answers with the record of this node, or of the receiver if that may own the slot already. */
    public void read(Key key, KeyHash hash, boolean forTouch, Consumer<PeerReply> answer) {
        MovingSlots.ReadProxy proxy = local.moving().proxyOf(ownership.slot(hash));
        if (proxy != null) {
            proxy.read(key, forTouch, answer);
        } else {
            readHere(key, hash, forTouch, answer);
        }
    }

    private void readHere(Key key, KeyHash hash, boolean forTouch, Consumer<PeerReply> answer) {
        // A node that may have lost acknowledged writes must not count for a read quorum (rules.md A7).
        if (local.recovering().mayLack(hash)) {
            notReady.increment();
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
            return;
        }
        local.records().read(key, hash, lookup -> {
            if (lookup instanceof Lookup.Damaged) {
                rescue.start(key, hash);
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
                return;
            }
            VersionedObject object = lookup instanceof Lookup.Found found
                            && !local.lifetimes().isWithheld(key, found.record().object())
                    ? found.record().object()
                    : null;
            PeerReply reply = new PeerReply.ReadReply(object);
            long bytes = reply.valueBytes();
            local.work().read(hash, bytes);
            Bucket bucket = local.keyspace().bucketOf(key);
            boolean reliedOn = bucket != null && bucket.readRepair() == Bucket.Repair.BLOCKING
                    || forTouch && object != null && local.lifetimes().isTouchable(object);
            if (!reliedOn) {
                answer.accept(reply);
                return;
            }
            if (!capacity.hasRoomForPeer(bytes)) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.OVERLOADED));
                return;
            }
            capacity.holdForPeer(bytes);
            // Later reads have to show whatever this one shows, so it waits until no crash can undo that.
            Watched.whenComplete(local.records().barrier(hash), node.loop(), (durable, failure) -> {
                capacity.holdForPeer(-bytes);
                if (failure == null) {
                    answer.accept(reply);
                }
            });
        });
    }

    /** Answers with the record of this node and its hints, whether it owns the key or not. */
    public void inspect(Key key, Consumer<PeerReply> answer) {
        KeyHash hash = local.keyspace().hash(key);
        local.records().read(key, hash, lookup -> {
            if (lookup instanceof Lookup.Damaged) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
                return;
            }
            StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
            answer.accept(
                    held == null
                            ? new PeerReply.Inspected(null, List.of())
                            : new PeerReply.Inspected(
                                    held.object(),
                                    held.hints().stream().map(Hint::owner).toList()));
        });
    }

    /** A write is acknowledged only when no crash can undo it (rules.md A4). */
    private void acknowledge(
            PeerRequest.Replicate request,
            boolean offered,
            KeyHash hash,
            VersionedObject merged,
            CompletionStage<Storage.Durable> durable,
            Consumer<PeerReply> answer) {
        if (request.cause() == PeerRequest.Cause.CLIENT && request.moveAttempt() == null) {
            local.calls().stored(request);
        }
        if (offered) {
            answer.accept(PeerReply.Offered.TAKEN);
        }
        Watched.whenComplete(durable, node.loop(), (done, failure) -> {
            // A failed log has ended the process, or soon will. The write may have been applied, so no answer is the
            // only correct one.
            if (failure == null) {
                answer.accept(offered ? PeerReply.Replicated.INSTANCE : stored(request, hash, merged));
            } else if (isStale(request, hash)) {
                // The slot has another owner, which did not get this change from here, so the change does not count.
                answer.accept(
                        offered
                                ? PeerReply.Offered.TAKEN_UNDER_OLD_ROW
                                : new PeerReply.Refused(PeerReply.Refusal.STALE_RING));
            } else if (request.cause() == PeerRequest.Cause.ANTI_ENTROPY) {
                // The sender does not count it as a copy, and waits for this answer without a timeout.
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
            }
        });
    }

    private PeerReply stored(PeerRequest.Replicate request, KeyHash hash, VersionedObject merged) {
        return request.conditional()
                ? PeerReply.Replicated.of(local.contest(
                        request.key(), hash, merged, request.object().dots()))
                : withoutCondition(request, merged);
    }

    /** The coordinator of a set's write learns whether it has missed the mark of a repetition (rules.md N9). */
    private static PeerReply withoutCondition(PeerRequest.Replicate request, VersionedObject merged) {
        boolean missedMark = request.cause() == PeerRequest.Cause.CLIENT
                && RepetitionMarks.exceed(merged.context(), request.object().context());
        return missedMark ? new PeerReply.Replicated(Contest.CONTESTED) : PeerReply.Replicated.INSTANCE;
    }

    /** A new owner may have copied the slot from here while the request waited (rules.md H3). */
    private boolean isOfFormerPhase(PeerRequest.Replicate request) {
        return request.rowEpoch() != PeerRequest.Keyed.ANY_ROW && request.rowEpoch() < ownership.phaseEpoch();
    }

    private boolean isStale(PeerRequest.Replicate request, KeyHash hash) {
        long theirs = request.rowEpoch();
        return theirs != PeerRequest.Keyed.ANY_ROW && theirs < ownership.rowEpoch(hash);
    }

    /** Whether storage takes no write of this kind now. If so, the refusal has been sent. */
    private boolean refuses(WriteKind kind, Consumer<PeerReply> answer) {
        Storage.Pressure refusal = node.storage().refusal(kind);
        if (refusal == null) {
            return false;
        }
        answer.accept(new PeerReply.Refused(
                switch (refusal) {
                    case OVERLOADED -> PeerReply.Refusal.OVERLOADED;
                    case STORAGE_FULL -> PeerReply.Refusal.STORAGE_FULL;
                }));
        return true;
    }
}
