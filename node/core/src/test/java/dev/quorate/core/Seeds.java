package dev.quorate.core;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a law over many seeds, and reports the first failing seed with the command that repeats it.
 *
 * <p>{@code -Dseeds.factor} scales the number of seeds that each test asks for. Below 1, a test runs the first of its
 * seeds. Above 1, it runs all of them and then fresh ones, which differ from run to run. A seed of a simulated cluster
 * costs as much as thousands of seeds of a law, so below a factor of 1 a simulation runs only its first seed.
 */
public final class Seeds {
    private static final double FACTOR = Double.parseDouble(System.getProperty("seeds.factor", "1"));

    private Seeds() {}

    /** Runs the law with {@link #seeds}. The first failure ends the run with an error that holds the seed and the replay command. */
    public static void forEachSeed(int count, LongConsumer law) {
        for (long seed : seeds(count)) {
            run(seed, law);
        }
    }

    /** The seeds 1 to {@code count}, scaled by the factor, or the one given by {@code -Dseed=N}. */
    public static long[] seeds(int count) {
        @Nullable Long only = Long.getLong("seed");
        return only != null ? new long[] {only} : scaled(count, FACTOR, new SplittableRandom().nextLong(1L << 30));
    }

    /** As {@link #forEachSeed}, with {@link #simulatedSeeds}. */
    public static void forEachSimulatedSeed(int count, LongConsumer simulation) {
        forEachSeed(simulatedCount(count, FACTOR), simulation);
    }

    /** As {@link #seeds}, but only one seed if the factor is below 1. */
    public static long[] simulatedSeeds(int count) {
        return seeds(simulatedCount(count, FACTOR));
    }

    static int simulatedCount(int count, double factor) {
        return factor < 1 ? 1 : count;
    }

    /** The rounds of a test that repeats random steps in one long run. A factor below 1 leaves the first ones, as it does of seeds. */
    public static int rounds(int count) {
        return (int) Math.ceil(count * Math.min(1, FACTOR));
    }

    /** Whether tests get all the seeds that they ask for. Only then can they demand that rare situations occurred. */
    public static boolean runsAllSeeds() {
        return FACTOR >= 1 && Long.getLong("seed") == null;
    }

    static long[] scaled(int count, double factor, long freshOffset) {
        if (!(factor > 0)) {
            throw new IllegalArgumentException("seeds.factor must be above 0, not " + factor);
        }
        return LongStream.rangeClosed(1, (long) Math.ceil(count * factor))
                .map(seed -> seed <= count ? seed : seed + freshOffset)
                .toArray();
    }

    private static void run(long seed, LongConsumer law) {
        try {
            law.accept(seed);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError(
                    "seed " + seed + ", replay: " + replay(seed) + System.lineSeparator() + failure.getMessage(),
                    failure);
        }
    }

    private static String replay(long seed) {
        return "./mvnw test -pl " + module() + " -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + callingTest()
                + " -Dseed=" + seed;
    }

    /** The test method that called {@link #forEachSeed}, as Surefire names it. */
    private static String callingTest() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.dropWhile(frame -> !frame.getMethodName().equals("forEachSeed"))
                        .dropWhile(frame -> frame.getDeclaringClass() == Seeds.class)
                        .findFirst()
                        .map(frame -> frame.getDeclaringClass().getSimpleName() + "#" + frame.getMethodName())
                        .orElse("*"));
    }

    /** Surefire runs in the module's own directory; the build's root is the topmost parent that has a pom. */
    private static Path module() {
        Path here = Path.of("").toAbsolutePath();
        Path root = here;
        for (@Nullable Path up = here.getParent();
                up != null && Files.exists(up.resolve("pom.xml"));
                up = up.getParent()) {
            root = up;
        }
        return root.relativize(here);
    }
}
