package dev.quorate.sdk;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON value whose numbers and strings have the text that they were written with. It needs no library, since a program's codec may use any or none. */
record JsonTree(Kind kind, String text, Map<String, JsonTree> members, List<JsonTree> elements) {
    enum Kind {
        OBJECT,
        ARRAY,
        STRING,
        NUMBER,
        BOOLEAN,
        NULL
    }

    static JsonTree object(Map<String, JsonTree> members) {
        return new JsonTree(Kind.OBJECT, "", members, List.of());
    }

    static JsonTree array(List<JsonTree> elements) {
        return new JsonTree(Kind.ARRAY, "", Map.of(), elements);
    }

    static JsonTree scalar(Kind kind, String text) {
        return new JsonTree(kind, text, Map.of(), List.of());
    }

    byte[] toBytes() {
        StringBuilder json = new StringBuilder();
        appendTo(json);
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void appendTo(StringBuilder json) {
        int inside = json.length() + 1;
        switch (kind) {
            case OBJECT -> {
                json.append('{');
                members.forEach((name, member) -> {
                    json.append(json.length() > inside ? ",\"" : "\"");
                    name.codePoints().forEach(point -> appendEscaped(json, point));
                    member.appendTo(json.append("\":"));
                });
                json.append('}');
            }
            case ARRAY -> {
                json.append('[');
                elements.forEach(element -> element.appendTo(json.append(json.length() > inside ? "," : "")));
                json.append(']');
            }
            default -> json.append(text);
        }
    }

    private static void appendEscaped(StringBuilder json, int point) {
        if (point < ' ' || Character.getType(point) == Character.SURROGATE) {
            json.append("\\u%04x".formatted(point));
        } else {
            json.append(point == '"' || point == '\\' ? "\\" : "").appendCodePoint(point);
        }
    }

    /** Whether the bytes begin as an object, an array or a number does. Other JSON has nothing to lose. */
    static boolean mayBeIn(byte[] bytes) {
        for (byte next : bytes) {
            // The last three are the bytes of a byte order mark.
            if (" \t\r\n\u00ef\u00bb\u00bf".indexOf(next & 0xff) < 0) {
                return "{[-0123456789".indexOf(next & 0xff) >= 0;
            }
        }
        return false;
    }

    /** Null if the bytes are no JSON. */
    static @Nullable JsonTree parse(byte[] bytes) {
        return JsonReader.read(new String(bytes, StandardCharsets.UTF_8));
    }

    /** Ignores spaces and the order of members. */
    static boolean same(byte[] first, byte[] second) {
        if (Arrays.equals(first, second)) {
            return true;
        }
        JsonTree tree = parse(first);
        return tree != null && tree.equals(parse(second));
    }
}
