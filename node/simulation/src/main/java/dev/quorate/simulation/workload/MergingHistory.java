package dev.quorate.simulation.workload;

import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What clients did to one key that is not linearizable, and what a read may show after that. In all those types, a write adds an element,
 * removes elements, or both. An element is a value, one increment or an item. Times are those of the world.
 */
final class MergingHistory {
    static final long NEVER = Long.MAX_VALUE / 4;

    /** The element that a delete writes in a bucket of the type latest. */
    static final String ABSENT = "nothing";

    /** Two clocks differ by up to a second, and an expiry is rounded up to one. */
    private static final long ERROR_NANOS = 2_010_000_000;

    /** One write with all its attempts. */
    static final class NotedWrite {
        final SimCluster cluster;
        final @Nullable String adds;
        final Predicate<String> removes;
        final long begunNanos;
        final long lifeNanos;
        long acknowledgedNanos = NEVER;
        /** From then on, no attempt can be applied any more. */
        long settledNanos = NEVER;

        /** The latest value whose context it has; null if its client has read none. */
        @Nullable
        String follows;

        /** Whether no second copy of it may outlive a write that has read the first. */
        BooleanSupplier storedOnce = () -> false;

        /** The expiry in the answer to an increment. */
        long promisedEndNanos = NEVER;

        boolean ensuresExpiry;
        boolean strict;
        boolean overwrote;
        long touchedNanos = NEVER;
        long touchedUntilNanos;

        NotedWrite(
                SimCluster cluster, @Nullable String adds, Predicate<String> removes, long begunNanos, long lifeNanos) {
            this.cluster = cluster;
            this.adds = adds;
            this.removes = removes;
            this.begunNanos = begunNanos;
            this.lifeNanos = lifeNanos;
        }
    }

    /**
     * One read, scan or page of a query.
     *
     * @param atRest whether all replicas of all clusters were equal before it
     * @param durable false if the faults may have destroyed acknowledged writes
     */
    record NotedRead(SimCluster cluster, long begunNanos, long endedNanos, boolean atRest, boolean durable) {
        boolean sees(NotedWrite write) {
            return durable
                    && write.acknowledgedNanos < begunNanos
                    && (atRest || write.strict && write.cluster == cluster);
        }
    }

    private final BucketType type;
    private final List<NotedWrite> writes = new ArrayList<>();
    private int openTouches;
    private long touchedUntilNanos;

    MergingHistory(BucketType type) {
        this.type = type;
    }

    /** The history with which {@code restored} begins. Only strict writes of the original itself are promised. */
    MergingHistory restored(SimCluster original, SimCluster restored, SnapshotTimes times) {
        MergingHistory kept = new MergingHistory(type);
        kept.openTouches = openTouches;
        kept.touchedUntilNanos = touchedUntilNanos;
        for (NotedWrite write : writes) {
            if (write.begunNanos > times.copiedNanos()) {
                continue;
            }
            NotedWrite copy = new NotedWrite(restored, write.adds, write.removes, write.begunNanos, write.lifeNanos);
            copy.settledNanos = Math.min(write.settledNanos, times.copiedNanos());
            copy.promisedEndNanos = write.promisedEndNanos;
            copy.ensuresExpiry = write.ensuresExpiry;
            if (write.cluster == original && write.strict && write.acknowledgedNanos < times.beganNanos()) {
                copy.acknowledgedNanos = write.acknowledgedNanos;
                copy.strict = true;
                copy.overwrote = write.overwrote;
                copy.touchedNanos = write.touchedNanos < times.beganNanos() ? write.touchedNanos : NEVER;
                copy.touchedUntilNanos = write.touchedUntilNanos;
            }
            kept.writes.add(copy);
        }
        return kept;
    }

    void begun(NotedWrite write) {
        writes.add(write);
    }

    /** No attempt of it wrote anything. */
    void refused(NotedWrite write) {
        writes.remove(write);
    }

    /** Until it is answered, it may extend any element at any time. */
    void touchBegun() {
        openTouches++;
    }

    /** @param lasts false if a longest life, or a write to a set in a linked cluster, may end the elements earlier */
    void touched(NotedRead touch, List<String> shown, long lifeNanos, boolean lasts) {
        openTouches--;
        touchedUntilNanos = Math.max(touchedUntilNanos, touch.endedNanos + lifeNanos);
        for (NotedWrite write : writes) {
            if (lasts
                    && write.adds != null
                    && shown.contains(write.adds)
                    && write.cluster == touch.cluster
                    && write.settledNanos < touch.begunNanos
                    && touch.sees(write)
                    && touch.cluster.writesStrictly()) {
                write.touchedNanos = touch.endedNanos;
                write.touchedUntilNanos = touch.begunNanos + lifeNanos * 9 / 10;
            }
        }
    }

