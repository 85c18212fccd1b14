package dev.quorate.cli.terminal;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The byte that divides each key of a bucket into a partition key and a sort key. Users write it as one character, or as {@code 0x1f}. */
public record Separator(byte value) {

    /** For the help of options. */
    public static final String FORMS = "one ASCII character, or any byte as in 0x1f";

    /** The level of {@code Feature.LONG_SORT_KEYS}, from which a sort key may fill its key. */
    private static final int LONG_SORT_KEYS = 12;

    private static final int MAX_SHORT_SORT_KEY_BYTES = 480;

    /** @param field of a bucket in the API, which is empty if the bucket has no separator */
    public static @Nullable Separator of(ByteString field) {
        return field.isEmpty() ? null : new Separator(field.byteAt(0));
    }

    public static Separator parse(String text) {
        if (text.matches("0[xX]\\p{XDigit}{2}")) {
            return new Separator(HexFormat.of().parseHex(text, 2, 4)[0]);
        }
        ByteString bytes = RawText.bytes(text);
        CommandFailure.require(
                bytes.size() == 1,
                "a separator is " + FORMS + ", and '" + text + "' has " + bytes.size() + " bytes; nothing was changed");
        return new Separator(bytes.byteAt(0));
    }

    /** For messages: "the separator /" or "no separator". */
    public static String words(ByteString field) {
        return field.isEmpty() ? "no separator" : "the separator " + of(field);
    }

    public ByteString bytes() {
        return ByteString.copyFrom(new byte[] {value});
    }

    /** Why the nodes of a cluster at that level refuse this key in a bucket with this separator; null if they take it. */
    public @Nullable String objectionTo(ByteString key, int level) {
        int at = 0;
        while (at < key.size() && key.byteAt(at) != value) {
            at++;
        }
        if (at == 0 || at == key.size()) {
            return "the key does not begin with a partition key and the separator " + this;
        }
        int sortKeyBytes = key.size() - at - 1;
        return level < LONG_SORT_KEYS && sortKeyBytes > MAX_SHORT_SORT_KEY_BYTES
                ? "the sort key has " + sortKeyBytes + " bytes, more than the limit of " + MAX_SHORT_SORT_KEY_BYTES
                        + " at level " + level + ", which 'kvctl cluster upgrade' lifts"
                : null;
    }

    /** A dash stands for none in tables, so that separator is in hexadecimal digits. */
    public String cell() {
        return value == '-' ? hexadecimal() : toString();
    }

    /** As {@link #parse} takes it. */
    @Override
    public String toString() {
        return value > ' ' && value < 0x7f ? Character.toString(value) : hexadecimal();
    }

    private String hexadecimal() {
        return "0x" + HexFormat.of().toHexDigits(value);
    }
}
