package dev.quorate.core.hints;

import dev.quorate.core.runtime.Clock;
import java.time.Duration;

/**
 * The number of hints a second that this node accepts now. It begins with a tenth of the maximum, grows by a tenth a
 * second while the node has capacity, stays when it has none left, and is halved before clients notice the load: hints
 * are not urgent, and the capacity beside the clients' load cannot be known beforehand. It never falls below its first
 * value, so that delivery ends under any load. Confined to the event loop.
 */
final class IntakeRate {
    private static final int LEAST_PART = 10;
    private static final double GROWTH = 1.1;
    private static final double CUT = 0.5;
    private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
    /** After a pause this long, the load may be different. */
    private static final long FORGOTTEN_NANOS = Duration.ofSeconds(30).toNanos();

    private final Clock clock;
    private final int most;
    private final double least;
    private double rate;
    private long lookedAtNanos;
    private long steppedAtNanos;
    private long cuts;
    private boolean growing = true;

    IntakeRate(Clock clock, int most) {
        this.clock = clock;
        this.most = most;
        this.least = Math.max(1, (double) most / LEAST_PART);
        this.rate = least;
        this.lookedAtNanos = clock.nanos();
        this.steppedAtNanos = lookedAtNanos;
    }

    /**
     * Call whenever another node asks to deliver hints.
     *
     * @param pressure of the throttle, 0 to 1
     */
    void look(double pressure) {
        long nowNanos = clock.nanos();
        if (nowNanos - lookedAtNanos > FORGOTTEN_NANOS) {
            rate = least;
            growing = true;
            steppedAtNanos = nowNanos;
        }
        lookedAtNanos = nowNanos;
        if (nowNanos - steppedAtNanos < STEP_NANOS) {
            return;
        }
        steppedAtNanos = nowNanos;
        growing = pressure == 0;
        if (pressure >= 1) {
            rate = Math.max(least, rate * CUT);
            cuts++;
        } else if (growing) {
            rate = Math.min(most, rate * GROWTH);
        }
    }

    double keysPerSecond() {
        return rate;
    }

    /** The share of the maximum rate, 0 to 1. */
    double part() {
        return rate / most;
    }

    /** The share at which the rate will stay if the load does. */
    double lastingPart() {
        return growing ? 1 : part();
    }

    /** How often the rate was halved. */
    long cuts() {
        return cuts;
    }
}
