package dev.quorate.core.coordination.index;

import dev.quorate.core.consensus.IndexUpkeep;
import dev.quorate.core.consensus.RegisterOperation;
import dev.quorate.core.coordination.index.EntryKeys.ValueEntries;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.RegisterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The entries that one batch of a key stores before its accepts, and deletes after the one that succeeds. Confined to the event loop. */
final class EntryChanges implements IndexUpkeep.BatchEntries {

    private final EntryKeys entries;
    private final EntryWriter writer;
    private final Key key;
    private final Duration patience;
    // Of all attempts, or each lost round would leave stale entries (indexes.md IX3).
    private final Set<Key> met = new LinkedHashSet<>();
    private ValueEntries proposed = ValueEntries.NONE;

    /** @param patience for each entry. The other requests of the key wait behind it */
    EntryChanges(EntryKeys entries, EntryWriter writer, Key key, Duration patience) {

        this.entries = entries;
        this.writer = writer;
        this.key = key;
        this.patience = patience;
    }

    @Override
    public List<Key> missing(RegisterState latest, RegisterState next, List<RegisterOperation.Reindex> reindexes) {
        proposed = entries.of(key, next);
        Set<Key> present = entries.of(key, latest).keys();
        met.addAll(present);
        List<Integer> built = new ArrayList<>(0);
        for (RegisterOperation.Reindex reindex : reindexes) {
            if (reindex.staleEntry() == null) {
                built.add(reindex.indexId());
            } else {
                met.add(reindex.staleEntry());
            }
        }
        // Also those that an earlier attempt has stored: a rival may have deleted them since, with a higher ballot.
        List<Key> missing = new ArrayList<>(1);
        for (Key entry : proposed.keys()) {
            if (!present.contains(entry) || built.contains(entry.bucketId())) {
                missing.add(entry);
            }
        }
        met.addAll(missing);
        return missing;
    }

    @Override
    public void store(List<Key> missing, long ballot, long asOf, Consumer<@Nullable Failure> done) {
        writer.store(missing, IndexEntry.live(ballot, key.bytes()), asOf, false, patience, done);
    }

    @Override
    public void chosen(long ballot, long asOf) {
        // A value that this node cannot decompress may have any entry.
        met.removeIf(entry -> proposed.keys().contains(entry) || isUnknownIn(entry.bucketId()));
        if (!met.isEmpty()) {
            writer.delete(met, ballot, asOf);
        }
    }

    private boolean isUnknownIn(int indexId) {
        Failure objection = proposed.objections().get(indexId);
        return objection != null && objection.kind() == Failure.Kind.RECORD_CORRUPT;
    }
}
