package dev.quorate.cli.terminal;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A number of bytes as the command line takes it: 4096 or 4KiB. */
public final class ByteSize {
    /** The most that a node's replication.maxRecord can be set to. */
    public static final int MAX_RECORD_BYTES = 1 << 20;

    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,11})(|KiB|MiB|GiB)");

    private ByteSize() {}

    /** Empty if the text is no size above 0. The number may exceed a long. */
    public static Optional<BigInteger> parse(String size) {
        Matcher parts = SIZE.matcher(size);
        if (!parts.matches()) {
            return Optional.empty();
        }
        int shift = switch (parts.group(2)) {
            case "KiB" -> 10;
            case "MiB" -> 20;
            case "GiB" -> 30;
            default -> 0;
        };
        return Optional.of(new BigInteger(parts.group(1)).shiftLeft(shift));
    }
}
