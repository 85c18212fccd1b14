package dev.quorate.cli.rows;

import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.dynamodb.items.ItemExpiry;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes rows of the items of a full export in DynamoDB JSON, in which each attribute is an object that names its type: {@code {"N": "17"}}. As in DynamoDB,
 * names that differ in letter case are different attributes, so an item never expires by another one than the user named.
 */
final class DynamoRows implements JsonLines.Mapping {
    /** DynamoDB's own limit. Each level keeps a copy of the text below it. */
    private static final int DEEPEST = 32;

    /** Has room for every number of DynamoDB, and bounds the digits of its plain form. */
    private static final Pattern SHORT_NUMBER = Pattern.compile("\\d{1,200}(\\.\\d{1,200})?([eE][+-]?\\d{1,3})?");

    private static final Pattern LIKE_TTL = Pattern.compile("(?i)ttl|expir");
    private static final Pattern SECONDS_SINCE_1970 = Pattern.compile("\\d{10}(\\.\\d+)?");

    private final FileOptions options;
    private final Clock clock;
    private final RowSink sink;
    private final KeyJoiner joiner;
    /** The names of key and value that an item has had in the user's spelling. */
    private final Set<String> confirmed = new HashSet<>();

    private @Nullable ByteString previousKey;

    DynamoRows(FileOptions options, Clock clock, RowSink sink) {
        this.options = options;
        this.clock = clock;
        this.sink = sink;
        joiner = new KeyJoiner(options);
    }

    @Override
    public Row row(Row.Origin origin, String json) throws BadRowException {
        JsonValue item = ExportLine.parse(origin, json).item();
        JsonValue.Members attributes = item.object("'Item'");
        if (options.keys.isEmpty()) {
            throw CommandFailure.usage(
                    origin + ": DynamoDB's export does not say which attributes are the key; this item has "
                            + BadRowException.quote(String.join(", ", attributes.names())),
                    "name the partition key with --key-attribute, and repeat the option for a sort key");
        }
        List<ByteString> parts = new ArrayList<>();
        for (String name : options.keys) {
            JsonValue.Members part = required(origin, attributes, name);
            if (!List.of("S", "N", "B").contains(part.names().get(0))
                    || part.values().get(0).kind() == JsonToken.NULL) {
                throw new BadRowException("the key attribute '" + name + "' is no string, number or binary");
            }
            parts.add(parts.size() == options.keys.size() - 1 ? lastPart(origin, name, part) : bytes(part));
        }
        ByteString value = options.value != null
                ? bytes(required(origin, attributes, options.value))
                : (options.keepTypes ? item : plainMap(attributes, 0)).utf8();
        joiner.checkEscapes(origin, parts, sink);
        ByteString key = joiner.join(parts);
        // No two items of a table have the same whole key. Comparing only neighbours keeps the memory constant.
        if (key.equals(previousKey)) {
            Hazard.SAME_KEYS.stop(
                    sink,
                    origin,
                    "several items get the same key, and only the last would be kept",
                    "if the table has a sort key, name it with a second --key-attribute");
        }
        previousKey = key;
        return Row.of(origin, key, value, expiry(origin, attributes));
    }

    /** DynamoDB orders strings and binary sort keys by their bytes, as a query does, but numbers by their value. All items of a table have one type of them. */
    private ByteString lastPart(Row.Origin origin, String name, JsonValue.Members typed) throws BadRowException {
        boolean numeric = typed.names().contains("N");
        if (numeric && joiner.hasUnchosenOrder()) {
            throw CommandFailure.usage(
                    origin + ": the sort key '" + name + "' is a number, and as text 10 would come before 9",
                    "add --sort-key-type number, which stores whole numbers as the SDKs do; or add --sort-key-digits 0, if the order of text is right");
        }
        if (!numeric && joiner.pads()) {
            throw CommandFailure.usage(
                    origin + ": the sort key '" + name + "' is no number, and keeps its order as it is",
                    options.sortKeyType == null ? "leave out --sort-key-digits" : "use --sort-key-type text");
        }
        ByteString written = bytes(typed);
        return joiner.pads() ? ByteString.copyFromUtf8(asDigits(written.toStringUtf8())) : written;
    }

    /** Turns 1E+3 and 1000.0 into 1000. Any other number stays as it is, and is refused later. */
    private static String asDigits(String number) {
        if (!SHORT_NUMBER.matcher(number).matches()) {
            return number;
        }
        BigDecimal value = new BigDecimal(number).stripTrailingZeros();
        return value.scale() <= 0 ? value.toPlainString() : number;
    }

