package dev.quorate.core.gc;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The steps by which a collection folds the old shares of a counter, where it would remove an ended key (rules.md N4). Confined to the event loop. */
final class CounterFolding {
    private final LocalReplica local;
    private final NodeContext node;
    private final CounterRules rules;
    private final int ownCluster;
    private final Metrics.Counter folded;

    CounterFolding(LocalReplica local, int ownCluster) {
        this.local = local;
        this.node = local.node();
        this.rules = local.versions().counters();
        this.ownCluster = ownCluster;
        this.folded =
                node.metrics().counter("counters_folded_total", "Records of counters whose old shares were folded");
        local.lifetimes().foldSharesOf(ownCluster);
    }

    boolean isNeeded(StoredRecord record) {
        return local.lifetimes().wantedCut(record) != 0;
    }

    /** What a leader asks about a counter that needs folding; null if the low watermark has to rise first. */
    @Nullable
    KeyDigest propose(KeyHash hash, StoredRecord record) {
        long wanted = local.lifetimes().wantedCut(record);
        Tally.Cut cut = new Tally.Cut(
                local.keyspace().shareGroupOf(record.key(), ownCluster),
                rules.allowedCut(wanted, node.ring().state().floor()));
        CounterState state = Objects.requireNonNull(record.object().counter());
        return state.added().shares().stream().anyMatch(cut::covers)
                ? new KeyDigest(hash, digest(hash, state, cut), cut)
                : null;
    }

    /** Whether this member agrees. Closing its shares need not wait for the disk, since a restart closes them too. */
    boolean agrees(KeyDigest key, Tally.Cut cut, StoredRecord held, boolean secondProbe) {
        CounterState state = held.object().counter();
        if (state == null || digest(key.hash(), state, cut) != key.digest()) {
            return false;
        }
        Actor self = new Actor(
                local.keyspace().shareGroupOf(held.key(), ownCluster),
                node.self().number(),
                held.own() == null ? 0 : held.own().boot());
        // Continued after the fold, an open share below the cut would count twice. So the second vote closes it.
        return rules.openShares(state, held.own(), self).stream().noneMatch(cut::covers)
                || !secondProbe
                || replace(key.hash(), held, new StoredRecord(held.key(), held.object(), null, held.hints()));
    }

    /** A member that does not fold now gets the sum with a later merge. */
    void fold(KeyDigest key, Tally.Cut cut, StoredRecord held) {
        CounterState state = held.object().counter();
        if (state != null
                && digest(key.hash(), state, cut) == key.digest()
                && replace(key.hash(), held, rules.fold(held, cut))) {
            folded.increment();
        }
    }

    private long digest(KeyHash hash, CounterState state, Tally.Cut cut) {
        return local.tree().digest(hash, rules.below(state, cut).toObject(0));
    }

    /** Works on a full disk too. Returns false if storage takes nothing now. */
    private boolean replace(KeyHash hash, StoredRecord held, StoredRecord record) {
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) != null) {
            return false;
        }
        var unused = local.records().commit(hash, held, record);
        return true;
    }
}
