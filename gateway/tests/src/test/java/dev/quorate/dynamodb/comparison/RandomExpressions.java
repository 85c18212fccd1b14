package dev.quorate.dynamodb.comparison;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The expressions of one request or action, with their placeholders. */
final class RandomExpressions {
    /** @param type that its value probably has */
    private record Place(String text, String type) {}

    private static final List<String> COMPARATORS = List.of("=", "<>", "<", "<=", ">", ">=");

    private static final List<String> BAD_CONDITIONS = List.of(
            "",
            " ",
            "s",
            "s = ",
            "s == n",
            "s = n AND",
            "(s = n",
            "s = n)",
            "((s = n))",
            "name = s",
            "s = :undefined",
            "#undefined = s",
            "s = s",
            "nothing(s)",
            "attribute_exists(s, n)",
            "begins_with(s)",
            "size(s)",
            "attribute_exists(s) = n",
            "if_not_exists(s, n) = b",
            "s IN ()",
            "s BETWEEN n",
            "l[-1] = s",
            "l[x] = s",
            "m. = s",
            "s $ n",
            "contains(s, s)",
            "s + n = b",
            "size(size(s)) = n",
            "ATTRIBUTE_EXISTS(s)");

    private static final List<String> BAD_UPDATES = List.of(
            "",
            "SET",
            "SET s",
            "s = n",
            "SET s = n,",
            "SET s = n SET b = n",
            "REMOVE s, s",
            "REMOVE m, m.s",
            "REMOVE l[0], l.s",
            "SET name = s",
            "SET s = :undefined",
            "REMOVE #undefined",
            "SET s = size(l)",
            "SET s = nothing(l)",
            "SET n = n + n + n",
            "SET l = list_append(l)",
            "ADD n n",
            "DELETE ss",
            "REMOVE pk",
            "SET s = n REMOVE s",
            "SET s = attribute_exists(n)");

    private static final List<String> BAD_PROJECTIONS =
            List.of("", "s,", "s n", "s, s", "m, m.s", "l[0], l.s", "name", "#undefined", "size(s)", "l[", "m..s");

    private final Dice dice;
    private final RandomValues values;
    private final RandomTable table;
    private final ObjectNode request;

    RandomExpressions(Dice dice, RandomValues values, RandomTable table, ObjectNode request) {
        this.dice = dice;
        this.values = values;
        this.table = table;
        this.request = request;
    }

    /** @param attributes those that it may read */
    void addCondition(String parameter, List<String> attributes) {
        request.put(
                parameter, dice.errs("a malformed condition") ? dice.among(BAD_CONDITIONS) : condition(attributes, 0));
        if (dice.errs("an unused value")) {
            constant(values.valid("S", 0));
        } else if (dice.errs("an unused name")) {
            request.withObjectProperty("ExpressionAttributeNames").put("#unused", "s");
        }
    }

    void addProjection(List<String> attributes) {
        request.put(
                "ProjectionExpression",
                dice.errs("a malformed projection")
                        ? dice.among(BAD_PROJECTIONS)
                        : dice.some(attributes, 4).stream()
                                .flatMap(this::placesIn)
                                .map(Place::text)
                                .collect(joining(dice.of(",", ", "))));
    }

    void addUpdate() {
        Map<String, List<String>> clauses = new LinkedHashMap<>();
        for (String attribute : dice.some(RandomValues.ATTRIBUTES, dice.of(1, 1, 3))) {
            placesIn(attribute).forEach(place -> addAction(place, clauses));
        }
        if (dice.oneIn(3)) {
            String key = dice.among(table.indexAttributes());
            boolean removes = dice.oneIn(4);
            clauses.computeIfAbsent(removes ? "REMOVE" : "SET", first -> new ArrayList<>())
                    .add(key + (removes ? "" : " = " + constant(table.keyValueOrMistake(key))));
        }
        request.put(
                "UpdateExpression",
                clauses.entrySet().stream()
                        .map(clause -> keyword(clause.getKey()) + " " + String.join(", ", clause.getValue()))
                        .collect(joining(" ")));
        if (dice.errs("a malformed update")) {
            request.remove(List.of("ExpressionAttributeNames", "ExpressionAttributeValues"));
            request.put("UpdateExpression", dice.among(BAD_UPDATES));
        }
    }

