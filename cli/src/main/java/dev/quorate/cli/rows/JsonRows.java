package dev.quorate.cli.rows;

import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes rows of the objects that {@code export} and {@code scan -o json} write, and of other objects with a key and a value. */
final class JsonRows implements JsonLines.Mapping {
    private final FileOptions options;
    private final Clock clock;
    private final RowSink sink;
    private final KeyJoiner joiner;
    private final String ttlName;
    private final String expiresName;
    /** In an application's own objects, names such as "bucket" mean something else. */
    private final boolean ownFormat;

    private final List<String> known = new ArrayList<>();

    JsonRows(FileOptions options, Clock clock, RowSink sink) {
        this.options = options;
        this.clock = clock;
        this.sink = sink;
        joiner = new KeyJoiner(options);
        ttlName = options.ttlName();
        expiresName = options.expiresName();
        ownFormat = options.keys.isEmpty() && options.value == null && !options.rowAsJson;
        known.addAll(options.keyNames());
        known.addAll(List.of(options.valueName(), ttlName, expiresName));
        if (ownFormat) {
            known.addAll(List.of(
                    "bucket",
                    "bucketType",
                    "keyBase64",
                    "valueBase64",
                    "siblings",
                    "partial",
                    "partitionKey",
                    "partitionKeyBase64",
                    "sortKey",
                    "sortKeyBase64",
                    "time",
                    "context",
                    "found",
                    "report"));
        }
    }

    @Override
    public Row row(Row.Origin origin, String json) throws BadRowException {
        JsonValue.Members fields = JsonValue.parseObject(json);
        ByteString key = key(origin, fields);
        Instant expiry = expiry(fields);
        if (expiry != null) {
            checkSpelling(origin, fields, ttlName);
            checkSpelling(origin, fields, expiresName);
        }
        if (options.rowAsJson) {
            options.requireChosenExpiry(origin, expiry);
            warnIfMissing(origin, fields, options.ttl);
            warnIfMissing(origin, fields, options.expires);
            return Row.of(origin, key, JsonValue.string(fields.json()).utf8(), expiry);
        }
        Row row = ownFormat
                ? new Row(
                        origin,
                        fields.text("bucket"),
                        type(fields),
                        key,
                        values(fields, expiry),
                        fields.get("siblings") != null)
                : Row.of(origin, key, value(fields), expiry);
        for (String name : fields.names()) {
            if (!isRead(name, fields)) {
                options.noteUnused(origin, "the field " + BadRowException.quote(name), sink);
            }
        }
        return row;
    }

    /** Of several spellings of a known name, only the exact one is read. */
    private boolean isRead(String name, JsonValue.Members fields) {
        return known.contains(name)
                || known.stream()
                        .anyMatch(wanted ->
                                Names.matches(name, wanted) && !fields.names().contains(wanted));
    }

    /** The rows of one file may use two such names for different things, and a wrong expiry deletes the key. */
    private void checkSpelling(Row.Origin origin, JsonValue.Members fields, String expiryName) throws BadRowException {
        int index = Names.indexOf(fields.names(), expiryName);
        if (index != Names.ABSENT && !fields.names().get(index).equals(expiryName)) {
            Hazard.LETTER_CASE.stop(
                    sink,
                    origin,
                    "the field " + BadRowException.quote(fields.names().get(index)) + " would be taken for '"
                            + expiryName + "', and set the expiry",
                    "if it means something else, rename it");
        }
    }

    private void warnIfMissing(Row.Origin origin, JsonValue.Members fields, @Nullable String expiryName)
            throws BadRowException {
        if (expiryName != null && !expiryName.isEmpty() && Names.indexOf(fields.names(), expiryName) == Names.ABSENT) {
            sink.warn(origin, "rows without the field '" + expiryName + "' get no expiry from it");
        }
    }

    private ByteString key(Row.Origin origin, JsonValue.Members fields) throws BadRowException {
        List<ByteString> parts = new ArrayList<>();
        for (String name : options.keyNames()) {
            JsonValue part = fields.get(name);
            if (part != null && part.kind() != JsonToken.STRING && part.kind() != JsonToken.NUMBER) {
                throw new BadRowException(
                        "the key is neither a string nor a number: " + BadRowException.quote(part.text()));
            }
            parts.add(bytes(fields, name, "--key-column"));
        }
        joiner.checkEscapes(origin, parts, sink);
        joiner.requireChosenOrder(origin, parts);
        return joiner.join(parts);
    }

    private List<Sibling> values(JsonValue.Members fields, @Nullable Instant expiry) throws BadRowException {
        if (fields.text("partial").equals("true")) {
            throw new BadRowException(
                    "it has only some of the key's siblings; merge them with 'kvctl key resolve' and export again, or remove \"partial\"");
        }
        JsonValue siblings = fields.get("siblings");
        if (siblings == null) {
            return List.of(Row.sibling(value(fields), expiry));
        }
        if (fields.get("value") != null || fields.get("valueBase64") != null) {
            throw new BadRowException("it has both 'value' and 'siblings'; remove one");
        }
        List<Sibling> values = new ArrayList<>();
        for (JsonValue element : siblings.array("'siblings'")) {
            JsonValue.Members sibling = element.object("a sibling");
            if (!sibling.text("deleted").equals("true")) {
                Instant own = expiry(sibling);
                values.add(Row.sibling(value(sibling), own == null ? expiry : own));
            }
        }
        if (values.isEmpty()) {
            throw new BadRowException("'siblings' has no value");
        }
        return values;
    }

    private ByteString value(JsonValue.Members fields) throws BadRowException {
        return bytes(fields, options.valueName(), "--value-column, or use --row-as-json");
    }

    private ByteString bytes(JsonValue.Members fields, String name, String option) throws BadRowException {
        JsonValue text = fields.get(name);
        JsonValue encoded = ownFormat ? fields.get(name + "Base64") : null;
        if (encoded != null) {
            ByteString bytes = encoded.base64(name + "Base64");
            if (text != null && !text.utf8().equals(bytes)) {
                throw new BadRowException(
                        "'" + name + "' and '" + name + "Base64' differ; remove the one that is out of date");
            }
            return bytes;
        }
        if (text == null) {
            throw new BadRowException(
                    Names.indexOf(fields.names(), name) != Names.ABSENT
                            ? "'" + name + "' is null"
                            : "it has no field '" + name + "', only "
                                    + BadRowException.quote(String.join(", ", fields.names())) + "; choose one with "
                                    + option);
        }
        return text.utf8();
    }

    private @Nullable Instant expiry(JsonValue.Members fields) throws BadRowException {
        return Expiries.of(fields.text(ttlName), fields.text(expiresName), clock.instant());
    }

    private static @Nullable TypeName type(JsonValue.Members fields) throws BadRowException {
        String type = fields.text("bucketType");
        try {
            return type.isEmpty() ? null : TypeName.valueOf(type);
        } catch (IllegalArgumentException unknown) {
            throw new BadRowException(BadRowException.quote(type) + " is no type of bucket");
        }
    }
}
