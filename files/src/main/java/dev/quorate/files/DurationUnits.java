package dev.quorate.files;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** The units of durations in options, imported files and the configuration: ms, s, m, h and d. Capitals mean the same, except for {@code M}. */
public final class DurationUnits {
    private DurationUnits() {}

    /**
     * The length of one unit; empty if there is no such unit.
     *
     * @param duration the whole text, for the message
     * @throws AmbiguousUnitException for {@code M}, which is a month in programs such as rclone. Taken for a minute, it would delete what was to be kept
     */
    public static Optional<Duration> lengthOf(String unit, String duration) {
        if (unit.equals("M")) {
            throw new AmbiguousUnitException(duration);
        }
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms" -> Optional.of(Duration.ofMillis(1));
            case "s" -> Optional.of(Duration.ofSeconds(1));
            case "m" -> Optional.of(Duration.ofMinutes(1));
            case "h" -> Optional.of(Duration.ofHours(1));
            case "d" -> Optional.of(Duration.ofDays(1));
            default -> Optional.empty();
        };
    }

    /** Has a message for the user. */
    public static final class AmbiguousUnitException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private AmbiguousUnitException(String duration) {
            super("'" + duration
                    + "' could mean months or minutes; write for example 30d for a month, or 1m for a minute");
        }
    }
}
