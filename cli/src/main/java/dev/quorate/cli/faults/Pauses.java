package dev.quorate.cli.faults;

import java.time.Duration;

/**
 * The rhythm of a process that pauses again and again.
 *
 * @param period from the start of one pause to the start of the next; longer than a pause
 */
public record Pauses(Duration length, Duration period) {
    public Pauses {
        if (length.isNegative() || length.isZero() || length.compareTo(period) >= 0) {
            throw new IllegalArgumentException(
                    "a pause of " + length.toMillis() + " ms does not fit into " + period.toMillis() + " ms");
        }
    }

    @Override
    public String toString() {
        return "pauses of " + length.toMillis() + " ms every " + period.toMillis() + " ms";
    }
}
