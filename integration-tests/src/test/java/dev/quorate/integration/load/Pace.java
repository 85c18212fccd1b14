package dev.quorate.integration.load;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The pauses of the clients of a {@link Load}. They are short while a test waits for the clients. While it waits for something else, such as the start of a
 * node, the clients go on slowly, since they would otherwise take all the processor time that the test is waiting for.
 */
final class Pace {
    private static final Duration LONGEST_SHORT_PAUSE = Duration.ofMillis(20);
    private static final int SLOW_STEPS_PER_SECOND = 40;

    /** A test causes its fault right after it has waited for the clients, and the fault should meet the full load. */
    private static final Duration AFTER_RUN = Duration.ofMillis(200);

    private final long longestPauseNanos;
    private int waiting;
    private long quickUntilNanos = System.nanoTime();

    Pace(int clients) {
        longestPauseNanos = TimeUnit.SECONDS.toNanos(2L * clients) / SLOW_STEPS_PER_SECOND;
    }

    synchronized void quicken() {
        waiting++;
        notifyAll();
    }

    synchronized void relax() {
        waiting--;
        quickUntilNanos = System.nanoTime() + AFTER_RUN.toNanos();
    }

    void pause(Random random) throws InterruptedException {
        double share = random.nextDouble();
        TimeUnit.NANOSECONDS.sleep((long) (share * LONGEST_SHORT_PAUSE.toNanos()));
        pauseWhileSlow(System.nanoTime() + (long) (share * longestPauseNanos));
    }

    private synchronized void pauseWhileSlow(long endNanos) throws InterruptedException {
        for (long now = System.nanoTime();
                waiting == 0 && now - quickUntilNanos > 0 && endNanos - now > 0;
                now = System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, endNanos - now);
        }
    }
}