    private @Nullable Instant expiry(Row.Origin origin, JsonValue.Members attributes) throws BadRowException {
        String name = options.expires != null ? options.expires : options.ttl;
        if (name == null) {
            refuseUnchosenTtl(origin, attributes);
            sink.warn(origin, "items do not expire unless you name the table's TTL attribute with --ttl-attribute");
            return null;
        }
        JsonValue attribute = attributes.exactly(name);
        String number = attribute == null ? "" : typed(attribute).text("N");
        Instant expiry =
                JsonNumbers.isNumber(number) ? ItemExpiry.ofSeconds(Double.parseDouble(number), clock.instant()) : null;
        if (expiry != null) {
            return expiry;
        }
        if (attribute == null && !otherSpelling(attributes, name).isEmpty()) {
            Hazard.LETTER_CASE.stop(
                    sink,
                    origin,
                    "the item would get no expiry, because it lacks '" + name + "'" + otherSpelling(attributes, name),
                    "write the name in its exact letter case");
        }
        if (!name.isEmpty()) {
            sink.warn(
                    origin,
                    "items get no expiry if '" + name + "' is "
                            + (attribute == null
                                    ? "missing" + otherSpelling(attributes, name)
                                    : "no number, over five years ago or over 3650 days ahead"));
        }
        return null;
    }

    /** The export does not say whether the table had a TTL, and its sessions would otherwise live for ever. */
    private static void refuseUnchosenTtl(Row.Origin origin, JsonValue.Members attributes) throws BadRowException {
        for (int i = 0; i < attributes.names().size(); i++) {
            String name = attributes.names().get(i);
            if (LIKE_TTL.matcher(name).find()
                    && SECONDS_SINCE_1970
                            .matcher(typed(attributes.values().get(i)).text("N"))
                            .matches()) {
                throw CommandFailure.usage(
                        origin + ": the attribute " + BadRowException.quote(name) + " may be the table's TTL",
                        "if it is, name it with --ttl-attribute, and otherwise add --ttl-attribute ''");
            }
        }
    }

    /** All items have the key and the value, so one that lacks the name shows that it is misspelled, unless another item has had it. */
    private JsonValue.Members required(Row.Origin origin, JsonValue.Members attributes, String name)
            throws BadRowException {
        if (attributes.names().contains(name)) {
            confirmed.add(name);
        }
        JsonValue attribute = confirmed.contains(name) ? attributes.exactly(name) : attributes.get(name);
        if (attribute == null) {
            throw new BadRowException("the item has no attribute '" + name + "', only "
                    + BadRowException.quote(String.join(", ", attributes.names())) + otherSpelling(attributes, name));
        }
        if (!confirmed.contains(name)) {
            String written = attributes.names().get(Names.indexOf(attributes.names(), name));
            Hazard.LETTER_CASE.stop(
                    sink,
                    origin,
                    "the attribute " + BadRowException.quote(written) + " would be taken for '" + name
                            + "', which the item lacks",
                    "write the name in its exact letter case");
        }
        return typed(attribute);
    }

    /** For the end of a message about a missing attribute; empty if no name resembles it. */
    private static String otherSpelling(JsonValue.Members attributes, String name) {
        return attributes.names().stream()
                .filter(written -> !written.equals(name) && Names.matches(written, name))
                .findFirst()
                .map(written -> "; in DynamoDB, " + BadRowException.quote(written) + " is another attribute")
                .orElse("");
    }

    private static JsonValue.Members typed(JsonValue attribute) throws BadRowException {
        JsonValue.Members typed = attribute.object("an attribute");
        if (typed.names().size() != 1) {
            throw new BadRowException("an attribute names " + typed.names().size() + " types instead of one");
        }
        return typed;
    }

    private static ByteString bytes(JsonValue.Members typed) throws BadRowException {
        return typed.names().contains("B")
                ? typed.values().get(0).base64("a binary attribute")
                : plain(typed, 0).utf8();
    }

    private static JsonValue plainMap(JsonValue.Members attributes, int depth) throws BadRowException {
        List<JsonValue> values = new ArrayList<>();
        for (JsonValue attribute : attributes.values()) {
            values.add(plain(typed(attribute), depth));
        }
        return new JsonValue(JsonToken.BEGIN_OBJECT, new JsonValue.Members(attributes.names(), values).json());
    }

    private static JsonValue plain(JsonValue.Members typed, int depth) throws BadRowException {
        if (depth > DEEPEST) {
            throw new BadRowException("attributes are nested more than " + DEEPEST + " levels deep");
        }
        String type = typed.names().get(0);
        JsonValue content = typed.values().get(0);
        return switch (type) {
            case "S", "B", "BOOL", "SS", "BS" -> content;
            case "N" -> number(content);
            case "NULL" -> new JsonValue(JsonToken.NULL, "null");
            case "M" -> plainMap(content.object("a map"), depth + 1);
            case "L", "NS" -> {
                StringJoiner list = new StringJoiner(",", "[", "]");
                for (JsonValue element : content.array("a list")) {
                    list.add((type.equals("L") ? plain(typed(element), depth + 1) : number(element)).json());
                }
                yield new JsonValue(JsonToken.BEGIN_ARRAY, list.toString());
            }
            default -> throw new BadRowException(BadRowException.quote(type) + " is no type of DynamoDB");
        };
    }

    private static JsonValue number(JsonValue digits) throws BadRowException {
        if (!JsonNumbers.isNumber(digits.text())) {
            throw new BadRowException(
                    BadRowException.quote(digits.text()) + " is no number in JSON; --keep-types stores it as it is");
        }
        return new JsonValue(JsonToken.NUMBER, digits.text());
    }
}
