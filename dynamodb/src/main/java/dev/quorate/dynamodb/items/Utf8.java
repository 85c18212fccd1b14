package dev.quorate.dynamodb.items;

/** The length and the order that strings have in UTF-8, without encoding them. */
public final class Utf8 {
    private Utf8() {}

    public static int length(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each >= 0x80) {
                bytes += each < 0x800 || Character.isSurrogate(each) ? 1 : 2;
            }
        }
        return bytes;
    }

    /** Differs from {@link String#compareTo}, which puts the characters beyond U+FFFF before U+E000. */
    static int compare(String first, String second) {
        int common = Math.min(first.length(), second.length());
        for (int i = 0; i < common; i++) {
            if (first.charAt(i) != second.charAt(i)) {
                return Integer.compare(first.codePointAt(i), second.codePointAt(i));
            }
        }
        return Integer.compare(first.length(), second.length());
    }
}
