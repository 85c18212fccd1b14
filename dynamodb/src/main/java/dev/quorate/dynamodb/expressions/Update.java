package dev.quorate.dynamodb.expressions;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.AttributeValue.ListValue;
import dev.quorate.dynamodb.items.AttributeValue.MapValue;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.items.NumberValue;
import dev.quorate.dynamodb.items.SetValue;
import dev.quorate.dynamodb.requests.DynamoException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a call makes to an item. All actions see the item as it was, so {@code SET a = b, b = a} swaps two values, and the index of a list means the
 * same element in each action. Immutable.
 */
public final class Update {
    /** That of an {@code UpdateItem} without actions, which creates an item of only its key. */
    static final Update NOTHING = new Update(List.of(), Operand.WRONG_TYPE);

    enum Kind {
        SET,
        REMOVE,
        ADD,
        DELETE
    }

    /** @param operand is null for REMOVE */
    record Action(Kind kind, DocumentPath path, @Nullable Operand operand) {}

    private final PathTree<Action> actions = new PathTree<>();
    private final boolean onlyRemoves;
    private final long workBytes;
    private final String wrongType;

    /** @param wrongType the message for an ADD or a DELETE that does not fit the stored value */
    Update(List<Action> actions, String wrongType) {
        boolean removes = !actions.isEmpty();
        long work = 0;
        for (Action action : actions) {
            Operand operand = action.operand();
            work += operand == null ? 0 : operand.workBytes();
            this.actions.add(action.path(), action);
            removes &= action.kind() == Kind.REMOVE || action.kind() == Kind.DELETE;
        }
        this.onlyRemoves = removes;
        this.workBytes = work;
        this.wrongType = wrongType;
    }

    static DynamoException tooLarge() {
        return validation("Item size to update has exceeded the maximum allowed size");
    }

    /** Of its operands. The actions themselves do not overlap, so together they read the item once. */
    long workBytes() {
        return workBytes;
    }

    /** Refuses an action on a key attribute of the table. Call it once, before the item is read. */
    public void checkKeeps(KeySchema keys) {
        for (KeyAttribute key : keys.attributes()) {
            if (actions.members().containsKey(key.name())) {
                throw invalidParameter("Cannot update attribute " + key.name() + ". This attribute is part of the key");
            }
        }
    }

    /**
     * Returns the new item. As in DynamoDB, an update that only removes something creates no item, and then the result is null.
     *
     * @param old null if the item does not exist
     * @throws DynamoException if the update does not fit the item, or makes it too large or too deep
     */
    public @Nullable Item apply(Item key, @Nullable Item old) {
        Item before = old == null ? key : old;
        Item after = new Item(new Pass(before).edit(actions, before.attributes()));
        if (after.size() > Item.MAX_BYTES) {
            throw tooLarge();
        }
        return old == null && onlyRemoves ? null : after;
    }

    /** What {@code UPDATED_OLD} returns of the old item, and {@code UPDATED_NEW} of the new one. If it is empty, the answer has no {@code Attributes}. */
    public Item updatedIn(Item item) {
        return actions.select(item);
    }

    /** Copies the maps and lists on the actions' paths, and shares all other values with the old item. */
    private final class Pass {
        private final Item before;

        /** No two actions overlap, so the new item has all of these bytes. Counting them ends an update early that would copy a large value many times. */
        private int writtenBytes;

        Pass(Item before) {
            this.before = before;
        }

        Map<String, AttributeValue> edit(PathTree<Action> node, Map<String, AttributeValue> entries) {
            Map<String, AttributeValue> edited = new LinkedHashMap<>(entries);
            node.members().forEach((name, child) -> edited.compute(name, (same, value) -> edit(child, value)));
            return edited;
        }

        /** An index beyond the end appends its value. */
        private List<AttributeValue> edit(PathTree<Action> node, List<AttributeValue> elements) {
            List<AttributeValue> edited = new ArrayList<>(elements.size() + 1);
            int copied = 0;
            for (Map.Entry<Integer, PathTree<Action>> child : node.elements().entrySet()) {
                int index = Math.min(child.getKey(), elements.size());
                edited.addAll(elements.subList(copied, index));
                AttributeValue value = edit(child.getValue(), index < elements.size() ? elements.get(index) : null);
                if (value != null) {
                    edited.add(value);
                }
                copied = Math.min(index + 1, elements.size());
            }
            edited.addAll(elements.subList(copied, elements.size()));
            return edited;
        }

        /** Null stands for no value, in both directions. */
        private @Nullable AttributeValue edit(PathTree<Action> node, @Nullable AttributeValue value) {
            Action action = node.leaf();
            if (action != null) {
                AttributeValue result = resultOf(action, value);
                if (result != null) {
                    checkLimits(action.path(), result);
                }
                return result;
            }
            if (value instanceof MapValue map && !node.members().isEmpty()) {
                return new MapValue(edit(node, map.entries()));
            }
            if (value instanceof ListValue list && !node.elements().isEmpty()) {
                return new ListValue(edit(node, list.elements()));
            }
            throw validation("The document path provided in the update expression is invalid for update");
        }

        private @Nullable AttributeValue resultOf(Action action, @Nullable AttributeValue value) {
            Operand operand = action.operand();
            if (operand == null) {
                return null;
            }
            AttributeValue given = operand.requiredIn(before);
            if (action.kind() == Kind.SET || value == null) {
                return action.kind() == Kind.DELETE ? null : given;
            }
            if (value.type() != given.type()) {
                throw validation(wrongType);
            }
            if (value instanceof SetValue set) {
                return action.kind() == Kind.ADD ? set.union((SetValue) given) : set.without((SetValue) given);
            }
            // Only the legacy ADD takes a list.
            return value instanceof NumberValue number
                    ? number.plus((NumberValue) given)
                    : Operand.ListAppend.join((ListValue) value, (ListValue) given);
        }

        private void checkLimits(DocumentPath path, AttributeValue written) {
            writtenBytes += written.size();
            if (writtenBytes > Item.MAX_BYTES) {
                throw tooLarge();
            }
            if (path.steps().size() - 1 + written.levels() > AttributeValue.MAX_LEVELS) {
                throw validation("Nesting Levels have exceeded supported limits");
            }
        }
    }
}
