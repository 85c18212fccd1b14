package dev.quorate.cli.rows;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Gives the numbers of a JSON text as they were written. Gson refuses valid numbers of more than about 1000 characters, and those whose leading digits are a
 * multiple of 2^64, such as a 1 with 70 zeros. So it parses a {@link #masked} text, and its caller takes each number from {@link #next}.
 */
final class JsonNumbers {
    /** Up to this length, a number cannot overflow the long in which Gson collects it. */
    private static final int SAFE_CHARS = 18;

    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    private final String json;
    private int start;
    private int endExclusive;

    JsonNumbers(String json) {
        this.json = json;
    }

    static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    /** Replaces each long, valid number by a zero and spaces, so that errors keep their columns. */
    static String masked(String json) {
        JsonNumbers numbers = new JsonNumbers(json);
        char[] masked = null;
        while (numbers.advance()) {
            if (numbers.endExclusive - numbers.start > SAFE_CHARS && isNumber(numbers.current())) {
                if (masked == null) {
                    masked = json.toCharArray();
                }
                masked[numbers.start] = '0';
                Arrays.fill(masked, numbers.start + 1, numbers.endExclusive, ' ');
            }
        }
        return masked == null ? json : new String(masked);
    }

    /** Call it once for each number that the parser has read. */
    String next() {
        if (!advance()) {
            throw new IllegalStateException("the parser has read more numbers than the text has");
        }
        return current();
    }

    private String current() {
        return json.substring(start, endExclusive);
    }

    private boolean advance() {
        boolean inString = false;
        for (int i = endExclusive; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '"') {
                inString = !inString;
            } else if (inString && c == '\\') {
                i++;
            } else if (!inString && (c == '-' || (c >= '0' && c <= '9'))) {
                start = i;
                endExclusive = i + 1;
                while (endExclusive < json.length() && "0123456789.eE+-".indexOf(json.charAt(endExclusive)) >= 0) {
                    endExclusive++;
                }
                return true;
            }
        }
        return false;
    }
}
