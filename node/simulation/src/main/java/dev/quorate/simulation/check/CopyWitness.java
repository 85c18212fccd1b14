package dev.quorate.simulation.check;

import dev.quorate.core.model.Key;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.MirroredValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * I8: a call is stored once. It counts the dots under which any node has stored a value, an item or a tombstone of a key, in buckets of any type, and
 * compares that with the calls that write it. So it finds a second copy even if no client reads it.
 */
public final class CopyWitness {
    /** @param value null for a tombstone */
    private record Content(Key key, @Nullable String value) {}

    private record Copies(List<WriteCall> calls, SortedSet<Dot> dots) {}

    private final RecordCodec codec = new RecordCodec();
    private final Findings findings;
    // Only used for look-ups: its order is never visible.
    private final Map<Content, Copies> watched = new HashMap<>();

    CopyWitness(Findings findings) {
        this.findings = findings;
    }

    /**
     * The call writes that value. Name all calls that write it, or none.
     *
     * @param value null for a tombstone
     */
    public void watch(Key key, @Nullable String value, WriteCall call) {
        watched.computeIfAbsent(new Content(key, value), first -> new Copies(new ArrayList<>(1), new TreeSet<>()))
                .calls()
                .add(call);
    }

    /** Whether a node has stored something of the key that a call without an acknowledgement may have written. */
    boolean hasUnansweredOffer(Key key) {
        return watched.entrySet().stream()
                .filter(entry -> entry.getKey().key().equals(key))
                .map(Map.Entry::getValue)
                .anyMatch(copies -> !copies.dots().isEmpty()
                        && copies.calls().stream().anyMatch(WriteCall::mayBeAnUnansweredOffer));
    }

    void committing(WriteBatch batch) {
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() == Table.DATA && change.value() != null && !watched.isEmpty()) {
                StoredRecord record = codec.decode(change.value());
                record.object().siblings().forEach(sibling -> stored(record.key(), sibling));
            }
        }
    }

    private void stored(Key key, Sibling sibling) {
        String value = sibling.kind() == Sibling.Content.TOMBSTONE ? null : MirroredValues.text(sibling);
        Copies copies = watched.get(new Content(key, value));
        if (copies != null
                && copies.dots().add(sibling.dot())
                && copies.dots().size()
                        > copies.calls().stream().mapToInt(WriteCall::maxCopies).sum()) {
            findings.violated(
                    "I8",
                    key.bytes().utf8(),
                    (value == null ? "a tombstone" : value) + " in bucket " + key.bucketId() + " is stored as "
                            + copies.dots() + " by the calls " + copies.calls());
        }
    }
}
