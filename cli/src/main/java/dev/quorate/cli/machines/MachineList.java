package dev.quorate.cli.machines;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a program prints for {@code list}: an array of machines, or an object with {@code machines} and {@code racks}. Machines outside an array count
 * too, because jq prints one after the other, and PowerShell unwraps an array of one.
 */
final class MachineList {
    private final Map<String, Machine> machines = new LinkedHashMap<>();
    private final List<String> racks = new ArrayList<>();

    private MachineList() {}

    /** @throws IllegalArgumentException with the cause, as the end of a sentence about the text */
    static Inventory parse(String text) {
        if (text.isBlank()) {
            // Not "no machines": a script whose first command has failed prints nothing too.
            throw new IllegalArgumentException("is empty; without machines it must be []");
        }
        MachineList list = new MachineList();
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            reader.setStrictness(Strictness.LENIENT);
            while (reader.peek() != JsonToken.END_DOCUMENT) {
                list.add(JsonParser.parseReader(reader));
            }
        } catch (IOException | JsonParseException e) {
            Matcher place = Pattern.compile(" at line \\d+ column \\d+").matcher(String.valueOf(e.getMessage()));
            throw new IllegalArgumentException("is not JSON" + (place.find() ? place.group() : ""), e);
        }
        return new Inventory(
                List.copyOf(list.machines.values()),
                list.racks.stream().distinct().toList(),
                Map.of());
    }

    private void add(JsonElement value) {
        if (value.isJsonObject() && value.getAsJsonObject().has("machines")) {
            JsonObject whole = value.getAsJsonObject();
            elements(whole.get("machines")).forEach(this::addMachine);
            if (whole.has("racks")) {
                elements(whole.get("racks")).forEach(rack -> racks.add(word(rack, "a rack of \"racks\"")));
            }
        } else {
            elements(value).forEach(this::addMachine);
        }
    }

    private static List<JsonElement> elements(JsonElement value) {
        return value.isJsonArray() ? value.getAsJsonArray().asList() : List.of(value);
    }

    private void addMachine(JsonElement value) {
        String which = "machine " + (machines.size() + 1);
        if (!value.isJsonObject()) {
            throw new IllegalArgumentException("has " + quoted(value) + " in place of " + which);
        }
        JsonObject fields = value.getAsJsonObject();
        String name = word(fields.get("name"), "\"name\" of " + which);
        Machine machine = new Machine(
                name,
                isAbsent(fields.get("host")) ? name : word(fields.get("host"), "\"host\" of " + name),
                word(fields.get("rack"), "\"rack\" of " + name),
                since(fields.get("since"), name),
                false);
        if (machines.put(name, machine) != null) {
            throw new IllegalArgumentException("has the machine " + name + " twice");
        }
    }

    /** A machine that has no address yet has an empty one in the output of most tools. */
    private static boolean isAbsent(@Nullable JsonElement value) {
        return value == null
                || value.isJsonNull()
                || value.isJsonPrimitive() && value.getAsString().isBlank();
    }

    /** Names and racks become arguments of the program, so none may look like an option. */
    private static String word(@Nullable JsonElement value, String what) {
        if (value == null || isAbsent(value)) {
            throw new IllegalArgumentException("lacks " + what);
        }
        String word = value.isJsonPrimitive() ? value.getAsString().strip() : "";
        if (!word.matches("[^-\\s\\p{Cntrl}][^\\p{Cntrl}]{0,511}")) {
            throw new IllegalArgumentException(
                    "has " + quoted(value) + " as " + what + ", not one line of text that begins with no '-'");
        }
        return word;
    }

    private static @Nullable Instant since(@Nullable JsonElement value, String name) {
        if (value == null || isAbsent(value)) {
            return null;
        }
        String text = value.isJsonPrimitive() ? value.getAsString().strip() : "";
        try {
            return text.matches("[0-9]{10}")
                    ? Instant.ofEpochSecond(Long.parseLong(text))
                    : OffsetDateTime.parse(text.replace(' ', 'T').replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2"))
                            .toInstant();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "has " + quoted(value) + " as \"since\" of " + name
                            + ", not Unix seconds or a time with its zone, such as 2030-01-31T12:00:00Z",
                    e);
        }
    }

    private static String quoted(JsonElement value) {
        String text = value.toString();
        return text.length() > 60 ? text.substring(0, 60) + "..." : text;
    }
}
