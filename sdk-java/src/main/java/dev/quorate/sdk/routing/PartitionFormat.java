package dev.quorate.sdk.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/**
 * The bytes of the keys that the handle of a partition key makes, which {@code kvctl import} makes too. docs/internals/groups.md has the format, which never
 * changes.
 */
public final class PartitionFormat {
    private static final int DIGITS = 20;
    private static final String HIGHEST_NUMBER = "0" + Long.MAX_VALUE;
    private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

    private PartitionFormat() {}

    /** The character that begins an escape in a partition key, and is itself escaped there. */
    public static char escape(byte separator) {
        return separator == '%' ? '~' : '%';
    }

    /** The escaped partition key and the separator. */
    public static ByteString prefix(ByteString name, byte separator) {
        int escape = escape(separator);
        ByteString.Output prefix = ByteString.newOutput(name.size() + 1);
        for (byte each : name.toByteArray()) {
            if (each != separator && each != escape) {
                prefix.write(each);
                continue;
            }
            prefix.write(escape);
            for (byte digit : HexFormat.of().withUpperCase().toHexDigits(each).getBytes(US_ASCII)) {
                prefix.write(digit == separator ? '~' : digit);
            }
        }
        prefix.write(separator);
        return prefix.toByteString();
    }

    /** @param number is not negative */
    public static ByteString storedNumber(long number) {
        String digits = Long.toString(number);
        return ByteString.copyFromUtf8("0".repeat(DIGITS - digits.length()) + digits);
    }

    /** The zero byte tells a text from the number with the same digits, and keeps its place among all other texts. */
    public static ByteString storedText(ByteString text) {
        return beginsAsNumber(text) ? text.concat(ZERO_BYTE) : text;
    }

    public static boolean isNumber(ByteString stored) {
        return stored.size() == DIGITS && beginsAsNumber(stored);
    }

    /** The text of a stored sort key that is no number. */
    public static ByteString textOf(ByteString stored) {
        return beginsAsNumber(stored) ? stored.substring(0, stored.size() - 1) : stored;
    }

    /** Whether the bytes are those of a number, followed by nothing but zero bytes. */
    private static boolean beginsAsNumber(ByteString stored) {
        for (int i = 0; i < stored.size(); i++) {
            byte each = stored.byteAt(i);
            if (i < DIGITS ? (each < '0' || each > '9') : each != 0) {
                return false;
            }
        }
        return stored.size() >= DIGITS
                && stored.substring(0, DIGITS).toStringUtf8().compareTo(HIGHEST_NUMBER) <= 0;
    }
}
