package dev.quorate.dynamodb.comparison;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Attribute values of all types. They come from few candidates, so that comparisons are often true. */
final class RandomValues {
    static final List<String> TYPES = List.of("S", "N", "B", "BOOL", "NULL", "SS", "NS", "BS", "L", "M");
    static final List<String> SCALARS = TYPES.subList(0, 3);
    static final List<String> SETS = TYPES.subList(5, 8);

    /** Attributes that are no keys. Each of the first mostly has the type at its position. */
    static final List<String> ATTRIBUTES =
            List.of("s", "n", "b", "f", "z", "ss", "ns", "bs", "l", "m", "name", "a.b", "é x");

    static final List<String> MEMBERS = List.of("s", "n", "l", "m", "name");

    /** Each list is in DynamoDB's order. That of the last two strings is the other way round in UTF-16. */
    private static final Map<String, List<String>> ASCENDING = Map.of(
            "S", List.of("%/", "A", "a", "a\u0000", "a/b", "ab", "b\"\\\n", "é", "\uffff", "\ud83d\ude00"),
            "N",
                    List.of(
                            "-1E+20",
                            "-10",
                            "-1.5",
                            "0",
                            "1e-20",
                            "0.1",
                            "1",
                            "2.0",
                            "003",
                            "10",
                            "12345678901234567890.123456789012345678"),
            "B", List.of("AA==", "AAA=", "AAE=", "Lw==", "YQ==", "YWI=", "gA==", "/w==", "//8="));

    private static final List<String> INVALID = List.of(
            "{}",
            "{'S':'a','N':'1'}",
            "{'NULL':false}",
            "{'SS':[]}",
            "{'NS':[]}",
            "{'BS':[]}",
            "{'SS':['a','a']}",
            "{'NS':['1','1.0']}",
            "{'BS':['YQ==','YQ==']}",
            "{'N':'one'}",
            "{'N':''}",
            "{'N':'1E126'}",
            "{'N':'1E-131'}",
            "{'N':'123456789012345678901234567890123456789'}",
            "{'B':'abc'}",
            "{'S':1}",
            "{'M':{'':{'S':'a'}}}",
            "{'L':[{'NS':['x']}]}");

    private final Dice dice;

    RandomValues(Dice dice) {
        this.dice = dice;
    }

    static ObjectNode object() {
        return Answer.JSON.createObjectNode();
    }

    static ObjectNode typed(String type, String text) {
        return object().put(type, text);
    }

    /** The type that an attribute or a member of this name mostly has. */
    String typeOf(String name) {
        int position = ATTRIBUTES.indexOf(name);
        return position >= 0 && position < TYPES.size() && !dice.oneIn(12) ? TYPES.get(position) : dice.among(TYPES);
    }

    /** @param candidates how many different ones there are at most */
    ObjectNode key(String type, int candidates) {
        List<String> all = ASCENDING.get(type);
        return typed(type, all.get(dice.below(Math.min(candidates, all.size())) * (candidates < 4 ? 3 : 1)));
    }

    /** Two scalars, of which the first is the lower. */
    List<ObjectNode> ascending(String type) {
        List<String> all = ASCENDING.get(type);
        int lower = dice.below(all.size() - 1);
        return List.of(
                typed(type, all.get(lower)), typed(type, all.get(lower + 1 + dice.below(all.size() - 1 - lower))));
    }

    /** Rarely invalid. */
    JsonNode value(String type) {
        return dice.errs("an invalid value")
                ? Answer.JSON.readTree(dice.among(INVALID).replace('\'', '"'))
                : valid(type, 0);
    }

    /** For ADD and DELETE, in which the emulator compares the members of a set of numbers by their spelling. */
    JsonNode change(String type) {
        if (!type.equals("NS")) {
            return value(type);
        }
        ObjectNode value = object();
        dice.some(ASCENDING.get("N"), 4)
                .forEach(number -> value.withArray(type)
                        .add(new BigDecimal(number).stripTrailingZeros().toPlainString()));
        return value;
    }

    JsonNode valid(String type, int depth) {
        ObjectNode value = object();
        switch (type) {
            case "S" ->
                value.put(
                        type,
                        dice.oneIn(10) ? "long ".repeat(dice.of(0, 0, 210, 900)) : dice.among(ASCENDING.get(type)));
            case "B" -> value.put(type, dice.oneIn(15) ? "" : dice.among(ASCENDING.get(type)));
            case "N" ->
                value.put(
                        type,
                        dice.oneIn(40)
                                ? dice.of("9.9E125", "-1E-130", "-0", ".5", "5.", "+7")
                                : dice.among(ASCENDING.get(type)));
            case "BOOL" -> value.put(type, dice.oneIn(2));
            case "NULL" -> value.put(type, true);
            case "L" -> {
                ArrayNode elements = value.putArray(type);
                IntStream.range(0, depth > 1 ? 0 : dice.below(5))
                        .forEach(i -> elements.add(valid(dice.oneIn(2) ? "N" : dice.among(TYPES), depth + 1)));
            }
            case "M" -> {
                ObjectNode members = value.putObject(type);
                MEMBERS.stream()
                        .filter(name -> depth < 2 && !dice.oneIn(3))
                        .forEach(name -> members.set(name, valid(typeOf(name), depth + 1)));
            }
            default -> dice.some(ASCENDING.get(type.substring(0, 1)), 4).forEach(value.putArray(type)::add);
        }
        return value;
    }
}
