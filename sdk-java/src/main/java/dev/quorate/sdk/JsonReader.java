package dev.quorate.sdk;

import dev.quorate.sdk.JsonTree.Kind;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes a {@link JsonTree} of one text. */
final class JsonReader {
    /** As many as Jackson reads. It bounds the use of the stack. */
    private static final int MAX_DEPTH = 500;

    private static final Pattern NUMBER = Pattern.compile("-?\\d++(?:\\.\\d++)?+(?:[eE][+-]?\\d++)?+");
    private static final List<JsonTree> LITERALS = List.of(
            JsonTree.scalar(Kind.BOOLEAN, "true"),
            JsonTree.scalar(Kind.BOOLEAN, "false"),
            JsonTree.scalar(Kind.NULL, "null"));

    private final String text;
    private final Matcher number;
    private int position;

    private JsonReader(String text) {
        this.text = text;
        this.number = NUMBER.matcher(text);
        this.position = text.startsWith("\ufeff") ? 1 : 0;
    }

    /**
     * Null if the text is no JSON.
     *
     * @throws IllegalArgumentException if it is nested too deeply
     */
    static @Nullable JsonTree read(String text) {
        JsonReader reader = new JsonReader(text);
        try {
            JsonTree tree = reader.value(0);
            reader.skipSpaces();
            return reader.position == text.length() ? tree : null;
        } catch (ParseException otherFormat) {
            return null;
        }
    }

    private JsonTree value(int depth) throws ParseException {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("the JSON has more than " + MAX_DEPTH + " levels");
        }
        if (takes('{')) {
            Map<String, JsonTree> members = new LinkedHashMap<>();
            while (goesOn('}', members.isEmpty())) {
                expect('"');
                String name = restOfString();
                expect(':');
                members.put(name, value(depth + 1));
            }
            return JsonTree.object(members);
        }
        if (takes('[')) {
            List<JsonTree> elements = new ArrayList<>();
            while (goesOn(']', elements.isEmpty())) {
                elements.add(value(depth + 1));
            }
            return JsonTree.array(elements);
        }
        return scalar();
    }

    private JsonTree scalar() throws ParseException {
        int start = position;
        if (takes('"')) {
            restOfString();
            return JsonTree.scalar(Kind.STRING, text.substring(start, position));
        }
        if (number.region(start, text.length()).lookingAt()) {
            position = number.end();
            return JsonTree.scalar(Kind.NUMBER, number.group());
        }
        for (JsonTree literal : LITERALS) {
            if (text.startsWith(literal.text(), start)) {
                position += literal.text().length();
                return literal;
            }
        }
        throw new ParseException("no value", start);
    }

    private boolean goesOn(char closing, boolean first) throws ParseException {
        if (takes(closing)) {
            return false;
        }
        if (!first) {
            expect(',');
        }
        return true;
    }

    private String restOfString() throws ParseException {
        StringBuilder content = new StringBuilder();
        for (char next = next(); next != '"'; next = next()) {
            content.append(next == '\\' ? escaped() : next);
        }
        return content.toString();
    }

    private char escaped() throws ParseException {
        char letter = next();
        if (letter != 'u') {
            int index = "bfnrt".indexOf(letter);
            return index < 0 ? letter : "\b\f\n\r\t".charAt(index);
        }
        int code = 0;
        for (int digits = 0; digits < 4; digits++) {
            char digit = next();
            if (!HexFormat.isHexDigit(digit)) {
                throw new ParseException("no hex digit", position);
            }
            code = 16 * code + HexFormat.fromHexDigit(digit);
        }
        return (char) code;
    }

    private char next() throws ParseException {
        if (position == text.length()) {
            throw new ParseException("the text ends in a string", position);
        }
        return text.charAt(position++);
    }

    private void expect(char wanted) throws ParseException {
        if (!takes(wanted)) {
            throw new ParseException("no " + wanted, position);
        }
    }

    private boolean takes(char wanted) {
        skipSpaces();
        boolean found = position < text.length() && text.charAt(position) == wanted;
        position += found ? 1 : 0;
        return found;
    }

    private void skipSpaces() {
        while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
    }
}
