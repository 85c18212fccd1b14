package dev.quorate.dynamodb.expressions;

import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.MapValue;
import dev.quorate.dynamodb.items.Item;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The place of a value in an item, such as {@code orders[2].price}. Its first step is the name of an attribute. */
record DocumentPath(List<Step> steps) implements Operand {
    /** @param name of a member of a map; null for the element of a list */
    record Step(@Nullable String name, int index) {
        static Step member(String name) {
            return new Step(name, 0);
        }

        static Step element(int index) {
            return new Step(null, index);
        }

        @Nullable
        AttributeValue in(@Nullable AttributeValue parent) {
            if (name != null) {
                return parent instanceof MapValue map ? map.entries().get(name) : null;
            }
            return parent instanceof ListValue list && index < list.elements().size()
                    ? list.elements().get(index)
                    : null;
        }

        @Override
        public String toString() {
            return name != null ? name : "[" + index + "]";
        }
    }

    static DocumentPath of(String attribute) {
        return new DocumentPath(List.of(Step.member(attribute)));
    }

    String attribute() {
        return requireNonNull(steps.get(0).name());
    }

    @Override
    public @Nullable AttributeValue valueIn(Item item) {
        AttributeValue value = item.get(attribute());
        for (int i = 1; i < steps.size(); i++) {
            value = steps.get(i).in(value);
        }
        return value;
    }

    /** As DynamoDB's messages write it: {@code [orders, [2], price]}. */
    @Override
    public String toString() {
        return steps.toString();
    }
}
