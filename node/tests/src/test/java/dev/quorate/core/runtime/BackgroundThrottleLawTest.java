package dev.quorate.core.runtime;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BackgroundThrottleLawTest {
    private static final int SEEDS = 200;

    private record FinishedStep(double atSeconds, int keys, int bytes) {}

    /** A few tasks of one activity, which take steps of any size while the load changes at random. */
    private static final class Run {
        final ThrottledLoop loop = new ThrottledLoop();
        final long beganNanos = loop.time.nanos();
        final List<FinishedStep> steps = new ArrayList<>();
        final SplittableRandom random;
        final BackgroundActivity activity;
        final RateRange keyRates;
        final RateRange byteRates;
        final int tasks;
        long mostWaiting;
        int mostTimers;

        Run(long seed) {
            random = new SplittableRandom(seed);
            activity = anyActivity(random);
            keyRates = anyRange(random, 2_000);
            byteRates = anyRange(random, 1 << 20);
            tasks = random.nextInt(1, 5);
            loop.throttle.limit(activity, keyRates, byteRates);
            for (int task = 0; task < tasks; task++) {
                step(30);
            }
            while (steps.size() < 30 * tasks) {
                loop.lagMillis = random.nextInt(30);
                loop.queuePercent = random.nextInt(70);
                loop.flushing = random.nextBoolean();
                loop.operationsPerSecond = random.nextInt(6_000);
                loop.pass(random.nextInt(500));
            }
        }

        private void step(int left) {
            int smaller = random.nextInt(8);
            int keys = random.nextInt(512) >> smaller;
            int bytes = random.nextInt(2 * BackgroundThrottle.PAGE_BYTES) >> smaller;
            loop.throttle.after(activity, keys, bytes, () -> {
                steps.add(new FinishedStep((loop.time.nanos() - beganNanos) / 1e9, keys, bytes));
                if (left > 1) {
                    step(left - 1);
                }
            });
            mostWaiting = Math.max(mostWaiting, loop.metric("throttle_waiting_steps"));
            mostTimers = Math.max(mostTimers, loop.timers.size());
        }
    }

    private static BackgroundActivity anyActivity(SplittableRandom random) {
        return BackgroundActivity.values()[random.nextInt(BackgroundActivity.values().length)];
    }

    private static RateRange anyRange(SplittableRandom random, double lowest) {
        double minimum = lowest * random.nextDouble(1, 10);
        return random.nextInt(4) == 0
                ? RateRange.atLeast(minimum)
                : new RateRange(minimum, minimum * random.nextInt(1, 10));
    }

    @Test
    void everyActivityEndsWithinTheTimeOfItsMinimumRate() {
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            double seconds = run.steps.stream()
                    .mapToDouble(
                            step -> Math.max(step.keys / run.keyRates.minimum(), step.bytes / run.byteRates.minimum()))
                    .sum();

            assertThat(run.steps.get(run.steps.size() - 1).atSeconds).isLessThanOrEqualTo(seconds + 1e-6);
        });
    }

    @Test
    void noIntervalHasMoreWorkThanTheMaximumRateAllows() {
        // A step at either end of the interval may have skipped its delay.
        double slackSeconds = 2 * BackgroundThrottle.SHORTEST_DELAY.toNanos() / 1e9;
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            double aheadSeconds = 0;
            double lastSeconds = 0;
            for (FinishedStep step : run.steps) {
                double cost = Math.max(step.keys / run.keyRates.maximum(), step.bytes / run.byteRates.maximum());
                aheadSeconds = Math.max(0, aheadSeconds + cost - (step.atSeconds - lastSeconds));
                lastSeconds = step.atSeconds;
                assertThat(aheadSeconds).isLessThanOrEqualTo(slackSeconds);
            }
        });
    }

    @Test
    void theDelayGrowsWithTheLoadAndReturnsWithoutIt() {
        forEachSeed(SEEDS, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            ThrottledLoop loop = new ThrottledLoop();
            BackgroundActivity activity = anyActivity(random);
            RateRange rates = anyRange(random, 1_000);
            loop.throttle.limit(activity, rates, RateRange.UNLIMITED);
            List<Long> delays = new ArrayList<>(List.of(loop.delayMillis(activity, 1_000, 0)));
            while (loop.lagMillis < 24 || loop.operationsPerSecond < 5_000) {
                // Whole ticks of the wheel and whole operations a millisecond, so that rounding lowers no measurement.
                loop.lagMillis += 4 * random.nextInt(1, 3);
                loop.operationsPerSecond += 1_000 * random.nextInt(3);
                loop.queuePercent += random.nextInt(15);
                loop.settle();
                delays.add(loop.delayMillis(activity, 1_000, 0));
            }
            loop.lagMillis = 0;
            loop.operationsPerSecond = 0;
            loop.queuePercent = 0;
            loop.settle();

            assertThat(delays)
                    .isSorted()
                    .startsWith(Math.round(1e6 / rates.maximum()))
                    .endsWith(Math.round(1e6 / rates.minimum()));
            assertThat(loop.delayMillis(activity, 1_000, 0)).isEqualTo(delays.get(0));
        });
    }

    @Test
    void keepsOneTimerForEachTaskAndNothingAfterTheWork() {
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            assertThat(run.mostWaiting).isEqualTo(run.tasks);
            assertThat(run.mostTimers).as("to measure the lag").isLessThanOrEqualTo(1);
            assertThat(run.loop.throttle.backlog(run.activity)).isZero();

            run.loop.pass(4_000);
            assertThat(run.loop.metric("throttle_waiting_steps")).isZero();
            assertThat(run.loop.timers.size()).isZero();
        });
    }

    @Test
    void theSameLoadGivesTheSameDelays() {
        forEachSeed(SEEDS, seed -> assertThat(new Run(seed).steps).isEqualTo(new Run(seed).steps));
    }
}
