package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.ValueReader;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Turns the parameters that are older than expressions into the same trees. They name top-level attributes, whatever characters those have. */
final class LegacyParameters {
    static final String EXPECTED = "Expected";
    static final String QUERY_FILTER = "QueryFilter";
    static final String SCAN_FILTER = "ScanFilter";
    static final String JOINER = "ConditionalOperator";
    static final String KEY_CONDITIONS = "KeyConditions";
    static final String UPDATES = "AttributeUpdates";
    static final String PROJECTION = "AttributesToGet";

    /** Of the conditions and their values together. It bounds a filter's work for each item, at twice what an expression can ask for. */
    private static final int MAX_TERMS = 4096;

    private static final String OPERATOR = "ComparisonOperator";
    private static final String VALUE = "Value";
    private static final String VALUES = "AttributeValueList";

    private enum Joiner {
        AND,
        OR
    }

    private enum UpdateAction {
        ADD,
        DELETE,
        PUT
    }

    private final Parameters request;
    private final ValueReader reader;
    private int terms;
    private int paths;

    LegacyParameters(Parameters request, ValueReader reader) {
        this.request = request;
        this.reader = reader;
    }

    /** Reads {@code Expected}, {@code QueryFilter} or {@code ScanFilter}, with the {@code ConditionalOperator}. Null if there is no condition. */
    @Nullable
    Condition condition(String parameter) {
        List<Condition> conditions = entries(
                parameter,
                parameter.equals(EXPECTED) ? this::expected : (attribute, entry) -> filter(attribute, entry, false));
        if (request.has(JOINER) && conditions.size() < 2) {
            throw validation(
                    conditions.isEmpty()
                            ? "ConditionalOperator cannot be used without Filter or Expected"
                            : "ConditionalOperator can only be used when Filter or Expected has two or more elements");
        }
        if (conditions.isEmpty()) {
            return null;
        }
        return request.choice(JOINER, Joiner.AND) == Joiner.AND
                ? new Condition.And(conditions)
                : new Condition.Or(conditions);
    }

    @Nullable
    KeyCondition keyCondition() {
        List<Condition> conditions = entries(KEY_CONDITIONS, (attribute, entry) -> filter(attribute, entry, true));
        return conditions.isEmpty() ? null : new KeyCondition(new Condition.And(conditions));
    }

    Update update() {
        return new Update(entries(UPDATES, this::action), "Type mismatch for attribute to update");
    }

    @Nullable
    Projection projection() {
        if (!request.has(PROJECTION)) {
            return null;
        }
        Set<String> names = new LinkedHashSet<>();
        for (Parameter element : request.required(PROJECTION).list(1, Integer.MAX_VALUE)) {
            String name = ValueReader.checkName(element.string());
            if (!names.add(name)) {
                throw invalidParameter("Duplicate value in attribute name: " + name);
            }
        }
        paths += names.size();
        return Projection.of(names.stream().map(DocumentPath::of).toList());
    }

    /** Of all parameters that it has read. Each has one step. */
    int paths() {
        return paths;
    }

    private <T> List<T> entries(String parameter, BiFunction<String, Parameters, T> convert) {
        List<T> converted = new ArrayList<>();
        if (request.has(parameter)) {
            request.required(parameter)
                    .map()
                    .forEach((attribute, entry) ->
                            converted.add(entry.structure(members -> convert.apply(attribute, members))));
        }
        paths += converted.size();
        return converted;
    }

    private Condition filter(String attribute, Parameters entry, boolean ofKeys) {
        LegacyOperator operator = operator(entry);
        if (ofKeys && !operator.selectsKeys()) {
            throw validation("Attempted conditional constraint is not an indexable operation");
        }
        return operator.on(attribute, values(entry));
    }

    private Condition expected(String attribute, Parameters entry) {
        String ofAttribute = " for Attribute: " + ValueReader.checkName(attribute);
        if (entry.has("Exists") && entry.has(OPERATOR)) {
            throw invalidParameter("Exists and ComparisonOperator cannot be used together" + ofAttribute);
        }
        if (entry.has(VALUE) && entry.has(VALUES)) {
            throw invalidParameter("Value and AttributeValueList cannot be used together" + ofAttribute);
        }
        List<AttributeValue> values = new ArrayList<>(values(entry));
        entry.optional(VALUE).ifPresent(value -> values.add(reader.value(value)));
        if (entry.has(OPERATOR)) {
            LegacyOperator operator = operator(entry);
            if (values.isEmpty() && !entry.has(VALUES) && !operator.takes(0)) {
                throw invalidParameter(
                        "Value or AttributeValueList must be used with ComparisonOperator: " + operator + ofAttribute);
            }
            return operator.on(attribute, values);
        }
        if (entry.has(VALUES)) {
            throw invalidParameter("AttributeValueList can only be used with a ComparisonOperator" + ofAttribute);
        }
        boolean exists = entry.flag("Exists", true);
        if (exists == values.isEmpty()) {
            throw invalidParameter((exists ? "Value must be provided" : "Value cannot be used") + " when Exists is "
                    + (entry.has("Exists") ? String.valueOf(exists) : "null") + ofAttribute);
        }
        return (exists ? LegacyOperator.EQ : LegacyOperator.NULL).on(attribute, values);
    }

    private static LegacyOperator operator(Parameters entry) {
        try {
            return LegacyOperator.valueOf(entry.required(OPERATOR).string());
        } catch (IllegalArgumentException unknown) {
            throw invalidParameter("Invalid comparison operator");
        }
    }

    private List<AttributeValue> values(Parameters entry) {
        List<Parameter> values = entry.optional(VALUES).map(Parameter::list).orElse(List.of());
        terms += 1 + values.size();
        if (terms > MAX_TERMS) {
            throw invalidParameter("The conditions and their values may number " + MAX_TERMS
                    + " together, and there are more; divide the request");
        }
        return values.stream().map(reader::value).toList();
    }

    private Update.Action action(String attribute, Parameters entry) {
        DocumentPath path = DocumentPath.of(ValueReader.checkName(attribute));
        UpdateAction action = entry.choice("Action", UpdateAction.PUT);
        if (!entry.has(VALUE)) {
            if (action != UpdateAction.DELETE) {
                throw invalidParameter("Only DELETE action is allowed when no attribute value is specified");
            }
            return new Update.Action(Update.Kind.REMOVE, path, null);
        }
        AttributeValue value = reader.value(entry.required(VALUE));
        AttributeType type = value.type();
        if (action == UpdateAction.DELETE && !type.isSet()) {
            throw invalidParameter("DELETE action with value is not supported for the type " + type);
        }
        if (action == UpdateAction.ADD && !type.isSet() && type != AttributeType.N && type != AttributeType.L) {
            throw invalidParameter("ADD action is not supported for the type " + type);
        }
        Update.Kind kind = switch (action) {
            case ADD -> Update.Kind.ADD;
            case DELETE -> Update.Kind.DELETE;
            case PUT -> Update.Kind.SET;
        };
        return new Update.Action(kind, path, new Operand.Constant(value));
    }
}
