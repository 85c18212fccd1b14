package dev.quorate.fields;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ring.FieldType;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Says which JSON tokens each type of field takes. */
final class Scalars {
    private static final Pattern BASE64_DIGITS_AND_PADDING = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");

    private Scalars() {}

    /** Encodes the parser's current token, and stays there. Null if the type does not take it. */
    static byte @Nullable [] encode(FieldType type, JsonParser parser) {
        JsonToken token = parser.currentToken();
        boolean isString = token == JsonToken.VALUE_STRING;
        return switch (type) {
            case TEXT ->
                isString || token.isNumeric() || token.isBoolean()
                        ? OrderedEncoding.bytes(parser.getString().getBytes(UTF_8))
                        : null;
            case NUMBER -> isString || token.isNumeric() ? OrderedEncoding.number(parser.getString()) : null;
            case BYTES ->
                isString && isBase64(parser.getString())
                        ? OrderedEncoding.bytes(Base64.getDecoder().decode(parser.getString()))
                        : null;
        };
    }

    /** The padding is complete or absent. The decoder would tell by an exception, which is too slow for each element of a large array. */
    private static boolean isBase64(String text) {
        int rest = text.length() % 4;
        return (text.endsWith("=") ? rest == 0 : rest != 1)
                && BASE64_DIGITS_AND_PADDING.matcher(text).matches();
    }
}
