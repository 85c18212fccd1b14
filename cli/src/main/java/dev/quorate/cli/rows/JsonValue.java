package dev.quorate.cli.rows;

import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One JSON value, which is taken apart one level at a time. A whole tree could need fifty times the memory of its text, and would hide repeated names.
 *
 * @param text the content of a string; of other kinds, their JSON without spaces and with each number as it was written
 */
record JsonValue(JsonToken kind, String text) {
    /** No item of DynamoDB, at 400 KB, has more. */
    private static final int MOST_MEMBERS = 250_000;

    private static final Pattern COLUMN = Pattern.compile(" at line (\\d+) column (\\d+)");

    /** The members of an object or the elements of an array, which has no names. */
    record Members(List<String> names, List<JsonValue> values) {
        /** Null also for JSON's null. */
        @Nullable
        JsonValue get(String name) throws BadRowException {
            int index = Names.indexOf(names, name);
            return index == Names.ABSENT || values.get(index).kind == JsonToken.NULL ? null : values.get(index);
        }

        /** As {@link #get}, but names that differ in letter case or spaces are different names. */
        @Nullable
        JsonValue exactly(String name) throws BadRowException {
            return names.contains(name) ? get(name) : null;
        }

        /** Empty if it is absent. */
        String text(String name) throws BadRowException {
            JsonValue value = get(name);
            return value == null ? "" : value.text;
        }

        /** As an object. */
        String json() {
            StringJoiner json = new StringJoiner(",", "{", "}");
            for (int i = 0; i < names.size(); i++) {
                json.add(string(names.get(i)).json() + ":" + values.get(i).json());
            }
            return json.toString();
        }
    }

    static JsonValue string(String text) {
        return new JsonValue(JsonToken.STRING, text);
    }

    static Members parseObject(String json) throws BadRowException {
        return parse(json, JsonToken.BEGIN_OBJECT, "the row");
    }

    /** @param what names the value in the error */
    Members object(String what) throws BadRowException {
        return parse(json(), JsonToken.BEGIN_OBJECT, what);
    }

    List<JsonValue> array(String what) throws BadRowException {
        return parse(json(), JsonToken.BEGIN_ARRAY, what).values();
    }

    String json() {
        return kind == JsonToken.STRING ? new JsonPrimitive(text).toString() : text;
    }

    ByteString utf8() throws BadRowException {
        if (!TextInput.isUnicode(text)) {
            throw new BadRowException(
                    "a string has an escape for half a surrogate pair, which UTF-8 cannot hold; write such bytes in base64");
        }
        return ByteString.copyFromUtf8(text);
    }

    ByteString base64(String what) throws BadRowException {
        if (kind != JsonToken.STRING) {
            throw new BadRowException(what + " is not a string");
        }
        try {
            return ByteString.copyFrom(Base64.getDecoder()
                    .decode(text.replace("\n", "")
                            .replace("\r", "")
                            .replace('-', '+')
                            .replace('_', '/')));
        } catch (IllegalArgumentException bad) {
            throw new BadRowException(what + " is not base64: " + bad.getMessage());
        }
    }

    private static Members parse(String json, JsonToken expected, String what) throws BadRowException {
        boolean object = expected == JsonToken.BEGIN_OBJECT;
        Members members = new Members(new ArrayList<>(), new ArrayList<>());
        JsonNumbers numbers = new JsonNumbers(json);
        try (JsonReader in = new JsonReader(new StringReader(JsonNumbers.masked(json)))) {
            in.setStrictness(Strictness.STRICT);
            if (in.peek() != expected) {
                throw new BadRowException(what + " is not a JSON " + (object ? "object" : "array"));
            }
            bracket(in);
            while (in.hasNext()) {
                if (members.values().size() == MOST_MEMBERS) {
                    throw new BadRowException(what + " has more than " + MOST_MEMBERS + " members");
                }
                if (object) {
                    members.names().add(in.nextName());
                }
                members.values().add(next(in, numbers));
            }
            bracket(in);
            if (in.peek() != JsonToken.END_DOCUMENT) {
                throw new BadRowException("text follows the end of " + what);
            }
            return members;
        } catch (IOException malformed) {
            throw new BadRowException(cause(malformed, json));
        }
    }

    private static void bracket(JsonReader in) throws IOException {
        switch (in.peek()) {
            case BEGIN_OBJECT -> in.beginObject();
            case BEGIN_ARRAY -> in.beginArray();
            case END_OBJECT -> in.endObject();
            default -> in.endArray();
        }
    }

    private static JsonValue next(JsonReader in, JsonNumbers numbers) throws IOException {
        JsonToken kind = in.peek();
        if (kind == JsonToken.STRING || kind == JsonToken.NUMBER) {
            return new JsonValue(kind, kind == JsonToken.STRING ? in.nextString() : number(in, numbers));
        }
        StringWriter text = new StringWriter();
        copy(in, numbers, new JsonWriter(text));
        return new JsonValue(kind, text.toString());
    }

    private static String number(JsonReader in, JsonNumbers numbers) throws IOException {
        in.skipValue();
        return numbers.next();
    }

    /** The reader limits the depth to 255. */
    private static void copy(JsonReader in, JsonNumbers numbers, JsonWriter out) throws IOException {
        switch (in.peek()) {
            case BEGIN_OBJECT -> {
                in.beginObject();
                out.beginObject();
                while (in.hasNext()) {
                    out.name(in.nextName());
                    copy(in, numbers, out);
                }
                in.endObject();
                out.endObject();
            }
            case BEGIN_ARRAY -> {
                in.beginArray();
                out.beginArray();
                while (in.hasNext()) {
                    copy(in, numbers, out);
                }
                in.endArray();
                out.endArray();
            }
            case STRING -> out.value(in.nextString());
            case NUMBER -> out.jsonValue(number(in, numbers));
            case BOOLEAN -> out.value(in.nextBoolean());
            default -> {
                in.nextNull();
                out.nullValue();
            }
        }
    }

    /** Without Gson's advice to programmers. */
    private static String cause(IOException malformed, String json) {
        String message = String.valueOf(malformed.getMessage());
        Matcher column = COLUMN.matcher(message);
        if (malformed instanceof EOFException || !column.find()) {
            return "invalid JSON: the line ends before the object does";
        }
        int line = Integer.parseInt(column.group(1));
        String text = json.split("\n", -1)[line - 1];
        int at = Math.min(text.length(), Integer.parseInt(column.group(2)));
        String why = message.contains("setStrictness")
                ? "JSON has double quotes, and no comments, trailing commas or NaN"
                : message.substring(0, column.start());
        return "invalid JSON near " + (line == 1 ? "" : "line " + line + ", ") + "column " + at + ", "
                + BadRowException.quote(text.substring(Math.max(0, at - 12), Math.min(text.length(), at + 12))) + ": "
                + why;
    }
}
