package dev.quorate.integration.load;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The pauses of the clients of a {@link Load}. They are short while a test waits for the client. While it waits for something else, such as the start of a
 * node, the clients go on slowly, since they would otherwise take all the processor time that the test is waiting for. Pauses grow with the time of the last
 * step, so that the load shrinks on a machine that cannot bear it.
 */
public final class Pace {
    private static final Duration LONGEST_SHORT_PAUSE = Duration.ofMillis(20);
    private static final int SLOW_STEPS_PER_SECOND = 40;
    private static final int SLOW_PAUSE_IN_STEPS = 20;

    /** A test causes its fault right after it has waited for the clients, and the fault should meet the full load. */
    private static final Duration BURST = Duration.ofMillis(200);

    private final Duration longestPause;
    private int waiting;
    private long burstEndNanos = System.nanoTime();

    public Pace(int clients) {
        longestPause = Duration.ofSeconds(2L * clients).dividedBy(SLOW_STEPS_PER_SECOND);
    }

    /** All pauses are short until {@link #relax}. */
    public synchronized void quicken() {
        waiting++;
        notifyAll();
    }

    public synchronized void relax() {
        waiting--;
        burst();
    }

    synchronized void burst() {
        burstEndNanos = System.nanoTime() + BURST.toNanos();
        notifyAll();
    }

    /** Call this when a client may not rest any more. */
    synchronized void wake() {
        notifyAll();
    }

    public void pause(Random random, Duration lastStep, BooleanSupplier mayRest) throws InterruptedException {
        double share = random.nextDouble();
        TimeUnit.NANOSECONDS.sleep((long) (share * Math.max(LONGEST_SHORT_PAUSE.toNanos(), lastStep.toNanos())));
        long longestNanos = Math.max(longestPause.toNanos(), SLOW_PAUSE_IN_STEPS * lastStep.toNanos());
        rest(System.nanoTime() + (long) (share * longestNanos), mayRest);
    }

    private synchronized void rest(long endNanos, BooleanSupplier mayRest) throws InterruptedException {
        long now = System.nanoTime();
        while (waiting == 0 && now - burstEndNanos > 0 && endNanos - now > 0 && mayRest.getAsBoolean()) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - now);
            now = System.nanoTime();
        }
    }
}
