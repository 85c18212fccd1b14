package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The comparators and the functions that give a truth value, with the checks of their operands in an expression. */
enum Operator {
    EQ("="),
    NE("<>"),
    LT("<"),
    LE("<="),
    GT(">"),
    GE(">="),
    BETWEEN("BETWEEN"),
    IN("IN"),
    EXISTS("attribute_exists"),
    NOT_EXISTS("attribute_not_exists"),
    TYPE("attribute_type"),
    BEGINS_WITH("begins_with"),
    CONTAINS("contains");

    private static final int MAX_CANDIDATES = 100;

    private static final Map<String, Operator> BY_TEXT =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(Operator::text, operator -> operator));

    private final String text;

    Operator(String text) {
        this.text = text;
    }

    static @Nullable Operator written(String text) {
        return BY_TEXT.get(text);
    }

    String text() {
        return text;
    }

    /** @param operands as many as the operator takes */
    Comparison checked(List<Operand> operands) {
        switch (this) {
            case LT, LE, GT, GE -> checkTypes(text, operands, AttributeType::isScalar);
            case BETWEEN -> {
                checkTypes(text, operands, AttributeType::isScalar);
                checkBounds(operands.get(1), operands.get(2));
            }
            case IN -> {
                if (operands.size() - 1 > MAX_CANDIDATES) {
                    throw validation("The IN operator is provided with too many operands; number of operands: "
                            + (operands.size() - 1));
                }
            }
            case EXISTS, NOT_EXISTS -> pathOf(text, operands.get(0));
            case TYPE -> checkTypeName(operands.get(1));
            case BEGINS_WITH -> checkTypes(text, operands, type -> type == AttributeType.S || type == AttributeType.B);
            case EQ, NE, CONTAINS -> {}
        }
        if (this != IN
                && operands.size() == 2
                && operands.get(0) instanceof DocumentPath path
                && path.equals(operands.get(1))) {
            throw validation(
                    "The first operand must be distinct from the remaining operands for this operator or function; operator: "
                            + text + ", first operand: " + path);
        }
        return new Comparison(this, operands);
    }

    /** Checks the operands whose type does not depend on the item. */
    static void checkTypes(String operator, List<Operand> operands, Predicate<AttributeType> allowed) {
        for (Operand operand : operands) {
            AttributeType type = operand.type();
            if (type != null && !allowed.test(type)) {
                throw validation("Incorrect operand type for operator or function; operator or function: " + operator
                        + ", operand type: " + type);
            }
        }
    }

    static DocumentPath pathOf(String function, Operand operand) {
        if (operand instanceof DocumentPath path) {
            return path;
        }
        throw validation("Operator or function requires a document path; operator or function: " + function);
    }

    private void checkTypeName(Operand operand) {
        checkTypes(text, List.of(operand), type -> type == AttributeType.S);
        if (operand instanceof Operand.Constant constant
                && constant.value() instanceof StringValue name
                && AttributeType.named(name.text()) == null) {
            throw validation("Invalid attribute type name found; type: " + name.text()
                    + ", valid types: {B,NULL,SS,BOOL,L,BS,N,NS,S,M}");
        }
    }

    private static void checkBounds(Operand lower, Operand upper) {
        if (lower instanceof Operand.Constant low
                && upper instanceof Operand.Constant high
                && !Comparison.isBelow(low.value(), high.value(), true)) {
            String demand = low.type() == high.type()
                    ? "upper bound to be greater than or equal to lower bound"
                    : "same data type for lower and upper bounds";
            throw validation("The BETWEEN operator requires " + demand + "; lower bound operand: " + quoted(low)
                    + ", upper bound operand: " + quoted(high));
        }
    }

    private static String quoted(Operand.Constant bound) {
        return "AttributeValue: {" + bound.type() + ":" + ((Scalar) bound.value()).text() + "}";
    }
}
