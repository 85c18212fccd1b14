package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.stream.Collectors.joining;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.Utf8;
import dev.quorate.dynamodb.items.ValueReader;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The {@code ExpressionAttributeNames} and {@code ExpressionAttributeValues} of a request, and which of them its expressions have used. */
final class Placeholders {
    static final String NAMES = "ExpressionAttributeNames";
    static final String VALUES = "ExpressionAttributeValues";

    private static final int MAX_KEY_BYTES = 255;

    /** Each use of a value may read all of it for each item, and other clients wait meanwhile. */
    private static final int MAX_USED_BYTES = 8 << 20;

    private final Map<String, String> names = new HashMap<>();
    private final Map<String, AttributeValue> values = new HashMap<>();
    private final Set<String> used = new HashSet<>();
    private int usedBytes;

    /** @param takesValues is false for a call that only has a projection */
    Placeholders(Parameters request, boolean takesValues, ValueReader reader) {
        read(request, NAMES, "#", names, reader, entry -> {
            String name = ValueReader.checkName(entry.string());
            reader.count(Utf8.length(name));
            return name;
        });
        if (takesValues) {
            read(request, VALUES, ":", values, reader, reader::value);
        }
    }

    private static <T> void read(
            Parameters request,
            String parameter,
            String sign,
            Map<String, T> into,
            ValueReader reader,
            Function<Parameter, T> convert) {
        if (!request.has(parameter)) {
            return;
        }
        Map<String, Parameter> entries = request.required(parameter).map();
        if (entries.isEmpty()) {
            throw validation(parameter + " must not be empty");
        }
        entries.forEach((key, entry) -> {
            if (key.length() < 2 || !key.startsWith(sign) || Tokens.afterWord(key, 1) < key.length()) {
                throw validation(parameter + " contains invalid key: Syntax error; key: \"" + key + "\"");
            }
            if (key.length() > MAX_KEY_BYTES) {
                throw validation(parameter + " contains invalid key: The key has " + key.length()
                        + " bytes, and may have " + MAX_KEY_BYTES);
            }
            try {
                reader.count(key.length());
                into.put(key, convert.apply(entry));
            } catch (DynamoException invalid) {
                throw invalid.type() == ErrorType.VALIDATION
                        ? validation(parameter + " contains invalid value: " + invalid.getMessage() + " for key " + key)
                        : invalid;
            }
        });
    }

    String name(String placeholder) {
        return use(
                names,
                placeholder,
                "An expression attribute name used in the document path is not defined; attribute name: ");
    }

    AttributeValue value(String placeholder) {
        AttributeValue value = use(
                values,
                placeholder,
                "An expression attribute value used in expression is not defined; attribute value: ");
        usedBytes += value.size();
        if (usedBytes > MAX_USED_BYTES) {
            throw validation("Its values exceed Quorate's limit of " + MAX_USED_BYTES
                    + " bytes if each use of one counts; use large values less often");
        }
        return value;
    }

    private <T> T use(Map<String, T> defined, String placeholder, String undefined) {
        T found = defined.get(placeholder);
        if (found == null) {
            throw validation(undefined + placeholder);
        }
        used.add(placeholder);
        return found;
    }

    void checkAllUsed() {
        if (used.size() < names.size() + values.size()) {
            checkUsed(NAMES, names.keySet());
            checkUsed(VALUES, values.keySet());
        }
    }

    private void checkUsed(String parameter, Set<String> defined) {
        String unused =
                defined.stream().filter(key -> !used.contains(key)).sorted().collect(joining(", "));
        if (!unused.isEmpty()) {
            throw validation("Value provided in " + parameter + " unused in expressions: keys: {" + unused + "}");
        }
    }
}
