package dev.quorate.dynamodb.requests;

import java.util.Locale;
import tools.jackson.core.JsonToken;

/** Checks that a token has the JSON type of its parameter, and otherwise throws DynamoDB's {@code SerializationException}. */
public final class JsonTypes {
    private static final String UNEXPECTED_OBJECT = "Start of structure or map found where not expected";
    private static final String UNEXPECTED_SCALAR = "Unexpected field type";
    private static final String UNEXPECTED_LIST = "Unrecognized collection type ";

    private JsonTypes() {}

    public static void expectString(JsonToken token) {
        if (token != JsonToken.VALUE_STRING) {
            throw noScalar(token, "String");
        }
    }

    /** Refuses a lone surrogate. UTF-8 cannot encode one, so two different strings would become the same key. */
    public static String wellFormed(String text) {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw malformed(
                        "A string has the lone surrogate \\u%04x at index %d; send valid Unicode, or use a binary value"
                                .formatted(codePoint, at));
            }
            at += Character.charCount(codePoint);
        }
        return text;
    }

    /** Like DynamoDB, it also takes a few strings. */
    public static boolean toBoolean(JsonToken token, String text) {
        if (token.isBoolean()) {
            return token == JsonToken.VALUE_TRUE;
        }
        if (token != JsonToken.VALUE_STRING) {
            throw noScalar(token, "Boolean");
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> true;
            case "false", "f", "no", "n", "0" -> false;
            default -> throw malformed("Unexpected token received from parser");
        };
    }

    public static void expectList(JsonToken token) {
        if (token != JsonToken.START_ARRAY) {
            throw malformed(token == JsonToken.START_OBJECT ? UNEXPECTED_OBJECT : UNEXPECTED_SCALAR);
        }
    }

    public static void expectMap(JsonToken token) {
        if (token != JsonToken.START_OBJECT) {
            throw malformed(token == JsonToken.START_ARRAY ? UNEXPECTED_LIST + "java.util.Map" : UNEXPECTED_SCALAR);
        }
    }

    /** @param inCollection whether it is an element of a list or a value of a map */
    public static void expectStructure(JsonToken token, String name, boolean inCollection) {
        if (token == JsonToken.START_ARRAY) {
            throw malformed(UNEXPECTED_LIST + "class com.amazonaws.dynamodb.v20120810." + name);
        }
        if (token != JsonToken.START_OBJECT) {
            throw malformed(inCollection ? "Unexpected value type in payload" : UNEXPECTED_SCALAR);
        }
    }

    static DynamoException noScalar(JsonToken token, String javaType) {
        String conversion = "_VALUE cannot be converted to " + javaType;
        return malformed(
                switch (token) {
                    case START_ARRAY -> UNEXPECTED_LIST + "class java.lang." + javaType;
                    case START_OBJECT -> UNEXPECTED_OBJECT;
                    case VALUE_TRUE -> "TRUE" + conversion;
                    case VALUE_FALSE -> "FALSE" + conversion;
                    case VALUE_NUMBER_INT -> "NUMBER" + conversion;
                    case VALUE_NUMBER_FLOAT -> "DECIMAL" + conversion;
                    case VALUE_STRING -> "STRING" + conversion;
                    default -> "NULL" + conversion;
                });
    }

    public static DynamoException malformed(String message) {
        return new DynamoException(ErrorType.SERIALIZATION, message);
    }
}
