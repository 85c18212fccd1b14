package dev.quorate.server.access;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes maps, lists, numbers and texts as one bounded line of JSON in ASCII. The texts come from callers, so it hides what looks like a token. */
final class JsonLine {
    private static final int MAX_CHARACTERS = 256;
    private static final int MAX_ELEMENTS = 64;
    private static final Pattern TOKEN = Pattern.compile("qt_[A-Za-z0-9_-]{16,}");

    private JsonLine() {}

    static String of(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> of(entry.getKey()) + ":" + of(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof List<?> list) {
            String rest = list.size() > MAX_ELEMENTS ? "," + of((list.size() - MAX_ELEMENTS) + " more") : "";
            return list.stream()
                    .limit(MAX_ELEMENTS)
                    .map(JsonLine::of)
                    .collect(Collectors.joining(",", "[", rest + "]"));
        }
        boolean bare =
                value instanceof Boolean || (value instanceof Number number && Double.isFinite(number.doubleValue()));
        return bare ? value.toString() : quoted(value.toString());
    }

    private static String quoted(String text) {
        String shown = TOKEN.matcher(text).replaceAll("qt_...");
        if (shown.length() > MAX_CHARACTERS) {
            shown = shown.substring(0, MAX_CHARACTERS) + "...";
        }
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < shown.length(); i++) {
            char c = shown.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c > '~') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
