package dev.quorate.cli.rows;

import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Lifetimes;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.io.IOException;
import java.io.Reader;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reads the file of {@code kvctl txn}. An unknown or repeated field and a null are errors, so that no condition gets lost. */
public final class TransactionFile {
    private static final int MAX_CHARACTERS = 16_000_000;
    private static final List<String> CONDITIONS = List.of("ifAbsent", "ifPresent", "ifVersion", "ifValue");
    private static final List<String> COMMON_FIELDS = Stream.concat(
                    Stream.of("op", "bucket", "key", "keyBase64"),
                    Stream.concat(CONDITIONS.stream(), Stream.of("ifValueBase64")))
            .toList();
    private static final Map<String, List<String>> FIELDS_BY_OP = Map.of(
            "put", List.of("value", "valueBase64", "ttl", "expires", "keepTtl"),
            "increment", List.of("by", "atLeast", "atMost", "ttl", "expires"),
            "delete", List.of(),
            "check", List.of());

    private TransactionFile() {}

    /** @param name of the file, for errors */
    public static List<Action> read(String name, ByteString content, String defaultBucket) {
        String where = name;
        try {
            JsonValue.Members document = new JsonValue(JsonToken.BEGIN_OBJECT, text(name, content)).object("the file");
            checkNames(document, List.of("actions"));
            List<Action> actions = new ArrayList<>();
            for (JsonValue element : required(document, "actions").array("'actions'")) {
                where = name + ", action " + actions.size();
                actions.add(action(element.object("it"), defaultBucket));
            }
            return actions;
        } catch (BadRowException bad) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    where + ": " + bad.getMessage() + "; nothing was written",
                    "'kvctl txn --help' shows the form of the file",
                    bad);
        }
    }

    /** Empty unless the text is a decimal number from {@code min} to the largest long. */
    public static OptionalLong wholeNumber(String text, long min) {
        if (!text.matches("[+-]?[0-9]{1,19}")) {
            return OptionalLong.empty();
        }
        BigInteger number = new BigInteger(text);
        return number.bitLength() < Long.SIZE && number.longValue() >= min
                ? OptionalLong.of(number.longValue())
                : OptionalLong.empty();
    }

    private static String text(String name, ByteString content) throws BadRowException {
        StringBuilder text = new StringBuilder();
        try (Reader reader = TextInput.open(name, content.newInput(), null).reader()) {
            for (int next = reader.read(); next >= 0; next = reader.read()) {
                if (text.append((char) next).length() > MAX_CHARACTERS) {
                    throw new BadRowException(
                            "it has more than " + MAX_CHARACTERS + " characters, and a transaction has at most 4 MiB");
                }
            }
        } catch (IOException unreadable) {
            throw TextInput.unreadable(new Row.Origin(name, 0), unreadable);
        }
        if (!TextInput.isUnicode(text.toString())) {
            throw new BadRowException("it has bytes that are not UTF-8; save it as UTF-8");
        }
        if (text.toString().isBlank()) {
            throw new BadRowException("it is empty");
        }
        return text.toString();
    }

    private static Action action(JsonValue.Members fields, String defaultBucket) throws BadRowException {
        String op = required(fields, "op").text();
        List<String> ownFields = FIELDS_BY_OP.get(op);
        if (ownFields == null) {
            throw new BadRowException("'op' is put, delete, increment or check, not " + BadRowException.quote(op));
        }
        checkNames(
                fields,
                Stream.concat(COMMON_FIELDS.stream(), ownFields.stream()).toList());
        Action.Builder action = Action.newBuilder()
                .setBucket(
                        fields.names().contains("bucket")
                                ? scalar(fields, "bucket").text()
                                : defaultBucket)
                .setKey(bytes(fields, "key"));
        switch (op) {
            case "put" -> action.setPut(bytes(fields, "value"));
            case "increment" -> action.setIncrement(number(fields, "by", Long.MIN_VALUE));
            case "delete" -> action.setDelete(true);
            default -> {}
        }
        setCondition(fields, action);
        setBounds(fields, action);
        setExpiry(fields, action);
        return action.build();
    }

    private static void checkNames(JsonValue.Members fields, List<String> known) throws BadRowException {
        for (int index = 0; index < fields.names().size(); index++) {
            String name = fields.names().get(index);
            if (!known.contains(name)) {
                throw new BadRowException(
                        "the field " + BadRowException.quote(name) + " is not among " + String.join(", ", known));
            }
            if (fields.names().indexOf(name) != index) {
                throw new BadRowException("the field '" + name + "' occurs twice");
            }
            if (fields.values().get(index).kind() == JsonToken.NULL) {
                throw new BadRowException("'" + name + "' is null; give it a value, or leave it out");
            }
        }
    }

    private static void setCondition(JsonValue.Members fields, Action.Builder action) throws BadRowException {
        List<String> given = CONDITIONS.stream()
                .filter(name -> fields.names().contains(name) || fields.names().contains(name + "Base64"))
                .toList();
        if (given.size() > 1) {
            throw new BadRowException("it has " + String.join(" and ", given) + ", and may have one condition");
        }
        for (String name : given) {
            if (name.equals("ifVersion")) {
                action.setIfVersion(number(fields, name, 0));
            } else if (name.equals("ifValue")) {
                action.setIfValue(bytes(fields, name));
            } else if (!required(fields, name).json().equals("true")) {
                throw new BadRowException("'" + name + "' must be true, or be left out");
            } else if (name.equals("ifAbsent")) {
                action.setIfVersion(0);
            } else {
                action.setIfPresent(true);
            }
        }
    }

    private static void setBounds(JsonValue.Members fields, Action.Builder action) throws BadRowException {
        if (fields.names().contains("atLeast")) {
            action.setAtLeast(number(fields, "atLeast", Long.MIN_VALUE));
        }
        if (fields.names().contains("atMost")) {
            action.setAtMost(number(fields, "atMost", Long.MIN_VALUE));
        }
    }

    /** A TTL stays a duration, so that a repeated command has the same actions. */
    private static void setExpiry(JsonValue.Members fields, Action.Builder action) throws BadRowException {
        if (fields.names().containsAll(List.of("ttl", "expires"))) {
            throw new BadRowException("it has both 'ttl' and 'expires'; remove one");
        }
        JsonValue keepTtl = fields.exactly("keepTtl");
        if (keepTtl != null && keepTtl.kind() != JsonToken.BOOLEAN) {
            throw new BadRowException(
                    "'keepTtl' is true or false without quotes, not " + BadRowException.quote(keepTtl.json()));
        }
        action.setKeepTtl(keepTtl != null && keepTtl.json().equals("true"));
        Instant end = Expiries.of(fields.text("ttl"), fields.text("expires"), Instant.EPOCH);
        if (end != null && fields.names().contains("ttl")) {
            action.setExpireAfter(Lifetimes.ofValue(Duration.between(Instant.EPOCH, end)));
        } else if (end != null) {
            action.setExpireTime(
                    Timestamp.newBuilder().setSeconds(end.getEpochSecond()).setNanos(end.getNano()));
        }
    }

    private static ByteString bytes(JsonValue.Members fields, String name) throws BadRowException {
        JsonValue encoded = fields.exactly(name + "Base64");
        if (encoded == null) {
            return (name.equals("key") ? scalar(fields, name) : required(fields, name)).utf8();
        }
        ByteString bytes = encoded.base64(name + "Base64");
        JsonValue text = fields.exactly(name);
        if (text != null && !text.utf8().equals(bytes)) {
            throw new BadRowException(
                    "'" + name + "' and '" + name + "Base64' differ; remove the one that is out of date");
        }
        return bytes;
    }

    private static long number(JsonValue.Members fields, String name, long min) throws BadRowException {
        String text = scalar(fields, name).text();
        return wholeNumber(text, min)
                .orElseThrow(() -> new BadRowException("'" + name + "' is a whole number from " + min + " to "
                        + Long.MAX_VALUE + ", not " + BadRowException.quote(text)));
    }

    private static JsonValue scalar(JsonValue.Members fields, String name) throws BadRowException {
        JsonValue value = required(fields, name);
        if (value.kind() != JsonToken.STRING && value.kind() != JsonToken.NUMBER) {
            throw new BadRowException(
                    "'" + name + "' is neither a string nor a number: " + BadRowException.quote(value.text()));
        }
        return value;
    }

    private static JsonValue required(JsonValue.Members fields, String name) throws BadRowException {
        JsonValue value = fields.exactly(name);
        if (value == null) {
            throw new BadRowException("it has no field '" + name + "'");
        }
        return value;
    }
}
