package dev.quorate.redis.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A binary string that never changes. It is comparable so that hash maps stay fast when somebody chooses keys or fields whose hash codes collide.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final int LONGEST_NUMBER = 20;
    private static final int LONGEST_WORD = 64;

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Takes the array over without a copy, so the caller must not change it afterwards. */
    public static Bytes wrap(byte[] array) {
        return new Bytes(array);
    }

    public static Bytes utf8(String text) {
        return new Bytes(text.getBytes(UTF_8));
    }

    /** One byte for each character; the inverse of {@link #toString}. */
    public static Bytes latin1(String text) {
        return new Bytes(text.getBytes(ISO_8859_1));
    }

    public static Bytes decimal(long number) {
        return latin1(Long.toString(number));
    }

    /** The array itself, which the caller must not change. */
    public byte[] array() {
        return array;
    }

    public int length() {
        return array.length;
    }

    /** As Redis reads integers: 64 bits, without spaces, a plus sign or leading zeros. */
    public OptionalLong asNumber() {
        if (array.length > LONGEST_NUMBER) {
            return OptionalLong.empty();
        }
        String text = toString();
        try {
            long number = Long.parseLong(text);
            return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
        } catch (NumberFormatException other) {
            return OptionalLong.empty();
        }
    }

    /** In lower case, to compare with the names of commands and options. What is longer than any of these is cut. */
    public String asWord() {
        return excerpt().toLowerCase(Locale.ROOT);
    }

    /** The beginning, for an error reply. */
    public String excerpt() {
        return new String(array, 0, Math.min(array.length, LONGEST_WORD), ISO_8859_1);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    /** One character for each byte. */
    @Override
    public String toString() {
        return new String(array, ISO_8859_1);
    }
}
