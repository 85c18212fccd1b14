package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares the records of a cluster's replicas after it has healed and no work is left.
 *
 * <p>I7: all owners have equal siblings, no other node has a record, and no hints are left.
 */
public final class Convergence {
    private final Map<Integer, Map<Bytes, Bytes>> contents;
    private final Function<Key, List<NodeId>> owners;
    private final RecordCodec codec = new RecordCodec();

    /**
     * @param contents the records of each node, by its number
     * @param owners the row of a key
     */
    public Convergence(Map<Integer, Map<Bytes, Bytes>> contents, Function<Key, List<NodeId>> owners) {
        this.contents = contents;
        this.owners = owners;
    }

    /** The differences: at most one violation for each key. */
    public List<Violation> differences() {
        Map<Bytes, Map<Integer, StoredRecord>> held = new TreeMap<>();
        contents.forEach((node, records) -> records.forEach((at, bytes) ->
                held.computeIfAbsent(at, absent -> new TreeMap<>()).put(node, codec.decode(bytes))));
        List<Violation> differences = new ArrayList<>();
        held.values().forEach(copies -> {
            Violation difference = difference(copies);
            if (difference != null) {
                differences.add(difference);
            }
        });
        return differences;
    }

    private @Nullable Violation difference(Map<Integer, StoredRecord> copies) {
        Key key = copies.values().iterator().next().key();
        List<NodeId> row = owners.apply(key);
        String name = key.bytes().utf8();
        for (int machine : copies.keySet()) {
            StoredRecord record = copies.get(machine);
            if (record != null && !record.hints().isEmpty()) {
                return new Violation("I7", name, "n" + machine + " still has hints for " + record.hints());
            }
            if (!row.contains(new NodeId(machine))) {
                return new Violation("I7", name, "n" + machine + " has a record of a key that it does not own");
            }
        }
        @Nullable List<Sibling> first = null;
        for (NodeId owner : row) {
            StoredRecord record = copies.get(owner.number());
            List<Sibling> siblings =
                    record == null ? List.of() : record.object().siblings();
            if (first == null) {
                first = siblings;
            } else if (!first.equals(siblings)) {
                return new Violation(
                        "I7", name, row.get(0) + " holds " + first + " and " + owner + " holds " + siblings);
            }
        }
        return null;
    }
}
