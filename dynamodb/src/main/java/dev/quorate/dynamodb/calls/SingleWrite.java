package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One write as a unit of its own. Even a plain put is a compare-and-set, so a late attempt cannot replace a newer item (DB8). */
record SingleWrite(Set<Key> keys, TableWrite write, ReturnValues returned)
        implements Unit<ItemState, SingleWrite.Done> {
    /** The parameter of that name. */
    enum ReturnValues {
        ALL_NEW,
        UPDATED_OLD,
        ALL_OLD,
        NONE,
        UPDATED_NEW
    }

    record Done(@Nullable StoredItem attributes, @Nullable ConsumedCapacity capacity) {}

    static SingleWrite of(TableWrite write, ReturnValues returned) {
        return new SingleWrite(Set.of(write.key()), write, returned);
    }

    @Override
    public Done apply(Drafts<ItemState> drafts) {
        TableWrite.Change change = write.evaluate(drafts);
        StoredItem attributes = switch (returned) {
            case NONE -> null;
            case ALL_OLD -> drafts.get(write.key()).item();
            case UPDATED_OLD -> updatedIn(drafts.get(write.key()).item());
            case ALL_NEW -> change.next();
            case UPDATED_NEW -> updatedIn(change.next());
        };
        change.applyTo(drafts);
        return new Done(attributes, change.capacity());
    }

    @Override
    public long weightBytes(Done done) {
        return StoredItem.lengthOf(done.attributes());
    }

    @Override
    public boolean needsWorker() {
        return TableWrite.areCostly(List.of(write));
    }

    private @Nullable StoredItem updatedIn(@Nullable StoredItem item) {
        Item updated = item == null ? Item.EMPTY : write.updatedIn(item.parse());
        return updated.isEmpty() ? null : StoredItem.of(updated);
    }
}
