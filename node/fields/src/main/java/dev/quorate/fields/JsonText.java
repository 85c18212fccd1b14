package dev.quorate.fields;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.IndexField;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Decides whether a value is JSON, and gives its tokens. Jackson checks only the grammar. The encoding, surrogates and all limits are settled here, because
 * Jackson's releases differ in them.
 */
final class JsonText {
    /** Jackson keeps an object for each open bracket, so deeper values are parsed in layers of this depth. No path reaches below the first layer. */
    private static final int MAX_LAYER_DEPTH = 2 * IndexField.MAX_PATH_BYTES;

    private static final char BYTE_ORDER_MARK = 0xfeff;
    private static final String ESCAPED_REPLACEMENT = "\\ufffd";
    private static final int ESCAPE_LENGTH = ESCAPED_REPLACEMENT.length();

    private static final JsonFactory FACTORY = strictFactory();

    private JsonText() {}

    private static JsonFactory strictFactory() {
        JsonFactoryBuilder builder = JsonFactory.builder()
                // Without a table of names, no value can fill one or make its hashes collide.
                .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .disable(TokenStreamFactory.Feature.INTERN_PROPERTY_NAMES)
                .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .recyclerPool(JsonRecyclerPools.threadLocalPool())
                .streamReadConstraints(StreamReadConstraints.builder()
                        // The last level holds the empty arrays that stand for the next layer.
                        .maxNestingDepth(MAX_LAYER_DEPTH + 1)
                        .maxDocumentLength(-1)
                        .maxTokenCount(-1)
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        // Numbers are only taken as text, so their length costs linear time.
                        .maxNumberLength(Integer.MAX_VALUE)
                        .build());
        for (JsonReadFeature leniency : JsonReadFeature.values()) {
            builder.disable(leniency);
        }
        return builder.build();
    }

    /**
     * Returns whether the value is JSON. If not, what the reader has seen means nothing.
     *
     * @param reader gets a parser at the value's first token, and leaves it at the last. For a very deep value, it is interrupted and called again
     */
    static boolean parse(Bytes value, Consumer<JsonParser> reader) {
        char[] text = new char[value.length()];
        ByteBuffer bytes = ByteBuffer.wrap(value.backingArray(), value.offset(), value.length());
        CharBuffer decoded = CharBuffer.wrap(text);
        if (UTF_8.newDecoder().decode(bytes, decoded, true).isError()) {
            return false;
        }
        int end = decoded.position();
        if (end == 0 || !replaceLoneSurrogates(text, end)) {
            return false;
        }
        if (text[0] == BYTE_ORDER_MARK) {
            text[0] = ' ';
        }
        try {
            try {
                return parseOne(text, 0, end, reader);
            } catch (StreamConstraintsException tooDeep) {
                return parseInLayers(text, end, reader);
            }
        } catch (JacksonException notJson) {
            return false;
        }
    }

    private static boolean parseOne(char[] text, int start, int end, Consumer<JsonParser> reader) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text, start, end - start)) {
            if (parser.nextToken() == null) {
                return false;
            }
            reader.accept(parser);
            return parser.nextToken() == null;
        }
    }

    /** Checks each array or object that begins a deeper layer as soon as it ends, and puts an empty array in its place. The reader gets what remains. */
    private static boolean parseInLayers(char[] text, int end, Consumer<JsonParser> reader) {
        Deque<Integer> layerStarts = new ArrayDeque<>();
        int kept = 0;
        int depth = 0;
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < end; i++) {
            char next = text[i];
            text[kept++] = next;
            if (inString) {
                inString = escaped || next != '"';
                escaped = !escaped && next == '\\';
            } else if (next == '"') {
                inString = true;
            } else if (next == '[' || next == '{') {
                if (isBetweenLayers(depth++)) {
                    layerStarts.push(kept - 1);
                }
            } else if ((next == ']' || next == '}') && isBetweenLayers(--depth)) {
                int start = layerStarts.pop();
                if (!parseOne(text, start, kept, JsonParser::skipChildren)) {
                    return false;
                }
                kept = start;
                text[kept++] = '[';
                text[kept++] = ']';
            }
        }
        return parseOne(text, 0, kept, reader);
    }

    private static boolean isBetweenLayers(int depth) {
        return depth > 0 && depth % MAX_LAYER_DEPTH == 0;
    }

    /** JavaScript writes a lone surrogate for a string that was cut within an emoji, and sends it in a query as U+FFFD. False if an escape is malformed. */
    private static boolean replaceLoneSurrogates(char[] text, int end) {
        int at = 0;
        while (at < end - 1) {
            if (text[at] != '\\') {
                at++;
            } else if (text[at + 1] != 'u') {
                at += 2;
            } else {
                int unit = escapedUnit(text, at, end);
                if (unit < 0) {
                    return false;
                }
                if (Character.isHighSurrogate((char) unit)
                        && Character.isLowSurrogate((char) escapedUnit(text, at + ESCAPE_LENGTH, end))) {
                    at += ESCAPE_LENGTH;
                } else if (Character.isSurrogate((char) unit)) {
                    ESCAPED_REPLACEMENT.getChars(0, ESCAPE_LENGTH, text, at);
                }
                at += ESCAPE_LENGTH;
            }
        }
        return true;
    }

    /** The code unit that is escaped in hexadecimal at this place, or -1. */
    private static int escapedUnit(char[] text, int at, int end) {
        if (at + ESCAPE_LENGTH > end || text[at] != '\\' || text[at + 1] != 'u') {
            return -1;
        }
        int unit = 0;
        for (int i = at + 2; i < at + ESCAPE_LENGTH; i++) {
            if (!HexFormat.isHexDigit(text[i])) {
                return -1;
            }
            unit = unit * 16 + HexFormat.fromHexDigit(text[i]);
        }
        return unit;
    }
}
