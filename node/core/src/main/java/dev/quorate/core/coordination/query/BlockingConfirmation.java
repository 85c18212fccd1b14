package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Says which merged records a query with blocking read repair may show at once: those that every owner holds, so that no later read can go back behind
 * them. A get repairs each other key before the query shows it (queries.md Q7). Confined to the event loop.
 */
final class BlockingConfirmation implements PageMerge.Confirmation {
    private final VersionRules versions;
    private final int owners;
    private final boolean growing;
    // Only used for look-ups: its order is never visible.
    private final Map<Key, List<VersionedObject>> held = new HashMap<>();

    /** @param growing whether the replicas are raised. What a read shows must then reach owners that serve no pages yet (rules.md H1) */
    BlockingConfirmation(VersionRules versions, int owners, boolean growing) {
        this.versions = versions;
        this.owners = owners;
        this.growing = growing;
    }

    @Override
    public void heldAt(int position, KeyedObject record) {
        held.computeIfAbsent(record.key(), key -> new ArrayList<>(owners)).add(record.object());
    }

    @Override
    public boolean isNeeded() {
        return true;
    }

    @Override
    public boolean confirms(KeyedObject merged) {
        int upToDate = 0;
        for (VersionedObject theirs : held.getOrDefault(merged.key(), List.of())) {
            upToDate += versions.isStale(theirs, merged.object()) ? 0 : 1;
        }
        return !growing && upToDate == owners;
    }
}
