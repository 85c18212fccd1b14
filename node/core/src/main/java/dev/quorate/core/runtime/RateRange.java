package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;

/**
 * The keys or bytes a second that a background activity gets on one event loop.
 *
 * @param minimum under full pressure; positive, so that the activity ends
 * @param maximum without pressure; infinite if only the hardware limits the activity
 */
public record RateRange(double minimum, double maximum) {
    public static final RateRange UNLIMITED = atLeast(Double.POSITIVE_INFINITY);

    public RateRange {
        Check.argument(
                minimum > 0 && minimum <= maximum,
                "the minimum rate %s must be positive and at most the maximum %s",
                minimum,
                maximum);
    }

    public static RateRange atLeast(double minimum) {
        return new RateRange(minimum, Double.POSITIVE_INFINITY);
    }

    public static RateRange fixed(double rate) {
        return new RateRange(rate, rate);
    }

    /** A configured maximum also holds if it is below the usual minimum. */
    public static RateRange capped(double usualMinimum, double maximum) {
        return new RateRange(Math.min(usualMinimum, maximum), maximum);
    }

    boolean isFixed() {
        return minimum == maximum;
    }

    /** @param pressure 0 to 1 */
    double at(double pressure) {
        return Double.isInfinite(maximum) ? minimum / pressure : maximum - pressure * (maximum - minimum);
    }
}