    void addKeyCondition(List<RandomCalls.KeyClause> clauses) {
        String text = clauses.stream().map(this::keyClause).collect(joining(" " + keyword("AND") + " "));
        request.put(
                "KeyConditionExpression",
                dice.errs("a key condition with another operator")
                        ? dice.of("NOT " + text, text + " OR attribute_exists(s)", text + " AND")
                        : text);
    }

    private String keyClause(RandomCalls.KeyClause clause) {
        String name = name(clause.attribute());
        String first = constant(clause.values().get(0));
        String text = switch (clause.operator()) {
            case "BETWEEN" ->
                name + " BETWEEN " + first + " AND " + constant(clause.values().get(1));
            case "BEGINS_WITH" -> "begins_with(" + name + ", " + first + ")";
            default -> {
                String comparator = COMPARATORS.get(
                        List.of("EQ", "NE", "LT", "LE", "GT", "GE").indexOf(clause.operator()));
                yield dice.oneIn(8) ? first + " " + comparator + " " + name : name + " " + comparator + " " + first;
            }
        };
        return dice.oneIn(8) ? "(" + text + ")" : text;
    }

    private String condition(List<String> attributes, int depth) {
        if (depth > 2 || dice.below(5) < 3) {
            return comparison(attributes);
        }
        String first = part(attributes, depth + 1);
        return dice.oneIn(4) && !first.regionMatches(true, 0, "NOT ", 0, 4)
                ? keyword("NOT") + " " + first
                : first + " " + keyword(dice.of("AND", "OR", "OR")) + " " + part(attributes, depth + 1);
    }

    private String part(List<String> attributes, int depth) {
        String text = condition(attributes, depth);
        return dice.oneIn(3) ? "(" + text + ")" : text;
    }

    private String comparison(List<String> attributes) {
        String attribute = dice.among(attributes);
        Place place = place(attribute);
        String path = place.text();
        String scalar = RandomValues.SCALARS.contains(place.type()) ? place.type() : dice.among(RandomValues.SCALARS);
        List<String> others =
                attributes.stream().filter(other -> !other.equals(attribute)).toList();
        return switch (dice.below(12)) {
            case 0 -> "attribute_exists(" + path + ")";
            case 1 -> "attribute_not_exists(" + path + ")";
            case 2 ->
                "attribute_type(" + path + ", "
                        + constant(
                                dice.errs("an unknown type")
                                        ? values.valid(dice.of("S", "N"), 0)
                                        : RandomValues.typed("S", place.type()))
                        + ")";
            case 3 ->
                "begins_with(" + path + ", "
                        + operand(
                                dice.errs("a prefix of another type")
                                        ? dice.of("N", "BOOL", "L")
                                        : scalar.equals("B") ? "B" : "S",
                                others)
                        + ")";
            case 4 ->
                "contains(" + path + ", "
                        + operand(
                                RandomValues.SETS.contains(place.type())
                                        ? place.type().substring(0, 1)
                                        : dice.oneIn(4) ? dice.among(RandomValues.TYPES) : scalar,
                                others)
                        + ")";
            case 5 ->
                "size(" + path + ") " + dice.among(COMPARATORS) + " "
                        + constant(RandomValues.typed("N", Integer.toString(dice.below(5))));
            case 6 -> path + " " + keyword("BETWEEN") + " " + bounds(scalar);
            case 7 ->
                path + " " + keyword("IN")
                        + Stream.generate(() -> operand(place.type(), others))
                                .limit(1 + dice.below(4))
                                .collect(joining(", ", " (", ")"));
            case 8, 9 -> path + dice.of(" = ", " <> ", "=", "<>") + operand(place.type(), others);
            case 10 -> constant(values.value(scalar)) + " " + dice.among(COMPARATORS) + " " + path;
            default ->
                path + " " + dice.of("<", "<=", ">", ">=") + " "
                        + operand(dice.errs("an order of another type") ? dice.of("BOOL", "SS", "M") : scalar, others);
        };
    }

    private String bounds(String type) {
        List<ObjectNode> bounds = values.ascending(type);
        int lower = dice.errs("bounds in the wrong order") ? 1 : 0;
        JsonNode upper = dice.errs("bounds of two types")
                ? values.valid(type.equals("S") ? "N" : "S", 0)
                : bounds.get(1 - lower);
        return constant(bounds.get(lower)) + " AND " + constant(upper);
    }

