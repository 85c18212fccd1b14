package dev.quorate.core.model;

import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/** Numbers as clients read and write them in values: ASCII digits with an optional sign, within 64 bits. */
public final class Decimal {
    private Decimal() {}

    /** Empty if the value is no such number. */
    public static OptionalLong parse(Bytes value) {
        try {
            return OptionalLong.of(Long.parseLong(new String(value.unsafeArray(), StandardCharsets.US_ASCII)));
        } catch (NumberFormatException noNumber) {
            return OptionalLong.empty();
        }
    }

    public static Bytes text(long number) {
        return Bytes.utf8(Long.toString(number));
    }
}
