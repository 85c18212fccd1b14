package dev.quorate.server.store;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that share runs. All that is known of it is in the name of its folder, such as {@code 000012-20310502T030000Z-keep-1209600s} or
 * {@code 000013-20310502T091500Z-only-friday}.
 *
 * @param number above those of all earlier series and snapshots of its cluster
 * @param keep null if it is for one snapshot, which stays until it is removed
 * @param only the name of that snapshot, and otherwise empty
 */
public record Series(long number, Instant begun, @Nullable Duration keep, String only) {
    private static final Pattern FOLDER =
            Pattern.compile("([0-9]{6,15})-([0-9]{8}T[0-9]{6}Z)-(?:keep-([0-9]{1,10})s|only-([A-Za-z0-9._-]{1,64}))");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Empty for a folder that no node has made. */
    public static Optional<Series> parse(String folder) {
        Matcher name = FOLDER.matcher(folder);
        if (!name.matches()) {
            return Optional.empty();
        }
        try {
            Duration keep = name.group(3) == null ? null : Duration.ofSeconds(Long.parseLong(name.group(3)));
            return Optional.of(new Series(
                            Long.parseLong(name.group(1)),
                            TIME.parse(name.group(2), Instant::from),
                            keep,
                            Objects.requireNonNullElse(name.group(4), "")))
                    .filter(series -> series.folder().equals(folder));
        } catch (DateTimeParseException noTime) {
            return Optional.empty();
        }
    }

    public String folder() {
        return String.format(
                Locale.ROOT,
                "%06d-%s-%s",
                number,
                TIME.format(begun),
                keep == null ? "only-" + only : "keep-" + keep.toSeconds() + "s");
    }
}
