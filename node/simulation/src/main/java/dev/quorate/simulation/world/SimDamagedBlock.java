package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A block that cannot be read, and the records that go when it is erased. A record is recognised by the identity of its bytes, so a later write of its key
 * is newer than the block, whatever it contains.
 */
final class SimDamagedBlock {
    private final HashRange span;
    private final SortedMap<Bytes, Bytes> records;

    /** @param newer the keys whose records lie in newer runs */
    SimDamagedBlock(SimDisk disk, HashRange span, Predicate<Bytes> newer) {
        this.span = span;
        this.records = new TreeMap<>(disk.table(Table.DATA)
                .subMap(span.first().toBytes(), true, span.last().toBytes(), true));
        records.keySet().removeIf(newer);
    }

    HashRange span() {
        return span;
    }

    /** Whether a get needs this block. Its filter turns away half of the absent keys. */
    boolean hides(Bytes key, @Nullable Bytes value) {
        return value == null ? span.keys().contains(key) && key.at(KeyHash.LENGTH - 1) % 2 == 0 : holds(key, value);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean holds(Bytes key, Bytes value) {
        return records.get(key) == value;
    }

    boolean meets(Storage.KeyRange range) {
        return range.contains(span.first().toBytes()) || span.keys().contains(range.from());
    }

    /** Returns the keys that the table has lost. */
    List<Bytes> eraseFrom(Map<Bytes, Bytes> table) {
        List<Bytes> lost = table.entrySet().stream()
                .filter(entry -> holds(entry.getKey(), entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        lost.forEach(table::remove);
        return lost;
    }
}
