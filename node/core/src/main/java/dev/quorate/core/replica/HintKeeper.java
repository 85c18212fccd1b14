package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.version.StoredRecord;

/** Stores hints for unreachable owners, within a limit for each owner. Confined to the event loop. */
public final class HintKeeper {
    private final LocalReplica local;
    private final HybridClock hybridClock;
    private final Metrics.Counter asked;
    private final Metrics.Counter kept;
    private final Metrics.Counter dropped;
    private final Metrics.Counter refused;

    HintKeeper(LocalReplica local) {
        this.local = local;
        this.hybridClock = local.hybridClock();
        Metrics metrics = local.node().metrics();
        this.asked = metrics.counter("stand_ins_asked_total", "Fallbacks asked to store a write");
        this.kept = metrics.counter("hints_kept_total", "Hints stored");
        this.dropped = metrics.counter("hints_dropped_total", "Hints not stored: limit reached or disk full");
        this.refused = metrics.counter("hints_refused_total", "Writes refused as fallback: too many hints");
    }

    public void asked() {
        asked.increment();
    }

    public void kept() {
        kept.increment();
    }

    public boolean hasRoomFor(NodeId owner) {
        return local.records().hints().backlog(owner).bytes()
                < local.range().share(local.config().hintBytesPerOwner());
    }

    /** Whether this node, as a fallback, can store the object for that owner. Counts the refusal if not. */
    boolean takes(StoredRecord record, NodeId owner) {
        // A fallback never stores a write without its hint, since nothing else would deliver it to an owner
        // (rules.md A9, A10).
        boolean takes = record.hintFor(owner) != null || hasRoomFor(owner);
        if (!takes) {
            refused.increment();
        }
        return takes;
    }

    /**
     * The record with a hint for that owner, or without one if there is no room. A fallback has to check {@link #takes}
     * first.
     */
    public StoredRecord withHint(StoredRecord record, NodeId owner) {
        if (record.hintFor(owner) != null) {
            return record;
        }
        if (!hasRoomFor(owner)) {
            dropped.increment();
            return record;
        }
        return record.withHint(owner, hybridClock.last());
    }

    /** Adds a hint to the present record of the key. */
    public void keep(Key key, KeyHash hash, NodeId owner) {
        boolean accepted = local.records().update(key, hash, lookup -> {
            if (!(lookup instanceof Lookup.Found found)) {
                return;
            }
            StoredRecord held = found.record();
            StoredRecord hinted = withHint(held, owner);
            if (hinted == held) {
                return;
            }
            if (local.node().storage().refusal(WriteKind.BACKGROUND) != null) {
                dropped.increment();
                return;
            }
            // No request waits for it; a failed log ends the process.
            local.records().commit(hash, held, hinted).whenComplete((done, failure) -> {
                if (failure == null) {
                    kept.increment();
                }
            });
        });
        if (!accepted) {
            dropped.increment();
        }
    }
}
