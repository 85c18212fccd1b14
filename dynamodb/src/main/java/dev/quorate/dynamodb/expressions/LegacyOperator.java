package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue;
import java.util.ArrayList;
import java.util.List;

/** The values of {@code ComparisonOperator} in the legacy parameters, and the condition that each stands for. */
enum LegacyOperator {
    EQ(Operator.EQ),
    NE(Operator.NE),
    IN(Operator.IN),
    LE(Operator.LE),
    LT(Operator.LT),
    GE(Operator.GE),
    GT(Operator.GT),
    BETWEEN(Operator.BETWEEN),
    NOT_NULL(Operator.EXISTS),
    NULL(Operator.NOT_EXISTS),
    CONTAINS(Operator.CONTAINS),
    NOT_CONTAINS(Operator.CONTAINS),
    BEGINS_WITH(Operator.BEGINS_WITH);

    private final Operator operator;

    LegacyOperator(Operator operator) {
        this.operator = operator;
    }

    boolean takes(int values) {
        return switch (this) {
            case NULL, NOT_NULL -> values == 0;
            case BETWEEN -> values == 2;
            case IN -> values > 0;
            default -> values == 1;
        };
    }

    private boolean takes(AttributeType type) {
        return switch (this) {
            case EQ, NE, NULL, NOT_NULL -> true;
            case IN, LE, LT, GE, GT, BETWEEN -> type.isScalar();
            case CONTAINS, NOT_CONTAINS -> type.isScalar() || type == AttributeType.BOOL || type == AttributeType.NULL;
            case BEGINS_WITH -> type == AttributeType.S || type == AttributeType.B;
        };
    }

    boolean selectsKeys() {
        return switch (this) {
            case EQ, LE, LT, GE, GT, BETWEEN, BEGINS_WITH -> true;
            case NE, IN, NOT_NULL, NULL, CONTAINS, NOT_CONTAINS -> false;
        };
    }

    /** @param attribute is a name, and never a path */
    Condition on(String attribute, List<AttributeValue> values) {
        check(values);
        DocumentPath path = DocumentPath.of(attribute);
        List<Operand> operands = new ArrayList<>(List.of(path));
        values.forEach(value -> operands.add(new Operand.Constant(value)));
        Condition comparison = new Comparison(operator, operands);
        // Unlike NOT contains() in an expression, NOT_CONTAINS is false for a missing attribute.
        return this == NOT_CONTAINS
                ? new Condition.And(
                        List.of(new Comparison(Operator.EXISTS, List.of(path)), new Condition.Not(comparison)))
                : comparison;
    }

    private void check(List<AttributeValue> values) {
        if (!takes(values.size())) {
            throw invalidParameter("Invalid number of argument(s) for the " + this + " ComparisonOperator");
        }
        for (AttributeValue value : values) {
            if (!takes(value.type())) {
                throw invalidParameter(
                        "ComparisonOperator " + this + " is not valid for " + value.type() + " AttributeValue type");
            }
            if (value.type() != values.get(0).type()) {
                throw invalidParameter("AttributeValues inside AttributeValueList must be of same type");
            }
        }
        if (this == BETWEEN && !Comparison.isBelow(values.get(0), values.get(1), true)) {
            throw validation(
                    "The BETWEEN condition was provided a range where the lower bound is greater than the upper bound");
        }
    }
}
