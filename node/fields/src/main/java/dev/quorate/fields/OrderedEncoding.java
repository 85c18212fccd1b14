package dev.quorate.fields;

import org.jspecify.annotations.Nullable;

/**
 * Encodes byte strings and decimal numbers so that the encodings, compared as unsigned bytes, have the order of the values. No encoding is the beginning
 * of another of its type, so a concatenation sorts field by field. It needs only the JDK, so that clients can use it too.
 */
public final class OrderedEncoding {
    /** Bounds the power of ten of a number's first digit, in both directions. That covers Java's BigDecimal and Python's Decimal. */
    public static final long MAX_EXPONENT = 2_000_000_000_000_000_000L;

    /** Ends a byte string. */
    private static final byte END = 0;

    /** Stands before a byte of 0 or 1, which is then raised by one. */
    private static final byte ESCAPE = 1;

    private static final int ZERO = 0x80;

    // The first byte of a positive number is this plus its exponent. The eight bytes on each side of that range give
    // the length of a longer exponent.
    private static final int EXPONENT_BIAS = 0xb8;
    private static final int MIN_SHORT_EXPONENT = -47;
    private static final int MAX_SHORT_EXPONENT = 63;

    /** A written exponent stops growing here. The place of the point can neither bring it back into range, nor make it overflow. */
    private static final long MAX_WRITTEN_EXPONENT = 2 * MAX_EXPONENT;

    private static final long NO_EXPONENT = Long.MIN_VALUE;

    private OrderedEncoding() {}

    /** Encodes any bytes, such as a text in UTF-8. */
    public static byte[] bytes(byte[] value) {
        byte[] encoded = escape(value, 1);
        encoded[encoded.length - 1] = END;
        return encoded;
    }

    /** The bytes with which {@link #bytes} of a value begins if and only if the value has this prefix. */
    public static byte[] prefix(byte[] prefix) {
        return escape(prefix, 0);
    }

    private static byte[] escape(byte[] value, int spareBytes) {
        int escapes = 0;
        for (byte each : value) {
            if (each == END || each == ESCAPE) {
                escapes++;
            }
        }
        byte[] escaped = new byte[value.length + escapes + spareBytes];
        int at = 0;
        for (byte each : value) {
            if (each == END || each == ESCAPE) {
                escaped[at++] = ESCAPE;
                escaped[at++] = (byte) (each + 1);
            } else {
                escaped[at++] = each;
            }
        }
        return escaped;
    }

    /**
     * Encodes the exact value of a decimal number, in time and space that are linear in its text.
     *
     * @param text an optional sign, ASCII digits with at most one point, and an optional exponent, as in {@code -1.50E+3}
     * @return null if the text is no such number, or is beyond {@link #MAX_EXPONENT}
     */
    public static byte @Nullable [] number(String text) {
        int start = afterSign(text, 0);
        int point = afterDigits(text, start);
        int fraction = text.startsWith(".", point) ? point + 1 : point;
        int end = afterDigits(text, fraction);
        long written = writtenExponent(text, end);
        if ((point == start && end == fraction) || written == NO_EXPONENT) {
            return null;
        }
        int first = start;
        while (first < end && !isSignificant(text.charAt(first))) {
            first++;
        }
        if (first == end) {
            return new byte[] {(byte) ZERO};
        }
        int last = end - 1;
        while (!isSignificant(text.charAt(last))) {
            last--;
        }
        long exponent = written + (first < point ? point - first - 1 : point - first);
        if (Math.abs(exponent) > MAX_EXPONENT) {
            return null;
        }
        int digits = last - first + (first < point && point < last ? 0 : 1);
        byte[] encoded = positive(exponent, text, first, digits);
        if (text.startsWith("-")) {
            for (int i = 0; i < encoded.length; i++) {
                encoded[i] = (byte) ~encoded[i];
            }
        }
        return encoded;
    }

    /** After the exponent, each byte is twice a pair of digits, plus one if more pairs follow. */
    private static byte[] positive(long exponent, String text, int firstDigit, int digits) {
        int pairs = (digits + 1) / 2;
        byte[] encoded = withExponent(exponent, pairs);
        int pairsStart = encoded.length - pairs;
        int next = firstDigit;
        for (int i = 0; i < digits; i++) {
            if (text.charAt(next) == '.') {
                next++;
            }
            int digit = text.charAt(next++) - '0';
            encoded[pairsStart + i / 2] += (byte) (i % 2 == 0 ? 20 * digit + 1 : 2 * digit);
        }
        encoded[encoded.length - 1]--;
        return encoded;
    }

    private static byte[] withExponent(long exponent, int spareBytes) {
        if (exponent >= MIN_SHORT_EXPONENT && exponent <= MAX_SHORT_EXPONENT) {
            byte[] encoded = new byte[1 + spareBytes];
            encoded[0] = (byte) (EXPONENT_BIAS + exponent);
            return encoded;
        }
        int length = Long.BYTES - Long.numberOfLeadingZeros(Math.abs(exponent)) / Byte.SIZE;
        byte[] encoded = new byte[1 + length + spareBytes];
        encoded[0] =
                (byte) (EXPONENT_BIAS + (exponent > 0 ? MAX_SHORT_EXPONENT + length : MIN_SHORT_EXPONENT - length));
        long ordered = exponent > 0 ? exponent : ~Math.abs(exponent);
        for (int i = 1; i <= length; i++) {
            encoded[i] = (byte) (ordered >> (Byte.SIZE * (length - i)));
        }
        return encoded;
    }

    /** Reads the rest of the text, which must be empty or an exponent. */
    private static long writtenExponent(String text, int from) {
        if (from == text.length()) {
            return 0;
        }
        int start = afterSign(text, from + 1);
        boolean marked = text.charAt(from) == 'e' || text.charAt(from) == 'E';
        if (!marked || start == text.length() || afterDigits(text, start) < text.length()) {
            return NO_EXPONENT;
        }
        long exponent = 0;
        for (int i = start; i < text.length(); i++) {
            exponent = exponent >= MAX_WRITTEN_EXPONENT / 10
                    ? MAX_WRITTEN_EXPONENT
                    : exponent * 10 + (text.charAt(i) - '0');
        }
        return text.charAt(from + 1) == '-' ? -exponent : exponent;
    }

    private static int afterSign(String text, int from) {
        return text.startsWith("-", from) || text.startsWith("+", from) ? from + 1 : from;
    }

    private static int afterDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    private static boolean isSignificant(char digitOrPoint) {
        return digitOrPoint != '0' && digitOrPoint != '.';
    }
}
