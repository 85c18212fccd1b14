package dev.quorate.sdk;

import java.nio.charset.StandardCharsets;

/** Encodes text without loss. {@link String#getBytes} writes a question mark for half a character, which makes different keys equal. */
final class Utf8 {
    private Utf8() {}

    /** @param name of the argument, for the message */
    static byte[] encode(String name, String text) {
        check(name, text);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void check(String name, String text) {
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException(name + " has half a surrogate pair at index " + index
                        + ", which UTF-8 cannot store; nothing was sent. Cut text between code points, or pass bytes");
            }
            index += Character.charCount(codePoint);
        }
    }
}
