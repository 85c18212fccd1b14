package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.PeerRequest.WakeUp;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.storage.ChangeTable.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** The nodes that wait for the next matching entry of one shard's change log (changes.md X18). Confined to the event loop. */
public final class WakeUpNotes {
    public static final int MAX_NOTES = 4096;

    /** That node has a call that waits with these filters. */
    public record WakeUpNote(NodeId waiting, ChangeFilter filter) {}

    private final Clock clock;
    // In the order in which they lapse.
    private final Map<WakeUpNote, Long> endNanos = new LinkedHashMap<>();
    private final Map<Integer, NavigableMap<Bytes, Set<WakeUpNote>>> byBucketAndPrefix = new TreeMap<>();

    public WakeUpNotes(Clock clock) {
        this.clock = clock;
    }

    /** It includes those that have lapsed since the last call of another method. */
    public int size() {
        return endNanos.size();
    }

    /** Adds or renews the note; returns false if there is no room. */
    public boolean add(WakeUpNote note) {
        dropLapsed();
        if (endNanos.remove(note) == null && size() >= MAX_NOTES) {
            return false;
        }
        endNanos.put(note, clock.nanos() + WakeUp.ASKED_FOR.toNanos());
        byBucketAndPrefix
                .computeIfAbsent(note.filter().bucketId(), none -> new TreeMap<>())
                .computeIfAbsent(note.filter().prefix(), none -> new LinkedHashSet<>())
                .add(note);
        return true;
    }

    /** Removes and returns the notes that the entry matches. */
    public List<WakeUpNote> take(LogEntry entry) {
        dropLapsed();
        NavigableMap<Bytes, Set<WakeUpNote>> byPrefix =
                byBucketAndPrefix.get(entry.key().bucketId());
        if (byPrefix == null) {
            return List.of();
        }
        List<WakeUpNote> matching = new ArrayList<>();
        byte[] key = entry.key().bytes().unsafeArray();
        // The prefixes of a key sort before it. One that sorts before another entry lies within what the key shares
        // with that entry.
        var next = byPrefix.floorEntry(entry.key().bytes());
        while (next != null) {
            int shared = Arrays.mismatch(key, next.getKey().unsafeArray());
            if (shared < 0 || shared == next.getKey().length()) {
                next.getValue().stream()
                        .filter(note -> note.filter().matches(entry.key(), entry.hash(), entry.isLock()))
                        .forEach(matching::add);
                next = byPrefix.lowerEntry(next.getKey());
            } else {
                next = byPrefix.floorEntry(Bytes.partOf(key, 0, shared));
            }
        }
        matching.forEach(this::remove);
        return matching;
    }

    private void dropLapsed() {
        while (!endNanos.isEmpty()) {
            Map.Entry<WakeUpNote, Long> oldest = endNanos.entrySet().iterator().next();
            if (oldest.getValue() - clock.nanos() > 0) {
                return;
            }
            remove(oldest.getKey());
        }
    }

    private void remove(WakeUpNote note) {
        endNanos.remove(note);
        byBucketAndPrefix.computeIfPresent(note.filter().bucketId(), (bucketId, byPrefix) -> {
            byPrefix.computeIfPresent(note.filter().prefix(), (prefix, notes) -> {
                notes.remove(note);
                return notes.isEmpty() ? null : notes;
            });
            return byPrefix.isEmpty() ? null : byPrefix;
        });
    }
}
