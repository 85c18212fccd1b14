package dev.quorate.dynamodb.expressions;

import dev.quorate.dynamodb.items.Item;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The condition of a write, or the filter of a query or a scan. Testing an item never fails. Immutable. */
public sealed interface Condition permits Condition.And, Condition.Or, Condition.Not, Comparison {
    /** @param item {@link Item#EMPTY} if it does not exist */
    boolean holdsFor(Item item);

    /** At most so many bytes are searched or compared for one item. */
    long workBytes();

    /** The names of the top-level attributes that it reads, in their order. */
    default Set<String> attributes() {
        Set<String> names = new LinkedHashSet<>();
        addAttributes(this, names);
        return names;
    }

    private static void addAttributes(Condition condition, Set<String> names) {
        if (condition instanceof Comparison comparison) {
            comparison.addAttributes(names);
        } else if (condition instanceof Not not) {
            addAttributes(not.negated(), names);
        } else {
            (condition instanceof And and ? and.all() : ((Or) condition).any())
                    .forEach(part -> addAttributes(part, names));
        }
    }

    record And(List<Condition> all) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            for (Condition part : all) {
                if (!part.holdsFor(item)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public long workBytes() {
            return all.stream().mapToLong(Condition::workBytes).sum();
        }
    }

    record Or(List<Condition> any) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            for (Condition part : any) {
                if (part.holdsFor(item)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public long workBytes() {
            return any.stream().mapToLong(Condition::workBytes).sum();
        }
    }

    record Not(Condition negated) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            return !negated.holdsFor(item);
        }

        @Override
        public long workBytes() {
            return negated.workBytes();
        }
    }
}
