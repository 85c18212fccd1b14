package dev.quorate.core.model;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/** Numbers as clients read and write them in values: ASCII digits with an optional sign, within 64 bits. Only a counter can be read with more. */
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

    public static Bytes text(BigInteger number) {
        return fits(number) ? text(number.longValue()) : Bytes.utf8(number.toString());
    }

    /** Whether it is within 64 bits. */
    public static boolean fits(BigInteger number) {
        return number.bitLength() < Long.SIZE;
    }
}
