package dev.quorate.dynamodb.expressions;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.BinaryValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.SetValue;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A comparator or a function with its operands. A missing value, or one of another type, makes each of them false, but for those that ask for just that. */
record Comparison(Operator operator, List<Operand> operands) implements Condition {
    @Override
    public boolean holdsFor(Item item) {
        AttributeValue first = operands.get(0).valueIn(item);
        if (first == null) {
            return operator == Operator.NOT_EXISTS || operator == Operator.NE;
        }
        AttributeValue second = operands.size() > 1 ? operands.get(1).valueIn(item) : null;
        return switch (operator) {
            case EXISTS -> true;
            case NOT_EXISTS -> false;
            case EQ -> first.equals(second);
            case NE -> !first.equals(second);
            case LT -> isBelow(first, second, false);
            case LE -> isBelow(first, second, true);
            case GT -> isBelow(second, first, false);
            case GE -> isBelow(second, first, true);
            case BETWEEN ->
                isBelow(second, first, true) && isBelow(first, operands.get(2).valueIn(item), true);
            case IN -> operands.stream().skip(1).anyMatch(candidate -> first.equals(candidate.valueIn(item)));
            case TYPE ->
                second instanceof StringValue type
                        && type.text().equals(first.type().name());
            case BEGINS_WITH -> beginsWith(first, second);
            case CONTAINS -> second != null && contains(first, second);
        };
    }

    /** A comparison ends with the shorter of its two values, and a search reads both. */
    @Override
    public long workBytes() {
        long first = operands.get(0).maxBytes();
        return operator == Operator.CONTAINS
                ? first + operands.get(1).maxBytes()
                : operands.stream()
                        .skip(1)
                        .mapToLong(other -> Math.min(first, other.maxBytes()))
                        .sum();
    }

    static boolean isBelow(@Nullable AttributeValue lower, @Nullable AttributeValue upper, boolean orEqual) {
        return lower instanceof Scalar low
                && upper instanceof Scalar high
                && low.type() == high.type()
                && low.compareTo(high) < (orEqual ? 1 : 0);
    }

    private static boolean beginsWith(AttributeValue whole, @Nullable AttributeValue prefix) {
        if (whole instanceof StringValue string && prefix instanceof StringValue beginning) {
            return string.text().startsWith(beginning.text());
        }
        return whole instanceof BinaryValue binary
                && prefix instanceof BinaryValue beginning
                && binary.bytes().startsWith(beginning.bytes());
    }

    private static boolean contains(AttributeValue whole, AttributeValue part) {
        return switch (whole.type()) {
            case S, B -> part.type() == whole.type() && Substrings.contains((Scalar) whole, (Scalar) part);
            case SS, NS, BS -> ((SetValue) whole).contains(part);
            case L -> ((ListValue) whole).elements().contains(part);
            case N, BOOL, NULL, M -> false;
        };
    }

    void addAttributes(Set<String> names) {
        for (Operand operand : operands) {
            if ((operand instanceof Operand.Size size ? size.measured() : operand) instanceof DocumentPath path) {
                names.add(path.attribute());
            }
        }
    }
}
