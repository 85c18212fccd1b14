package dev.quorate.server.store;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides which series a snapshot joins, and which ones pruning removes. Numbers say what is later, and clocks only what has expired. Pure functions. */
public final class Retention {
    /** So many later series must have a good snapshot before one goes. They share no file, so one rotten run leaves the other. */
    public static final int SUCCESSORS = 2;

    /**
     * A series of one cluster, as the store shows it.
     *
     * @param lastNumber the highest of the series and its snapshots
     * @param lastTime the latest of its snapshots; null if it has none
     * @param damaged whether damage is known in it
     */
    public record SeriesFacts(
            Series series, long lastNumber, @Nullable Instant lastTime, boolean damaged) {}

    private Retention() {}

    public static long nextNumber(List<SeriesFacts> all) {
        return all.stream().mapToLong(SeriesFacts::lastNumber).max().orElse(0) + 1;
    }

    /** A series without a snapshot is continued too, so that a repeated command sends only what is missing. */
    public static Series seriesFor(List<SeriesFacts> all, String name, @Nullable Duration keep, Instant now) {
        String only = keep == null ? name : "";
        return all.stream()
                .filter(facts -> Objects.equals(facts.series.keep(), keep)
                        && facts.series.only().equals(only))
                .max(Comparator.comparingLong(SeriesFacts::lastNumber))
                .filter(facts -> isOpen(facts, now))
                .map(SeriesFacts::series)
                .orElseGet(() -> new Series(nextNumber(all), now, keep, only));
    }

    /** A series that a wrong clock has begun in the future would otherwise never end. */
    private static boolean isOpen(SeriesFacts facts, Instant now) {
        Duration keep = facts.series.keep();
        return !facts.damaged
                && (keep == null
                        ? facts.lastTime == null
                        : Duration.between(facts.series.begun(), now).abs().compareTo(keep.dividedBy(2)) < 0);
    }

    /** Whether all its snapshots have outlived their time. */
    public static boolean hasExpired(SeriesFacts facts, Instant now) {
        Duration keep = facts.series.keep();
        return keep != null
                && Objects.requireNonNullElse(facts.lastTime, facts.series.begun())
                        .plus(keep)
                        .isBefore(now);
    }

    /**
     * Whether a series may go once it has expired (rules.md B13).
     *
     * @param good the numbers of good snapshots, at most one of each series
     */
    public static boolean isSuperseded(SeriesFacts facts, List<Long> good) {
        return good.stream().filter(number -> number > facts.lastNumber).count() >= SUCCESSORS;
    }
}
