package dev.quorate.core.replica;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a damaged record by what the other owners hold, once all of them have answered: with any W, one of them may
 * have the only copy of an acknowledged write, and a read that asks all but that one would count this node's copy
 * (rules.md A7). Until then, this node answers no reads of the key. The new record has no own interval, since writes
 * that were minted here may be lost with the damaged record. If this node does not own the key, the record is dropped.
 * Confined to the event loop.
 */
public final class RecordRescue {
    static final Duration TIMEOUT = Duration.ofSeconds(2);
    static final int MAX_UNDER_WAY = 256;

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    // Only used for look-ups: its order is never visible.
    private final Set<KeyHash> underWay = new HashSet<>();
    // Up to MAX_UNDER_WAY records that are still damaged.
    private final Map<KeyHash, Key> unrepaired = new LinkedHashMap<>();
    private final Metrics.Counter rescued;
    private final Metrics.Counter postponed;
    private final Metrics.Counter hintsLost;

    RecordRescue(LocalReplica local) {
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.rescued = node.metrics().counter("records_rescued_total", "Damaged records repaired from other owners");
        this.hintsLost = node.metrics().counter("hints_damaged_total", "Damaged records of hints dropped");
        this.postponed = node.metrics().counter("records_rescue_postponed_total", "Repairs of damaged records put off");
    }

    public void start(Key key, KeyHash hash) {
        List<NodeId> owners = ownership.owners(key, hash);
        if (underWay.contains(hash)) {
            return;
        }
        unrepaired.remove(hash);
        if (owners.isEmpty()) {
            return;
        }
        boolean owns = owners.contains(node.self());
        if (!owns && !ownership.isAddedOwner(key, hash) && !local.moving().receives(ownership.slot(hash))) {
            forget(key, hash);
            return;
        }
        // A vacant owner has nothing to give.
        List<NodeId> others = owners.stream()
                .filter(owner ->
                        !owner.equals(node.self()) && !node.ring().state().isVacant(owner))
                .toList();
        if (!others.isEmpty() && unrepaired.size() < MAX_UNDER_WAY) {
            unrepaired.put(hash, key);
        }
        if (underWay.size() >= MAX_UNDER_WAY || others.isEmpty()) {
            postponed.increment();
            return;
        }
        underWay.add(hash);
        new Rescue(key, hash, others.size()).ask(others);
    }

    /** Whether a damaged record still waits for the other owners. */
    public boolean isWaiting() {
        return !unrepaired.isEmpty();
    }

    /** Tries again for those that wait, which no client may read for a long time. */
    public void retry() {
        new LinkedHashMap<>(unrepaired).forEach((hash, key) -> start(key, hash));
    }

    /**
     * Drops a damaged record that was kept only for hints: it cannot be delivered, and other copies have to suffice.
     */
    private void forget(Key key, KeyHash hash) {
        boolean accepted = local.records().update(key, hash, lookup -> {
            if (!(lookup instanceof Lookup.Damaged)) {
                return;
            }
            if (node.storage().refusal(WriteKind.CLIENT_DELETE) != null) {
                postponed.increment();
                return;
            }
            local.records().replaceDamaged(hash, null).whenComplete((done, failure) -> {
                if (failure == null) {
                    hintsLost.increment();
                }
            });
        });
        if (!accepted) {
            postponed.increment();
        }
    }

    private final class Rescue {
        private final Key key;
        private final KeyHash hash;
        private final long asOf = node.asOf();
        private int outstanding;
        private boolean complete = true;
        private @Nullable VersionedObject merged;

        Rescue(Key key, KeyHash hash, int outstanding) {
            this.key = key;
            this.hash = hash;
            this.outstanding = outstanding;
        }

        void ask(List<NodeId> others) {
            for (NodeId owner : others) {
                node.peers()
                        .call(
                                owner,
                                PeerRequest.Read.ofOwner(key, ownership.rowEpoch(hash)),
                                TIMEOUT,
                                new PeerCalls.Waiter() {
                                    @Override
                                    public void answered(PeerReply reply) {
                                        if (reply instanceof PeerReply.ReadReply read) {
                                            add(read.object());
                                        } else {
                                            complete = false;
                                        }
                                        settle();
                                    }

                                    @Override
                                    public void failed(PeerCalls.CallFailure failure) {
                                        complete = false;
                                        settle();
                                    }
                                });
            }
        }

        private void add(@Nullable VersionedObject object) {
            if (object != null) {
                merged = merged == null ? object : local.versions().merge(merged, object);
            }
        }

        private void settle() {
            Check.state(outstanding > 0, "more owners answered than were asked");
            outstanding--;
            if (outstanding > 0) {
                return;
            }
            boolean taken = complete && local.records().update(key, hash, this::replace);
            if (!taken) {
                postponed.increment();
                underWay.remove(hash);
            }
        }

        private void replace(Lookup lookup) {
            underWay.remove(hash);
            if (!(lookup instanceof Lookup.Damaged)) {
                unrepaired.remove(hash);
                return;
            }
            if (node.storage().refusal(WriteKind.BACKGROUND) != null || local.refusesAsOld(asOf)) {
                postponed.increment();
                return;
            }
            VersionedObject object = merged;
            StoredRecord record = object == null ? null : new StoredRecord(key, object, null);
            if (record != null && !local.fits(record)) {
                postponed.increment();
                return;
            }
            unrepaired.remove(hash);
            CompletionStage<?> durable = local.records().replaceDamaged(hash, record);
            durable.whenComplete((done, failure) -> {
                if (failure == null) {
                    rescued.increment();
                }
            });
        }
    }
}
