package dev.quorate.core.mistakes;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Switches one mistake on for a part of a test that is marked {@link WithMistakes}. The mistake is on for all threads. */
public final class Planted {
    private static volatile @Nullable String active;
    private static long count;

    private Planted() {}

    /** The result of an action while the mistake is on. Fails if no edit plants that mistake in the classes of this test. */
    public static <T> T with(String mistake, Supplier<T> action) {
        if (!(Planted.class.getClassLoader() instanceof EditedClasses classes)) {
            throw new AssertionError("a test that plants " + mistake + " must be marked @WithMistakes");
        }
        if (!classes.plants(mistake)) {
            throw new AssertionError("no edit in " + EditFile.FOLDER + " plants " + mistake);
        }
        if (active != null) {
            throw new AssertionError("cannot plant " + mistake + " while " + active + " is on");
        }
        active = mistake;
        count = 0;
        try {
            return action.get();
        } finally {
            active = null;
        }
    }

    public static <T> T with(Enum<?> mistake, Supplier<T> action) {
        return with(mistake.name(), action);
    }

    /** As {@link #with(String, Supplier)}, for an action without a result. */
    public static void during(String mistake, Runnable action) {
        with(mistake, () -> {
            action.run();
            return mistake;
        });
    }

    /** The edited classes ask this. */
    public static boolean is(String mistake) {
        return mistake.equals(active);
    }

    /** Counts from 1 since the mistake was switched on, so that an edit with state does the same in each run of a seed. */
    public static long next() {
        return ++count;
    }
}
