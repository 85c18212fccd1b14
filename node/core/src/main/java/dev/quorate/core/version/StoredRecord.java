package dev.quorate.core.version;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record that a node stores under a key's hash. It contains the key because two keys may have the same hash, which
 * must lead to an error and never to a wrong answer.
 *
 * @param own null if this node has written nothing to the record since it received it
 * @param hints owners to which this node has to deliver the object, ascending; like {@code own}, never sent
 * @param changedSeconds since 2020, when the object last changed; 0 if its bucket had no change feed then. Storing the record sets it
 */
public record StoredRecord(
        Key key, VersionedObject object, @Nullable OwnInterval own, List<Hint> hints, int changedSeconds) {
    /** The maximum length of a row. */
    static final int MAX_HINTS = 16;

    public StoredRecord {
        for (int i = 1; i < hints.size(); i++) {
            Check.argument(
                    hints.get(i - 1).owner().compareTo(hints.get(i).owner()) < 0, "hints out of order: %s", hints);
        }
    }

    public StoredRecord(Key key, VersionedObject object, @Nullable OwnInterval own, List<Hint> hints) {
        this(key, object, own, hints, 0);
    }

    /** A record without hints. */
    public StoredRecord(Key key, VersionedObject object, @Nullable OwnInterval own) {
        this(key, object, own, List.of());
    }

    public StoredRecord changedAt(int seconds) {
        return seconds == changedSeconds ? this : new StoredRecord(key, object, own, hints, seconds);
    }

    /** The hint for an owner; null if there is none. */
    public @Nullable Hint hintFor(NodeId owner) {
        for (Hint hint : hints) {
            if (hint.owner().equals(owner)) {
                return hint;
            }
        }
        return null;
    }

    /** Returns the record itself if it has a hint for that owner already: a hint always refers to the newest object. */
    public StoredRecord withHint(NodeId owner, long sinceHybridTime) {
        if (hintFor(owner) != null) {
            return this;
        }
        List<Hint> more = new ArrayList<>(hints);
        more.add(new Hint(owner, sinceHybridTime));
        more.sort((a, b) -> a.owner().compareTo(b.owner()));
        return new StoredRecord(key, object, own, List.copyOf(more));
    }

    public StoredRecord withoutHint(NodeId owner) {
        return new StoredRecord(
                key,
                object,
                own,
                hints.stream().filter(hint -> !hint.owner().equals(owner)).toList());
    }

    /** The size that counts towards the limit for hints: approximately that of the record on disk. */
    public int size() {
        return KeyHash.LENGTH + key.bytes().length() + object.encoded().length();
    }

    /**
     * The first of this node's own dots since which it has had the record without interruption. Stored beside the object
     * and never sent. While it is valid, the next write may claim all dots from {@code from} on, because each of them that
     * belongs to this key is in the record's context. It is removed with the record; the next write then claims only
     * itself.
     */
    public record OwnInterval(long boot, long from) {
        public OwnInterval {
            Check.argument(from > 0, "sequence %s is not positive", from);
        }
    }

    /**
     * A note in a record that this owner has missed its latest write, and that this node delivers it.
     *
     * @param sinceHybridTime hybrid time of the first write that the owner missed
     */
    public record Hint(NodeId owner, long sinceHybridTime) {}
}
