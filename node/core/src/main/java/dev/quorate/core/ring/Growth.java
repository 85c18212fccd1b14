package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far the ring is with raising the number of replicas (rules.md H1 to H6). The buckets of the ring always have the N and R that reads use.
 *
 * @param sinceEpoch in which the phase began and all row epochs were renewed; 0 if the replicas were never raised
 * @param formerWidth of the rows before this growth; 0 if none is under way
 * @param raises by bucket id
 * @param cancelledInEpoch of the last cancellation that left copies in slots which their nodes still own; 0 if there was none
 */
public record Growth(
        GrowthPhase phase, long sinceEpoch, int formerWidth, SortedMap<Integer, Raise> raises, long cancelledInEpoch) {
    /** The ring stores the ordinal. */
    public enum GrowthPhase {
        IDLE,
        /** The old owners serve reads while the new ones copy. Writes need both quorums. */
        COPYING,
        /** All owners serve reads. Writes need both quorums until every old owner knows that. */
        SWITCHING
    }

    /** The change of one bucket. Its old owners are the first {@code before.n()} of each row. */
    public record Raise(Quorums before, Quorums after) {
        public Raise {
            Check.argument(before.n() < after.n(), "%d replicas are not more than %d", after.n(), before.n());
        }
    }

    public static final Growth NEVER = new Growth(GrowthPhase.IDLE, 0, 0, Collections.emptySortedMap(), 0);

    public Growth {
        raises = Collections.unmodifiableSortedMap(new TreeMap<>(raises));
        Check.argument(
                phase == GrowthPhase.IDLE ? formerWidth == 0 && raises.isEmpty() : formerWidth > 0 && sinceEpoch > 0,
                "phase %s does not fit a former width of %d",
                phase,
                formerWidth);
    }

    public boolean isUnderWay() {
        return phase != GrowthPhase.IDLE;
    }

    /** Null unless the writes of that bucket need two quorums now. */
    public @Nullable Raise raiseOf(int bucketId) {
        return isUnderWay() ? raises.get(bucketId) : null;
    }

    /** The owner at this position copies from so many first owners of its row: the old owners of all buckets that it gains. */
    public int sourcesOf(int position) {
        return raises.values().stream()
                .filter(raise -> raise.before.n() <= position && position < raise.after.n())
                .mapToInt(raise -> raise.before.n())
                .max()
                .orElse(0);
    }

    /** So many first positions of each row are old owners of some raised bucket. */
    public int oldOwners() {
        return raises.values().stream()
                .mapToInt(raise -> raise.before.n())
                .max()
                .orElse(0);
    }

    /** Whether the owner at this position gains the slot, or a bucket in it. */
    public boolean gains(int position) {
        return position >= formerWidth || sourcesOf(position) > 0;
    }

    /** Returns the buckets, and each raised one with both its old and its new quorums. */
    public List<Bucket> withBothQuorums(List<Bucket> buckets) {
        return buckets.stream()
                .flatMap(bucket -> {
                    Raise raise = raiseOf(bucket.id());
                    return raise == null
                            ? Stream.of(bucket)
                            : Stream.of(raise.before.applyTo(bucket), raise.after.applyTo(bucket));
                })
                .toList();
    }

    public Growth switched(long epoch) {
        return new Growth(GrowthPhase.SWITCHING, epoch, formerWidth, raises, cancelledInEpoch);
    }

    public Growth finished(long epoch) {
        return new Growth(GrowthPhase.IDLE, epoch, 0, Collections.emptySortedMap(), cancelledInEpoch);
    }

    public Growth cancelled(long epoch) {
        boolean withinRows = raises.values().stream().anyMatch(raise -> raise.before.n() < formerWidth);
        return new Growth(
                GrowthPhase.IDLE, epoch, 0, Collections.emptySortedMap(), withinRows ? epoch : cancelledInEpoch);
    }
}
