package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** What a query of an {@link Index} compares a field with. Numbers are sent as decimal text, so none is rounded. Immutable. */
public final class Operand {
    private final ByteString bytes;

    private Operand(ByteString bytes) {
        this.bytes = bytes;
    }

    public static Operand of(String text) {
        return new Operand(ByteString.copyFrom(Utf8.encode("text", requireNonNull(text, "text"))));
    }

    /** For a field of the type bytes: the bytes themselves, not their Base64. */
    public static Operand of(byte[] bytes) {
        return new Operand(ByteString.copyFrom(requireNonNull(bytes, "bytes")));
    }

    public static Operand of(boolean truth) {
        return of(Boolean.toString(truth));
    }

    public static Operand of(long number) {
        return of(Long.toString(number));
    }

    public static Operand of(BigInteger number) {
        return of(requireNonNull(number, "number").toString());
    }

    public static Operand of(BigDecimal number) {
        return of(requireNonNull(number, "number").toString());
    }

    /**
     * With the digits that JSON has for it, so 0.1 is exactly one tenth.
     *
     * @throws QuorateException with {@code REQUEST_INVALID} for NaN and the infinities
     */
    public static Operand of(double number) {
        requireFinite(number);
        return of(Double.toString(number));
    }

    /** As {@link #of(double)}, to which 0.1f would come as 0.10000000149011612. */
    public static Operand of(float number) {
        requireFinite(number);
        return of(Float.toString(number));
    }

    private static void requireFinite(double number) {
        if (!Double.isFinite(number)) {
            throw PartitionKeys.invalid("an operand must be a finite number, not " + number
                    + "; nothing was sent; for an open range, omit the bound");
        }
    }

    ByteString bytes() {
        return bytes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Operand operand && bytes.equals(operand.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    /** Bytes that are not UTF-8 are replaced. */
    @Override
    public String toString() {
        return bytes.toStringUtf8();
    }
}
