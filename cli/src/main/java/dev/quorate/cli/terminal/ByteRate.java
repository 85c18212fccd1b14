package dev.quorate.cli.terminal;

import java.math.BigInteger;

/** Bytes per second as the command line takes them: 4MiB. */
public final class ByteRate {
    private ByteRate() {}

    /** @param examples for the error */
    public static long parse(String rate, String examples) {
        BigInteger bytes = ByteSize.parse(rate)
                .orElseThrow(() -> CommandFailure.usage(
                        "'" + rate + "' is not a bandwidth: give bytes per second, such as " + examples));
        if (bytes.bitLength() >= Long.SIZE) {
            throw CommandFailure.usage("'" + rate + "' is too large: a limit must be below 8 EiB/s");
        }
        return bytes.longValue();
    }
}
