package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.DynamoException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The key condition of a query: one comparison with constants for each attribute that it names. Immutable. */
public final class KeyCondition {
    /** Has the attribute on the left of its operator. */
    private record Clause(Operator operator, List<AttributeValue> values) {}

    private final Map<String, Clause> clauses = new LinkedHashMap<>();

    /** @throws DynamoException if no key schema could serve the condition */
    KeyCondition(Condition condition) {
        add(condition);
    }

    private void add(Condition condition) {
        if (condition instanceof Condition.And and) {
            and.all().forEach(this::add);
        } else if (condition instanceof Comparison comparison) {
            addComparison(comparison);
        } else {
            throw invalidOperator(condition instanceof Condition.Or ? "OR" : "NOT");
        }
    }

    private void addComparison(Comparison comparison) {
        Operator operator = comparison.operator();
        Operator mirrored = switch (operator) {
            case EQ -> Operator.EQ;
            case LT -> Operator.GT;
            case LE -> Operator.GE;
            case GT -> Operator.LT;
            case GE -> Operator.LE;
            case BETWEEN, BEGINS_WITH -> null;
            case NE, IN, EXISTS, NOT_EXISTS, TYPE, CONTAINS -> throw invalidOperator(operator.text());
        };
        DocumentPath path = onlyPath(comparison.operands());
        if (comparison.operands().get(0) != path) {
            if (mirrored == null) {
                throw invalidCondition(operator.text() + " operator must have the key attribute as its first operand");
            }
            operator = mirrored;
        }
        List<AttributeValue> values = new ArrayList<>(2);
        for (Operand operand : comparison.operands()) {
            if (operand instanceof Operand.Constant constant) {
                values.add(constant.value());
            }
        }
        if (clauses.put(path.attribute(), new Clause(operator, values)) != null) {
            throw validation("KeyConditionExpressions must only contain one condition per key");
        }
    }

    private static DocumentPath onlyPath(List<Operand> operands) {
        DocumentPath found = null;
        for (Operand operand : operands) {
            if (operand instanceof DocumentPath path) {
                if (found != null) {
                    throw invalidCondition("Multiple attribute names used in one condition");
                }
                found = path;
            } else if (!(operand instanceof Operand.Constant)) {
                throw validation("KeyConditionExpressions cannot contain nested operations");
            }
        }
        if (found == null) {
            throw invalidCondition("No key attribute specified");
        }
        if (found.steps().size() > 1) {
            throw validation("KeyConditionExpressions cannot have conditions on nested attributes");
        }
        return found;
    }

    private static DynamoException invalidOperator(String operator) {
        return validation("Invalid operator used in KeyConditionExpression: " + operator);
    }

    private static DynamoException invalidCondition(String detail) {
        return validation("Invalid condition in KeyConditionExpression: " + detail);
    }

    /**
     * @param keys of the table or the index that is queried
     * @throws DynamoException if the condition does not select one range of these keys
     */
    public KeyRange rangeIn(KeySchema keys) {
        List<KeyAttribute> attributes = keys.attributes();
        if (clauses.size() > attributes.size()) {
            throw validation("The number of query conditions (" + clauses.size()
                    + ") exceeds the number of key attributes defined in the schema (" + attributes.size() + ")");
        }
        checkPartition(keys);
        checkSort(keys);
        List<Scalar> equal = new ArrayList<>(clauses.size());
        for (KeyAttribute attribute : attributes.subList(0, clauses.size())) {
            Clause clause = requireNonNull(clauses.get(attribute.name()));
            List<Scalar> values = new ArrayList<>(2);
            for (AttributeValue value : clause.values()) {
                if (value.type() != attribute.type()) {
                    throw invalidParameter("Condition parameter type does not match schema type");
                }
                values.add((Scalar) value);
                List<Scalar> key = new ArrayList<>(equal);
                key.add((Scalar) value);
                keys.checkValues(key);
            }
            if (clause.operator() != Operator.EQ) {
                return range(equal, clause.operator(), values);
            }
            equal.add(values.get(0));
        }
        return new KeyRange(equal, null, null, null);
    }

    private void checkPartition(KeySchema keys) {
        String unfixed = withoutEquality(keys.partition());
        if (unfixed.isEmpty()) {
            return;
        }
        if (keys.partition().size() > 1 || keys.sort().size() > 1) {
            throw validation(
                    "HASH key attributes " + unfixed + " must have equality conditions specified in the query");
        }
        throw clauses.containsKey(unfixed) ? validation("Query key condition not supported") : missed(unfixed);
    }

    /** Afterwards the clauses name the first attributes of the key, and all but the last are equalities. */
    private void checkSort(KeySchema keys) {
        List<KeyAttribute> sort = keys.sort();
        int named = 0;
        int last = 0;
        for (int i = 0; i < sort.size(); i++) {
            if (clauses.containsKey(sort.get(i).name())) {
                named++;
                last = i;
            }
        }
        if (keys.partition().size() + named < clauses.size()) {
            throw missed(sort.stream()
                    .map(KeyAttribute::name)
                    .filter(name -> !clauses.containsKey(name))
                    .findFirst()
                    .orElseThrow());
        }
        String unfixed = withoutEquality(sort.subList(0, last));
        if (!unfixed.isEmpty()) {
            throw validation("RANGE key attributes " + unfixed
                    + " must have equality conditions specified in the query because a condition is present on key attribute "
                    + sort.get(last).name());
        }
    }

    private String withoutEquality(List<KeyAttribute> attributes) {
        StringJoiner names = new StringJoiner(", ");
        for (KeyAttribute attribute : attributes) {
            Clause clause = clauses.get(attribute.name());
            if (clause == null || clause.operator() != Operator.EQ) {
                names.add(attribute.name());
            }
        }
        return names.toString();
    }

    private static DynamoException missed(String attribute) {
        return validation("Query condition missed key schema element: " + attribute);
    }

    private static KeyRange range(List<Scalar> equal, Operator operator, List<Scalar> values) {
        Scalar value = values.get(0);
        return switch (operator) {
            case LT, LE -> new KeyRange(equal, null, new KeyRange.Bound(value, operator == Operator.LE), null);
            case GT, GE -> new KeyRange(equal, new KeyRange.Bound(value, operator == Operator.GE), null, null);
            case BETWEEN ->
                new KeyRange(equal, new KeyRange.Bound(value, true), new KeyRange.Bound(values.get(1), true), null);
            case BEGINS_WITH -> new KeyRange(equal, null, null, value);
            default -> throw new IllegalStateException(operator + " gives no range");
        };
    }
}