    private String operand(String type, List<String> attributes) {
        return !attributes.isEmpty() && dice.mistake().isEmpty() && dice.oneIn(8)
                ? place(dice.among(attributes)).text()
                : constant(values.value(type));
    }

    private void addAction(Place place, Map<String, List<String>> clauses) {
        String type = place.type();
        String path = place.text();
        boolean isSet = RandomValues.SETS.contains(type);
        String kind = dice.oneIn(6)
                ? "REMOVE"
                : isSet && !dice.oneIn(4)
                        ? dice.of("ADD", "DELETE")
                        : type.equals("N") && dice.oneIn(3) ? "ADD" : "SET";
        clauses.computeIfAbsent(kind, first -> new ArrayList<>())
                .add(
                        switch (kind) {
                            case "REMOVE" -> path;
                            case "SET" -> path + " = " + assigned(place);
                            default ->
                                path + " "
                                        + constant(values.change(
                                                dice.errs("an ADD or DELETE of another type")
                                                        ? dice.of("S", "L", "M", "BOOL")
                                                        : type));
                        });
    }

    private String assigned(Place place) {
        String type = place.type();
        if (type.equals("N") && dice.oneIn(2)) {
            return source(place)
                    + dice.of(" + ", " - ", "+")
                    + constant(values.value(dice.errs("a sum of another type") ? "S" : type));
        }
        if (type.equals("L") && dice.oneIn(2)) {
            String added = constant(values.value(dice.errs("an append of another type") ? "S" : type));
            return dice.oneIn(2)
                    ? "list_append(" + source(place) + ", " + added + ")"
                    : "list_append(" + added + ", " + source(place) + ")";
        }
        return dice.oneIn(4)
                ? source(dice.oneIn(2) ? place : place(dice.among(RandomValues.ATTRIBUTES)))
                : constant(values.value(type));
    }

    private String source(Place place) {
        return dice.oneIn(3)
                ? place.text()
                : "if_not_exists(" + place.text() + ", " + constant(values.value(place.type())) + ")";
    }

    /** The attribute, or several places in it that do not overlap. */
    private Stream<Place> placesIn(String attribute) {
        if (attribute.equals("l") && dice.oneIn(2)) {
            return dice.some(List.of(0, 1, 2, 3, 9), 3).stream()
                    .map(index -> deeper(
                            name(attribute) + "[" + index + "]", dice.oneIn(2) ? "N" : dice.among(RandomValues.TYPES)));
        }
        if (attribute.equals("m") && !dice.oneIn(3)) {
            return dice.some(RandomValues.MEMBERS, 3).stream()
                    .map(member -> deeper(name(attribute) + "." + name(member), values.typeOf(member)));
        }
        return Stream.of(place(attribute));
    }

    private Place place(String attribute) {
        return table.types.containsKey(attribute)
                ? new Place(name(attribute), table.types.get(attribute))
                : deeper(name(attribute), values.typeOf(attribute));
    }

    private Place deeper(String path, String type) {
        if (type.equals("L") && dice.oneIn(3)) {
            return deeper(path + "[" + dice.below(4) + "]", dice.oneIn(2) ? "N" : dice.among(RandomValues.TYPES));
        }
        if (type.equals("M") && dice.oneIn(2)) {
            String member = dice.among(RandomValues.MEMBERS);
            return deeper(path + "." + name(member), values.typeOf(member));
        }
        return new Place(path, type);
    }

    private String name(String attribute) {
        if (attribute.length() <= 2 && !dice.oneIn(4)) {
            return attribute;
        }
        String placeholder = "#" + table.attributes().indexOf(attribute);
        request.withObjectProperty("ExpressionAttributeNames").put(placeholder, attribute);
        return placeholder;
    }

    private String constant(JsonNode value) {
        ObjectNode constants = request.withObjectProperty("ExpressionAttributeValues");
        String placeholder = ":v" + constants.size();
        constants.set(placeholder, value);
        return placeholder;
    }

    private String keyword(String word) {
        return dice.oneIn(5) ? word.toLowerCase(Locale.ROOT) : word;
    }
}
