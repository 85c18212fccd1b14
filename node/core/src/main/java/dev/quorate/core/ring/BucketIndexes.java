package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one bucket.
 *
 * @param all in the order of their creation
 * @param sinceRing the packed version of the ring in which the bucket last got an index; 0 if it has got none since its creation. It stays when that index
 *     is dropped, since voters refuse a proposer that has a lower one (indexes.md IX8)
 */
public record BucketIndexes(List<Index> all, long sinceRing) {
    public static final int MAX_INDEXES = 25;

    public static final BucketIndexes NONE = new BucketIndexes(List.of(), 0);

    public BucketIndexes {
        Check.argument(
                all.size() <= MAX_INDEXES,
                "a bucket has at most %d indexes, not %d; drop one with 'kvctl index drop'",
                MAX_INDEXES,
                all.size());
        Check.argument(
                all.stream().map(Index::name).distinct().count() == all.size(),
                "two indexes of the bucket have the same name");
        Check.argument(sinceRing >= 0, "the ring %d of an index is negative", sinceRing);
        all = List.copyOf(all);
    }

    /** For a bucket that is to be created with these indexes. */
    public static BucketIndexes of(List<Index> definitions) {
        return new BucketIndexes(definitions.stream().map(Index::definition).toList(), 0);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public @Nullable Index named(String name) {
        return first(index -> index.name().equals(name));
    }

    public @Nullable Index withId(int id) {
        return first(index -> index.id() == id);
    }

    private @Nullable Index first(Predicate<Index> wanted) {
        for (Index index : all) {
            if (wanted.test(index)) {
                return index;
            }
        }
        return null;
    }

    /** Adds the index, or replaces the one with its name. */
    public BucketIndexes with(Index index) {
        List<Index> next = new ArrayList<>(all);
        next.replaceAll(present -> present.name().equals(index.name()) ? index : present);
        if (named(index.name()) == null) {
            next.add(index);
        }
        return new BucketIndexes(next, sinceRing);
    }

    /** The same for an index that the coordinators of earlier rings do not keep. */
    public BucketIndexes withNew(Index index, RingVersion since) {
        return new BucketIndexes(with(index).all, Math.max(sinceRing + 1, since.packed()));
    }

    BucketIndexes without(int id) {
        return new BucketIndexes(all.stream().filter(index -> index.id() != id).toList(), sinceRing);
    }
}