    /** Describes what is wrong with the elements that a read shows. */
    Optional<String> judge(NotedRead read, List<String> shown) {
        if (new TreeSet<>(shown).size() < shown.size() || type == BucketType.LATEST && shown.size() > 1) {
            return Optional.of("too many copies: " + shown);
        }
        for (String element : shown) {
            if (writes.stream().noneMatch(write -> element.equals(write.adds) && mayShow(read, write))) {
                return Optional.of(element + " is shown, but was removed, has expired or was never written");
            }
        }
        if (type == BucketType.LATEST) {
            return !shown.isEmpty() || mayBeAbsent(read) ? Optional.empty() : Optional.of("the value is missing");
        }
        List<NotedWrite> bases = bases(read);
        if (bases.stream().anyMatch(read::sees) && bases.stream().noneMatch(base -> mayBeLatest(read, base, shown))) {
            return Optional.of("the latest put is missing in " + shown);
        }
        return writes.stream()
                .filter(write -> !bases.contains(write) && mustShow(read, write) && !shown.contains(write.adds))
                .findFirst()
                .map(write -> write.adds + " is missing in " + shown);
    }

    /** The same for a scan that shows only whether the key exists. */
    Optional<String> judgePresence(NotedRead read, boolean present) {
        if (!present) {
            return judge(read, List.of());
        }
        return writes.stream()
                        .anyMatch(write -> write.adds != null && !write.adds.equals(ABSENT) && mayShow(read, write))
                ? Optional.empty()
                : Optional.of("the key is listed, but has ended");
    }

    /** The puts and deletes of a counter, if they may have written its base. They then compete like latest values (rules.md N10). */
    private List<NotedWrite> bases(NotedRead read) {
        return type == BucketType.COUNTER && read.cluster.ring().latest().allows(Feature.COUNTER_BASES)
                ? writes.stream().filter(write -> write.removes.test(ABSENT)).toList()
                : List.of();
    }

    private boolean mayBeLatest(NotedRead read, NotedWrite base, List<String> shown) {
        return (base.adds == null || shown.contains(base.adds) || mayHaveExpired(read, base)) && !isRemoved(read, base);
    }

    private boolean mayBeAbsent(NotedRead read) {
        return writes.stream().noneMatch(read::sees)
                || writes.stream()
                        .anyMatch(write ->
                                (ABSENT.equals(write.adds) || mayHaveExpired(read, write)) && !isRemoved(read, write));
    }

    private boolean mayShow(NotedRead read, NotedWrite write) {
        boolean expired = openTouches == 0
                && sourcesOfExpiry(write)
                        .allMatch(source -> read.begunNanos
                                > Math.max(source.settledNanos + source.lifeNanos, touchedUntilNanos) + ERROR_NANOS);
        return !expired && read.begunNanos <= write.promisedEndNanos + ERROR_NANOS && !isRemoved(read, write);
    }

    private boolean isRemoved(NotedRead read, NotedWrite write) {
        String element = write.adds == null ? ABSENT : write.adds;
        return writes.stream()
                .anyMatch(later -> read.sees(later)
                        && (overwrites(later, write, element)
                                || element.equals(later.follows) && write.storedOnce.getAsBoolean()));
    }

    private static boolean overwrites(NotedWrite later, NotedWrite write, String element) {
        return write.strict
                && later.overwrote
                && later.cluster == write.cluster
                && later.begunNanos > write.settledNanos
                && later.removes.test(element);
    }

    private boolean mustShow(NotedRead read, NotedWrite write) {
        String element = write.adds;
        return element != null
                && read.sees(write)
                && !mayHaveExpired(read, write)
                && writes.stream()
                        .filter(other -> other != write && other.settledNanos >= write.begunNanos)
                        .noneMatch(other -> other.removes.test(element)
                                || element.equals(other.adds) && mayHaveExpired(read, other));
    }

    private boolean mayHaveExpired(NotedRead read, NotedWrite write) {
        long nowNanos = read.endedNanos + ERROR_NANOS / 2;
        boolean extended = write.touchedNanos < read.begunNanos
                && write.cluster == read.cluster
                && read.durable
                && nowNanos < write.touchedUntilNanos;
        Stream<NotedWrite> ensuring =
                writes.stream().filter(later -> later.ensuresExpiry && later.settledNanos >= write.begunNanos);
        return !extended
                && Stream.concat(sourcesOfExpiry(write), ensuring)
                        .anyMatch(source -> nowNanos >= source.begunNanos + source.lifeNanos);
    }

    /** An increment may take the expiry of any earlier one. */
    private Stream<NotedWrite> sourcesOfExpiry(NotedWrite write) {
        return type == BucketType.COUNTER
                ? writes.stream().filter(other -> other.adds != null && other.begunNanos <= write.settledNanos)
                : Stream.of(write);
    }
}
