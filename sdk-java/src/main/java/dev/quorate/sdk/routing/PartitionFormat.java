package dev.quorate.sdk.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of the keys that the handle of a partition key makes, which {@code kvctl import} makes too. docs/internals/groups.md has the format, which never
 * changes.
 */
public final class PartitionFormat {
    private static final int DIGITS = 20;
    private static final int ESCAPE_BYTES = 3;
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

    /** A key divided at its first separator, with the partition key as a handle takes it. */
    public record Parts(ByteString partitionKey, ByteString storedSortKey) {}

    /** Null if the key lacks the separator. In a key that no handle has made, an escape byte may begin no escape, and then stands for itself. */
    public static @Nullable Parts divide(ByteString key, byte separator) {
        ByteString.Output name = ByteString.newOutput(key.size());
        int at = 0;
        while (at < key.size()) {
            byte each = key.byteAt(at);
            if (each == separator) {
                return new Parts(name.toByteString(), key.substring(at + 1));
            }
            boolean mayEscape = each == escape(separator);
            boolean isSeparator = mayEscape && key.substring(at).startsWith(escaped(separator, separator));
            boolean isEscape = mayEscape && key.substring(at).startsWith(escaped(each, separator));
            name.write(isSeparator ? separator : each);
            at += isSeparator || isEscape ? ESCAPE_BYTES : 1;
        }
        return null;
    }

    private static ByteString escaped(byte special, byte separator) {
        return prefix(ByteString.copyFrom(new byte[] {special}), separator).substring(0, ESCAPE_BYTES);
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
