package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeType;
import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.MapValue;
import dev.quorate.dynamodb.items.AttributeValue.StringValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.NumberValue;
import dev.quorate.dynamodb.items.SetValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of an expression that gives a value. */
sealed interface Operand
        permits DocumentPath, Operand.Constant, Operand.Size, Operand.IfNotExists, Operand.ListAppend, Operand.Sum {
    String WRONG_TYPE = "An operand in the update expression has an incorrect data type";

    /** Null if the item has no such value. */
    @Nullable
    AttributeValue valueIn(Item item);

    /** Null if it depends on the item. */
    default @Nullable AttributeType type() {
        return null;
    }

    /** A bound for the size of its value. */
    default int maxBytes() {
        return Item.MAX_BYTES;
    }

    /** At most so many bytes are copied to compute its value. */
    default long workBytes() {
        return 0;
    }

    /** For updates, in which a missing value is an error. */
    default AttributeValue requiredIn(Item item) {
        AttributeValue value = valueIn(item);
        if (value == null) {
            throw validation("The provided expression refers to an attribute that does not exist in the item");
        }
        return value;
    }

    record Constant(AttributeValue value) implements Operand {
        @Override
        public AttributeValue valueIn(Item item) {
            return value;
        }

        @Override
        public AttributeType type() {
            return value.type();
        }

        @Override
        public int maxBytes() {
            return value.size();
        }
    }

    record Size(Operand measured) implements Operand {
        static boolean isDefinedFor(AttributeType type) {
            return type != AttributeType.N && type != AttributeType.BOOL && type != AttributeType.NULL;
        }

        @Override
        public @Nullable AttributeValue valueIn(Item item) {
            AttributeValue value = measured.valueIn(item);
            if (value == null) {
                return null;
            }
            return switch (value.type()) {
                // Here DynamoDB counts the units of UTF-16, and not bytes.
                case S -> NumberValue.of(((StringValue) value).text().length());
                case B -> NumberValue.of(value.size());
                case SS, NS, BS -> NumberValue.of(((SetValue) value).members().size());
                case L -> NumberValue.of(((ListValue) value).elements().size());
                case M -> NumberValue.of(((MapValue) value).entries().size());
                case N, BOOL, NULL -> null;
            };
        }

        @Override
        public AttributeType type() {
            return AttributeType.N;
        }

        @Override
        public int maxBytes() {
            return Integer.BYTES;
        }
    }

    record IfNotExists(DocumentPath path, Operand fallback) implements Operand {
        @Override
        public @Nullable AttributeValue valueIn(Item item) {
            AttributeValue value = path.valueIn(item);
            return value != null ? value : fallback.valueIn(item);
        }

        @Override
        public long workBytes() {
            return fallback.workBytes();
        }
    }

    record ListAppend(Operand head, Operand tail) implements Operand {
        static ListValue join(ListValue head, ListValue tail) {
            // Nested calls could otherwise build a list of many times an item's size, before anything has measured it.
            if (head.size() + tail.size() - AttributeValue.DOCUMENT_BYTES > Item.MAX_BYTES) {
                throw Update.tooLarge();
            }
            List<AttributeValue> elements = new ArrayList<>(head.elements());
            elements.addAll(tail.elements());
            return new ListValue(elements);
        }

        @Override
        public AttributeValue valueIn(Item item) {
            AttributeValue first = head.requiredIn(item);
            if (tail.requiredIn(item) instanceof ListValue second && first instanceof ListValue list) {
                return join(list, second);
            }
            throw validation(WRONG_TYPE);
        }

        @Override
        public AttributeType type() {
            return AttributeType.L;
        }

        @Override
        public long workBytes() {
            return maxBytes() + head.workBytes() + tail.workBytes();
        }
    }

    record Sum(Operand left, Operand right, boolean subtracts) implements Operand {
        @Override
        public AttributeValue valueIn(Item item) {
            AttributeValue first = left.requiredIn(item);
            if (right.requiredIn(item) instanceof NumberValue second && first instanceof NumberValue number) {
                return subtracts ? number.minus(second) : number.plus(second);
            }
            throw validation(WRONG_TYPE);
        }

        @Override
        public long workBytes() {
            return left.workBytes() + right.workBytes();
        }

        @Override
        public AttributeType type() {
            return AttributeType.N;
        }
    }
}
