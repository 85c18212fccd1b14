package dev.quorate.integration.load;

import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Repeats a step that a stall may have failed, at most three times. The attempts begin at least one, two and four seconds apart, so they outlast a stall of
 * seven seconds. If the budgets are lifted, they go on until {@link Patience#LIMIT}.
 */
public final class Repetitions {
    private static final Duration FIRST_GAP = Duration.ofSeconds(1);

    private final String what;
    private final boolean capped;
    private final Duration firstGap;
    private final long firstBeganNanos = System.nanoTime();
    private long lastBeganNanos = firstBeganNanos;
    private int repeated;

    /** Create it right before the first attempt. */
    public Repetitions(String what) {
        this(what, Budget.ENFORCED, FIRST_GAP);
    }

    Repetitions(String what, boolean capped, Duration firstGap) {
        this.what = what;
        this.capped = capped;
        this.firstGap = firstGap;
    }

    /** Returns the first result that is final. What the step throws is passed on. */
    public static <T> T until(String what, Callable<T> step, Predicate<T> isFinal) {
        Repetitions repetitions = new Repetitions(what);
        while (true) {
            T result = resultOf(step);
            if (isFinal.test(result)) {
                return result;
            }
            repetitions.after(result);
        }
    }

    /** Returns the first result. An exception that is not excused is passed on. */
    public static <T> T despite(String what, Callable<T> step, Predicate<Throwable> isExcused) {
        Repetitions repetitions = new Repetitions(what);
        while (true) {
            try {
                return step.call();
            } catch (Exception failure) {
                if (!isExcused.test(failure)) {
                    throw unchecked(failure);
                }
                repetitions.after(failure);
            }
        }
    }

    /** The pauses between the attempts, as words for a shell. */
    public static String gapsInSeconds() {
        return Budget.ENFORCED ? "1 2 4" : "1 ".repeat((int) Patience.LIMIT.toSeconds());
    }

    /** Waits until the next attempt is due, and fails if none is left. */
    public void after(Object failure) {
        if (!mayFollow(failure)) {
            throw new Budget.Exceeded(
                    "%s has failed %d times in a row, last with %s".formatted(what, repeated + 1, failure));
        }
    }

    /** The same for a caller that reports the last failure itself. */
    public boolean mayFollow(Object failure) {
        if (capped ? repeated == Budget.FAILURES : System.nanoTime() - firstBeganNanos > Patience.LIMIT.toNanos()) {
            return false;
        }
        long dueNanos = lastBeganNanos + (firstGap.toNanos() << (capped ? repeated : 0));
        Budget.print("repetitions of %s, after %.400s".formatted(what, failure), ++repeated, Budget.FAILURES);
        try {
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        } catch (InterruptedException interrupted) {
            throw unchecked(interrupted);
        }
        lastBeganNanos = System.nanoTime();
        return true;
    }

    public int count() {
        return repeated;
    }

    private static <T> T resultOf(Callable<T> step) {
        try {
            return step.call();
        } catch (Exception failure) {
            throw unchecked(failure);
        }
    }

    private static RuntimeException unchecked(Exception failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
    }
}
