package dev.quorate.core.ring;

import java.util.Locale;

/** How an index reads and orders a field. The ring stores the ordinal, so new types are appended. */
public enum FieldType {
    /** A string, {@code true}, {@code false}, or a number as it is written. It sorts by its bytes in UTF-8. */
    TEXT,
    /** A number, or a string that holds one. It sorts by its exact decimal value. */
    NUMBER,
    /** A string in Base64. It sorts by the decoded bytes. */
    BYTES;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
