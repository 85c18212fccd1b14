package dev.quorate.dynamodb.expressions;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;

/**
 * Searches a string or a binary in linear time. The JDK's search multiplies the two lengths in the worst case, so one condition on a large item could hold a thread
 * for a minute.
 */
final class Substrings {
    private static final int MAX_CHARS_FOR_JDK = 16;

    private Substrings() {}

    /** @param part has the type of the whole */
    static boolean contains(Scalar whole, Scalar part) {
        if (whole instanceof StringValue && part.text().length() > whole.text().length()) {
            return false;
        }
        if (whole instanceof StringValue && part.text().length() <= MAX_CHARS_FOR_JDK) {
            return whole.text().contains(part.text());
        }
        return contains(whole.bytes(), part.bytes());
    }

    /** The algorithm of Knuth, Morris and Pratt. */
    private static boolean contains(ByteString whole, ByteString part) {
        if (part.size() > whole.size()) {
            return false;
        }
        int[] borders = new int[part.size()];
        for (int i = 1; i < part.size(); i++) {
            borders[i] = extend(part, borders, borders[i - 1], part.byteAt(i));
        }
        int matched = 0;
        for (int i = 0; i < whole.size() && matched < part.size(); i++) {
            matched = extend(part, borders, matched, whole.byteAt(i));
        }
        return matched == part.size();
    }

    /** The length of the longest beginning of the part that ends with the next byte. */
    private static int extend(ByteString part, int[] borders, int matched, byte next) {
        int length = matched;
        while (length > 0 && part.byteAt(length) != next) {
            length = borders[length - 1];
        }
        return part.byteAt(length) == next ? length + 1 : 0;
    }
}
