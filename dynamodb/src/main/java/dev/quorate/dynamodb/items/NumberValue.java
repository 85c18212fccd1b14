package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.requests.DynamoException;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A decimal number of up to 38 significant digits, from 1E-130 to below 1E+126 in magnitude. It is kept as its shortest text without an exponent, which is how
 * DynamoDB returns it, so only arithmetic needs a {@link BigDecimal}.
 */
public final class NumberValue implements Scalar {
    private static final int MAX_DIGITS = 38;

    // Of the first digit.
    private static final int MAX_EXPONENT = 125;
    private static final int MIN_EXPONENT = -130;

    /** The place of the point cannot bring so large an exponent back into range. */
    private static final long MAX_WRITTEN_EXPONENT = 1L << 40;

    private final String text;

    private NumberValue(String text) {
        this.text = text;
    }

    public static NumberValue of(long number) {
        return new NumberValue(Long.toString(number));
    }

    /**
     * Takes time in proportion to the text, whatever its exponent is.
     *
     * @param written an optional sign, ASCII digits with at most one point, and an optional exponent
     * @throws DynamoException if it is no such number, or beyond DynamoDB's precision or range
     */
    public static NumberValue parse(String written) {
        boolean negative = written.startsWith("-");
        int start = negative || written.startsWith("+") ? 1 : 0;
        int point = afterDigits(written, start);
        int fraction = written.startsWith(".", point) ? point + 1 : point;
        int end = afterDigits(written, fraction);
        if (point == start && end == fraction) {
            throw noNumber(written);
        }
        if (point == written.length()
                && point - start <= MAX_DIGITS
                && !written.startsWith("+")
                && written.charAt(start) != '0') {
            return new NumberValue(written);
        }
        long exponent = writtenExponent(written, end);
        String digits = written.substring(start, point) + written.substring(fraction, end);
        int first = 0;
        while (first < digits.length() - 1 && digits.charAt(first) == '0') {
            first++;
        }
        int last = digits.length() - 1;
        while (last > first && digits.charAt(last) == '0') {
            last--;
        }
        if (last - first >= MAX_DIGITS) {
            throw validation("Attempting to store more than 38 significant digits in a Number");
        }
        // DynamoDB checks the range of a zero too, by its last digit.
        int firstExponent = checkRange(exponent + point - start - 1 - first);
        if (digits.charAt(first) == '0') {
            return of(0);
        }
        return new NumberValue((negative ? "-" : "") + plain(digits.substring(first, last + 1), firstExponent));
    }

    private static String plain(String digits, int exponent) {
        int wholeDigits = exponent + 1;
        if (wholeDigits <= 0) {
            return "0." + "0".repeat(-wholeDigits) + digits;
        }
        return wholeDigits >= digits.length()
                ? digits + "0".repeat(wholeDigits - digits.length())
                : digits.substring(0, wholeDigits) + "." + digits.substring(wholeDigits);
    }

    private static int checkRange(long exponent) {
        if (exponent > MAX_EXPONENT) {
            throw validation(
                    "Number overflow. Attempting to store a number with magnitude larger than supported range");
        }
        if (exponent < MIN_EXPONENT) {
            throw validation(
                    "Number underflow. Attempting to store a number with magnitude smaller than supported range");
        }
        return (int) exponent;
    }

    private static long writtenExponent(String written, int from) {
        if (from == written.length()) {
            return 0;
        }
        int start = written.startsWith("-", from + 1) || written.startsWith("+", from + 1) ? from + 2 : from + 1;
        if ((written.charAt(from) != 'e' && written.charAt(from) != 'E')
                || afterDigits(written, start) < written.length()) {
            throw noNumber(written);
        }
        try {
            return Math.max(
                    -MAX_WRITTEN_EXPONENT, Math.min(MAX_WRITTEN_EXPONENT, Long.parseLong(written.substring(from + 1))));
        } catch (NumberFormatException emptyOrHuge) {
            throw noNumber(written);
        }
    }

    private static int afterDigits(String written, int from) {
        int at = from;
        while (at < written.length() && written.charAt(at) >= '0' && written.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    private static DynamoException noNumber(String written) {
        return validation("The parameter cannot be converted to a numeric value: " + written);
    }

    /** @throws DynamoException if the exact sum is no number of DynamoDB, since nothing is rounded */
    public NumberValue plus(NumberValue other) {
        return exactly(new BigDecimal(text).add(new BigDecimal(other.text)));
    }

    /** As {@link #plus}. */
    public NumberValue minus(NumberValue other) {
        return exactly(new BigDecimal(text).subtract(new BigDecimal(other.text)));
    }

    private static NumberValue exactly(BigDecimal result) {
        return parse(result.stripTrailingZeros().toPlainString());
    }

    @Override
    public AttributeType type() {
        return AttributeType.N;
    }

    /** One byte, one for a minus, and one for each pair of significant digits on either side of the point. */
    @Override
    public int size() {
        int sign = isNegative() ? 1 : 0;
        int point = point();
        int first = sign;
        while (first < text.length() && (text.charAt(first) == '0' || first == point)) {
            first++;
        }
        int end = text.length();
        while (end > first && text.charAt(end - 1) == '0') {
            end--;
        }
        int wholeDigits = Math.max(0, Math.min(end, point) - first);
        int fractionDigits = Math.max(0, end - Math.max(first, point + 1));
        return 1 + sign + (wholeDigits + 1) / 2 + (fractionDigits + 1) / 2;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public ByteString bytes() {
        return ByteString.copyFromUtf8(text);
    }

    /** Two texts with the same sign and the point in the same place compare as their magnitudes do. */
    @Override
    public int compareTo(Scalar scalar) {
        NumberValue other = (NumberValue) scalar;
        if (isNegative() != other.isNegative()) {
            return isNegative() ? -1 : 1;
        }
        int magnitudes = point() != other.point() ? point() - other.point() : text.compareTo(other.text);
        return isNegative() ? -magnitudes : magnitudes;
    }

    private boolean isNegative() {
        return text.charAt(0) == '-';
    }

    private int point() {
        int point = text.indexOf('.');
        return point < 0 ? text.length() : point;
    }

    @Override
    public void writeContent(JsonGenerator json) {
        json.writeString(text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NumberValue number && text.equals(number.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
