package dev.quorate.core.fitness;

import dev.quorate.core.peer.Fitness;
import java.time.Duration;

/**
 * The moving average of what delays one event loop: its disk, its pauses or its network, whichever is worst at each tick (limping.md K1). It also
 * keeps the average of each, which tells the cause. Confined to the event loop.
 */
final class Delays {
    /** The sample of a disk or network that does not work at all. Longer ones would only prolong the recovery. */
    static final long CAP_NANOS = Duration.ofSeconds(1).toNanos();

    private static final double MEMORY_NANOS = Duration.ofMillis(500).toNanos();
    private static final long PEAK_KEPT_NANOS = Duration.ofSeconds(2).toNanos();

    /**
     * The measurements of one tick.
     *
     * @param cutOff whether no majority of the group answers; {@code networkNanos} is then the cap
     */
    record Measurement(long diskNanos, long pauseNanos, long networkNanos, boolean diskFull, boolean cutOff) {
        static final Measurement NONE = new Measurement(0, 0, 0, false, false);

        long worstNanos() {
            return Math.max(diskNanos, Math.max(pauseNanos, networkNanos));
        }
    }

    private final Average worst = new Average();
    private final Average disk = new Average();
    private final Average pauses = new Average();
    private final Average network = new Average();
    private Measurement last = Measurement.NONE;

    /**
     * @param passedNanos since the sample before
     * @param coveredNanos the end of that time, for which this sample stands. An idle loop ticks seldom, and one slow moment must not count for all
     *     the time between
     */
    void add(Measurement sample, long passedNanos, long coveredNanos) {
        long gapNanos = Math.max(0, passedNanos - coveredNanos);
        long ownNanos = passedNanos - gapNanos;
        worst.add(sample.worstNanos(), gapNanos, ownNanos);
        disk.add(sample.diskNanos, gapNanos, ownNanos);
        pauses.add(sample.pauseNanos, gapNanos, ownNanos);
        network.add(sample.networkNanos, gapNanos, ownNanos);
        last = sample;
    }

    Measurement last() {
        return last;
    }

    long nanos() {
        return worst.nanos();
    }

    long diskNanos() {
        return disk.nanos();
    }

    long pauseNanos() {
        return pauses.nanos();
    }

    long networkNanos() {
        return network.nanos();
    }

    /** Names the largest of the three averages. */
    Fitness.Limp explain(Duration others) {
        if (pauses.nanos() >= Math.max(disk.nanos(), network.nanos())) {
            return new Fitness.Limp(Fitness.LimpCause.PAUSES, pauses.peak(), others);
        }
        if (disk.nanos() >= network.nanos()) {
            return last.diskFull
                    ? new Fitness.Limp(Fitness.LimpCause.FULL_DISK, Duration.ZERO, others)
                    : new Fitness.Limp(Fitness.LimpCause.DISK, disk.peak(), others);
        }
        return last.cutOff
                ? new Fitness.Limp(Fitness.LimpCause.CUT_OFF, Duration.ZERO, others)
                : new Fitness.Limp(Fitness.LimpCause.NETWORK, network.peak(), others);
    }

    private static final class Average {
        private double average;
        private long lastNanos;
        private long peakNanos;
        private long peakAgeNanos;

        /** The gap counts with the smaller of the samples at its ends. */
        void add(long sampleNanos, long gapNanos, long coveredNanos) {
            weigh(Math.min(lastNanos, sampleNanos), gapNanos);
            weigh(sampleNanos, coveredNanos);
            lastNanos = sampleNanos;
            peakAgeNanos += gapNanos + coveredNanos;
            if (sampleNanos >= peakNanos || peakAgeNanos > PEAK_KEPT_NANOS) {
                peakNanos = sampleNanos;
                peakAgeNanos = 0;
            }
        }

        private void weigh(long sampleNanos, long forNanos) {
            average += (Math.min(CAP_NANOS, sampleNanos) - average) * Math.min(1, forNanos / MEMORY_NANOS);
        }

        long nanos() {
            return (long) average;
        }

        Duration peak() {
            return Duration.ofNanos(peakNanos);
        }
    }
}
