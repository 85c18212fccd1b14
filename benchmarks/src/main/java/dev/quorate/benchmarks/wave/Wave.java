package dev.quorate.benchmarks.wave;

import java.time.Duration;

/**
 * A rate that rises by a factor and falls again, as traffic does from night to night: its logarithm follows a cosine.
 *
 * @param base operations per second before and after the period
 */
record Wave(double base, double factor, Duration period) {
    double rateAt(double second) {
        double part = second / seconds();
        return part <= 0 || part >= 1 ? base : base * Math.pow(factor, 0.5 - 0.5 * Math.cos(2 * Math.PI * part));
    }

    double peak() {
        return base * factor;
    }

    double seconds() {
        return period.toMillis() / 1e3;
    }
}
