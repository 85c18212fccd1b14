package dev.quorate.sdk;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The types into which a JSON library may put a number with a loss, and the checks that refuse such a number with an {@link ArithmeticException}. */
enum NumberType {
    /** The library checks the range of an integer, and cuts off a fraction. */
    WHOLE,
    FLOAT,
    DOUBLE,
    /** It holds any integer, and takes a decimal as a double. */
    ANY;

    /** A float holds each integer of so many digits. */
    private static final int MAX_SAFE_DIGITS = 7;

    private static final Set<Class<?>> WHOLE_TYPES = Set.of(
            byte.class,
            Byte.class,
            short.class,
            Short.class,
            int.class,
            Integer.class,
            long.class,
            Long.class,
            BigInteger.class,
            AtomicInteger.class,
            AtomicLong.class);
    private static final Map<Class<?>, NumberType> OTHER_TYPES = Map.of(
            float.class, FLOAT, Float.class, FLOAT, double.class, DOUBLE, Double.class, DOUBLE, Number.class, ANY);

    /** Null for a type that needs no check. */
    static @Nullable NumberType of(Class<?> type) {
        return WHOLE_TYPES.contains(type) ? WHOLE : OTHER_TYPES.get(type);
    }

    boolean mayRoundIntegers() {
        return this == FLOAT || this == DOUBLE;
    }

    /** Accepts an integer if it is the shortest decimal of its nearest floating-point number, which is how other languages write one such as 1e20. */
    void checkInteger(String digits) {
        if (digits.length() <= MAX_SAFE_DIGITS) {
            return;
        }
        double nearest = nearest(digits);
        if (Double.isInfinite(nearest) || shortest(nearest).compareTo(new BigDecimal(digits)) != 0) {
            throw cannotHold(digits);
        }
    }

    void checkDecimal(String digits) {
        double nearest = nearest(digits);
        if (Double.isInfinite(nearest)) {
            throw cannotHold(digits);
        }
        // The library gets a whole number by way of the double.
        if (this == WHOLE && BigDecimal.valueOf((long) nearest).compareTo(new BigDecimal(digits)) != 0) {
            throw cannotHold(digits);
        }
    }

    private double nearest(String digits) {
        return this == FLOAT ? Float.parseFloat(digits) : Double.parseDouble(digits);
    }

    /** Before Java 19, {@link Double#toString} may give more digits than it must. */
    private BigDecimal shortest(double whole) {
        BigDecimal exact = new BigDecimal(whole);
        if (Math.abs(whole) <= (this == FLOAT ? 0x1p24 : 0x1p53)) {
            return exact;
        }
        for (int precision = 1; ; precision++) {
            BigDecimal rounded = exact.round(new MathContext(precision, RoundingMode.HALF_EVEN));
            if (nearest(rounded.toString()) == whole) {
                return rounded;
            }
        }
    }

    private ArithmeticException cannotHold(String digits) {
        String type = this == WHOLE ? "an integer" : this == FLOAT ? "a float" : "a double";
        return new ArithmeticException(
                type + " cannot hold " + digits + "; read it into a wider type, such as BigDecimal");
    }
}
