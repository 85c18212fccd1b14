package dev.quorate.cli.terminal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Bytes per second as the command line takes them: 4MiB. */
public final class ByteRate {
    private static final Pattern RATE = Pattern.compile("([1-9][0-9]{0,11})(|KiB|MiB|GiB)");

    private ByteRate() {}

    /** @param examples for the error */
    public static long parse(String rate, String examples) {
        Matcher parts = RATE.matcher(rate);
        CommandFailure.require(
                parts.matches(), "'" + rate + "' is not a bandwidth: give bytes per second, such as " + examples);
        int shift = switch (parts.group(2)) {
            case "KiB" -> 10;
            case "MiB" -> 20;
            case "GiB" -> 30;
            default -> 0;
        };
        long bytes = Long.parseLong(parts.group(1));
        if (bytes << shift >> shift != bytes) {
            throw CommandFailure.usage("'" + rate + "' is too large: a limit must be below 8 EiB/s");
        }
        return bytes << shift;
    }
}
