package dev.quorate.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * Finds a seed that catches a planted mistake, beginning with the one that caught it last. A change of core or of the
 * simulation gives seeds other scenarios; the search then goes on, so an outdated file only costs time.
 * {@code -Dseeds.renew=true} records the seeds that are found.
 */
public final class CatchingSeeds {
    static final int MOST_SEEDS = 2_000;

    /** Each line is a seed, a space and the name of a mistake. */
    private final Path file;

    private final boolean renews;

    CatchingSeeds(Path file, boolean renews) {
        this.file = file;
        this.renews = renews;
    }

    /** Each class has a file of its own, because classes run at the same time. */
    public static CatchingSeeds of(Class<?> test) {
        return new CatchingSeeds(
                Path.of("src/test/seeds", test.getSimpleName() + ".txt"), Boolean.getBoolean("seeds.renew"));
    }

    /** Fails the test if no seed catches the mistake. */
    public long find(String mistake, LongPredicate catches) {
        return find(mistake, MOST_SEEDS, catches);
    }

    /** The same for runs that are cheaper than a simulation. */
    public long find(String mistake, int mostSeeds, LongPredicate catches) {
        SortedMap<String, Long> recorded = read();
        long last = recorded.getOrDefault(mistake, 1L);
        long found = catches.test(last)
                ? last
                : LongStream.rangeClosed(1, mostSeeds)
                        .filter(seed -> seed != last && catches.test(seed))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(mistake + " was not caught in " + mostSeeds + " seeds"));
        System.out.println(mistake + ": caught at seed " + found);
        if (renews) {
            recorded.put(mistake, found);
            write(recorded);
        } else if (found != last) {
            System.out.println(file + " is outdated: run this test with -Dseeds.renew=true to save the search");
        }
        return found;
    }

    private SortedMap<String, Long> read() {
        SortedMap<String, Long> seeds = new TreeMap<>();
        try {
            if (Files.exists(file)) {
                for (String line : Files.readAllLines(file)) {
                    String[] parts = line.split(" ", 2);
                    seeds.put(parts[1], Long.valueOf(parts[0]));
                }
            }
            return seeds;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void write(SortedMap<String, Long> seeds) {
        try {
            Files.write(
                    file,
                    seeds.entrySet().stream()
                            .map(entry -> entry.getValue() + " " + entry.getKey())
                            .toList());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
