package dev.quorate.dynamodb.comparison;

import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The legacy parameters of one request. */
record RandomLegacy(Dice dice, RandomValues values, RandomTable table, ObjectNode request) {
    private static final List<String> OPERATORS = List.of(
            "EQ",
            "NE",
            "LE",
            "LT",
            "GE",
            "GT",
            "NOT_NULL",
            "NULL",
            "CONTAINS",
            "NOT_CONTAINS",
            "BEGINS_WITH",
            "IN",
            "BETWEEN");

    /** @param parameter {@code Expected}, {@code QueryFilter} or {@code ScanFilter} */
    void addConditions(String parameter, List<String> attributes) {
        ObjectNode conditions = request.putObject(parameter);
        for (String attribute : dice.some(attributes, dice.of(1, 3))) {
            ObjectNode condition = conditions.putObject(attribute);
            String type = table.types.getOrDefault(attribute, values.typeOf(attribute));
            if (parameter.equals("Expected") && dice.oneIn(3)) {
                addExpectation(condition, type);
            } else {
                addComparison(condition, type);
            }
        }
        if (conditions.size() > 1 ? dice.oneIn(2) : dice.errs("an operator for one condition")) {
            request.put("ConditionalOperator", dice.of("AND", "OR"));
        }
        if (dice.errs("both kinds of parameters")) {
            request.put(
                    parameter.equals("Expected") ? "ConditionExpression" : "FilterExpression", "attribute_exists(s)");
        }
    }

    private void addExpectation(ObjectNode condition, String type) {
        boolean exists = dice.oneIn(2);
        if (!exists || dice.oneIn(2)) {
            condition.put("Exists", exists);
        }
        if (exists != dice.errs("Exists that contradicts Value")) {
            condition.set("Value", values.value(type));
        }
    }

    private void addComparison(ObjectNode condition, String type) {
        String operator = dice.among(OPERATORS);
        String element = RandomValues.SETS.contains(type) ? type.substring(0, 1) : type;
        String scalar = RandomValues.SCALARS.contains(element) ? element : dice.among(RandomValues.SCALARS);
        List<? extends JsonNode> operands = switch (operator) {
            case "NULL", "NOT_NULL" -> List.of();
            case "EQ", "NE" -> List.of(values.value(type));
            case "BETWEEN" -> values.ascending(scalar);
            case "IN" ->
                Stream.generate(() -> values.value(scalar))
                        .limit(1 + dice.below(3))
                        .toList();
            case "BEGINS_WITH" ->
                List.of(values.value(
                        dice.errs("a legacy prefix of another type") ? "N" : scalar.equals("B") ? "B" : "S"));
            default ->
                List.of(values.value(
                        dice.errs("a legacy operand of another type") ? dice.of("SS", "BOOL", "L") : scalar));
        };
        condition.put("ComparisonOperator", operator);
        operands.forEach(operand -> condition.withArray("AttributeValueList").add(operand));
        if (dice.errs("a surplus operand")) {
            condition.withArray("AttributeValueList").add(values.valid(scalar, 0));
        }
    }

    void addKeyConditions(List<RandomCalls.KeyClause> clauses) {
        for (RandomCalls.KeyClause clause : clauses) {
            request.withObjectProperty("KeyConditions")
                    .putObject(clause.attribute())
                    .put("ComparisonOperator", clause.operator())
                    .putArray("AttributeValueList")
                    .addAll(clause.values());
        }
    }

    void addProjection(List<String> attributes) {
        ArrayNode names = request.putArray("AttributesToGet");
        dice.some(attributes, 4).forEach(names::add);
        if (dice.errs("a repeated attribute")) {
            names.add(names.get(0));
        }
    }

    void addUpdates() {
        for (String attribute : dice.errs("a legacy update of the key")
                ? List.of("pk")
                : dice.some(RandomValues.ATTRIBUTES, dice.of(1, 3))) {
            ObjectNode update = request.withObjectProperty("AttributeUpdates").putObject(attribute);
            String type = values.typeOf(attribute);
            boolean isSet = RandomValues.SETS.contains(type);
            boolean adds = isSet || type.equals("N") || type.equals("L") || dice.errs("a legacy ADD of another type");
            String action = dice.oneIn(4) ? "DELETE" : adds && dice.oneIn(2) ? "ADD" : "PUT";
            if (!action.equals("PUT") || dice.oneIn(2)) {
                update.put("Action", action);
            }
            if (action.equals("DELETE")
                    ? isSet || dice.errs("a legacy DELETE of another type")
                    : !dice.errs("an update without a value")) {
                update.set("Value", values.change(type));
            }
        }
    }
}
