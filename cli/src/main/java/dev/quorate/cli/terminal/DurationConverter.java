package dev.quorate.cli.terminal;

import dev.quorate.files.DurationUnits;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Durations as the configuration file writes them, a number and one of the {@link DurationUnits}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})([A-Za-z]+)");

    /** The longest life of a value. Fits into a long of nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(3650);

    @Override
    public Duration convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** @throws IllegalArgumentException with a message for the user */
    public static Duration parse(String text) {
        Matcher matcher = FORM.matcher(text.strip());
        Optional<Duration> unit = matcher.matches() ? DurationUnits.lengthOf(matcher.group(2), text) : Optional.empty();
        if (unit.isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration; write for example 500ms, 2s, 1m, 12h or 30d");
        }
        Duration duration = unit.get().multipliedBy(Long.parseLong(matcher.group(1)));
        if (duration.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("'" + text + "' is longer than " + LONGEST.toDays() + "d");
        }
        if (duration.isZero()) {
            throw new IllegalArgumentException("'" + text + "' is zero; write for example 500ms");
        }
        return duration;
    }

    /** The same form back, for messages. */
    public static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }
}
