package dev.quorate.redis.protocol;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.stream.IntStream;

/**
 * Writes a double as Redis 7.2 does, in a reply or when a script passes it to a command. Rate limiters store such texts. The digits are those of Loitsch's algorithm
 * Grisu2: they read back as the same number, but are not always the fewest that do, so neither Java's nor the shortest form would give the same bytes.
 */
public final class NumberText {
    /** The number {@code significand × 2^exponent}, with an unsigned significand. */
    private record Binary(long significand, int exponent) {
        Binary normalized() {
            int shift = Long.numberOfLeadingZeros(significand);
            return new Binary(significand << shift, exponent - shift);
        }

        /** The upper 64 bits of the product, rounded. */
        long times(Binary other) {
            long a = significand;
            long b = other.significand;
            return Math.multiplyHigh(a, b) + (a >> 63 & b) + (b >> 63 & a) + (a * b >>> 63);
        }
    }

    private static final int FIRST_POWER = -348;
    private static final int POWER_STEP = 8;
    private static final Binary[] POWERS_OF_TEN = IntStream.range(0, 87)
            .mapToObj(index -> powerOfTen(FIRST_POWER + POWER_STEP * index))
            .toArray(Binary[]::new);

    private NumberText() {}

    public static String ofArgument(double number) {
        if (number == Math.rint(number) && Math.abs(number) <= 0x1p62) {
            return Long.toString((long) number);
        }
        String sign = Double.doubleToRawLongBits(number) < 0 ? "-" : "";
        if (!Double.isFinite(number)) {
            return sign + (Double.isNaN(number) ? "nan" : "inf");
        }
        return sign + layout(digits(Math.abs(number)));
    }

    /** For a score, and for a script's result {@code {double=...}}. */
    public static String ofReply(double number) {
        if (Double.isNaN(number)) {
            return "nan";
        }
        return Double.compare(number, -0.0) == 0 ? "-0" : ofArgument(number);
    }

    private static String layout(BigDecimal number) {
        String digits = number.unscaledValue().toString();
        int scale = number.scale();
        int exponent = digits.length() - 1 - scale;
        if (scale <= 0 ? scale > -8 : scale < 7 || Math.abs(exponent) < 4) {
            return number.toPlainString();
        }
        String fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        return digits.charAt(0) + fraction + (exponent < 0 ? "e" : "e+") + exponent;
    }

    /** Scales the interval of reals that round to the number, and cuts digits off its upper end until the rest lies within it. */
    private static BigDecimal digits(double positive) {
        int exponent = Math.max(Math.getExponent(positive), Double.MIN_EXPONENT) - 52;
        long significand = (long) Math.scalb(positive, -exponent);
        Binary upper = new Binary(2 * significand + 1, exponent - 1).normalized();
        long quarter = 1L << (exponent - 2 - upper.exponent);
        Binary exact = new Binary(upper.significand - 2 * quarter, upper.exponent);
        // Below a power of two, numbers lie twice as close.
        Binary lower = new Binary(exact.significand - (significand == 1L << 52 ? 1 : 2) * quarter, upper.exponent);

        int index = powerFor(upper.exponent);
        Binary power = POWERS_OF_TEN[index];
        int fractionBits = -(upper.exponent + power.exponent + 64);
        int scale = FIRST_POWER + POWER_STEP * index;
        long high = upper.times(power) - 1;
        long width = high - (lower.times(power) + 1);
        long excess = high - exact.times(power);

        long whole = high >>> fractionBits;
        long one = 1L << fractionBits;
        long fraction = high & (one - 1);
        long unit = 1_000_000_000;
        for (int dropped = 9; dropped >= 0; dropped--, unit /= 10) {
            long rest = (whole % unit << fractionBits) + fraction;
            if (!below(width, rest)) {
                return BigDecimal.valueOf(
                        closest(whole / unit, rest, unit << fractionBits, width, excess), scale - dropped);
            }
        }
        do {
            fraction *= 10;
            width *= 10;
            excess *= 10;
            whole = whole * 10 + (fraction >>> fractionBits);
            fraction &= one - 1;
            scale++;
        } while (!below(fraction, width));
        return BigDecimal.valueOf(closest(whole, fraction, one, width, excess), scale);
    }

    /** Lowers the last digit while that stays within the interval and comes closer. Distances count from the interval's upper end. */
    private static long closest(long digits, long distance, long unit, long width, long ideal) {
        while (below(distance, ideal)
                && !below(width - distance, unit)
                && (below(distance + unit, ideal) || below(distance + unit - ideal, ideal - distance))) {
            digits--;
            distance += unit;
        }
        return digits;
    }

    /** A power that leaves 32 to 60 bits of the product behind the point. Two may fit, and the first guess decides between them as in Redis. */
    private static int powerFor(int exponent) {
        int index = ((int) (-(exponent + POWERS_OF_TEN.length) * Math.log10(2)) - FIRST_POWER) / POWER_STEP;
        while (exponent + POWERS_OF_TEN[index].exponent + 64 < -60) {
            index++;
        }
        while (exponent + POWERS_OF_TEN[index].exponent + 64 > -32) {
            index--;
        }
        return index;
    }

    private static Binary powerOfTen(int power) {
        int spareBits = 1300;
        BigInteger ten = BigInteger.TEN.pow(Math.abs(power));
        BigInteger scaled = power < 0 ? BigInteger.ONE.shiftLeft(spareBits).divide(ten) : ten.shiftLeft(spareBits);
        int cut = scaled.bitLength() - 64;
        return new Binary(scaled.shiftRight(cut).longValue() + (scaled.testBit(cut - 1) ? 1 : 0), cut - spareBits);
    }

    private static boolean below(long a, long b) {
        return Long.compareUnsigned(a, b) < 0;
    }
}
