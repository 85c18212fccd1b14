package dev.quorate.dynamodb.calls;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.steps.State;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Value;
import org.jspecify.annotations.Nullable;

/** One key of a step: an item, or the token of a transaction. */
public final class ItemState implements State<ItemState> {
    private final Key key;
    private final long nowMillis;
    private final int recordLimitBytes;
    private @Nullable Value value;
    private @Nullable StoredItem item;
    private boolean changed;

    /** Serves as the {@link State.Source}. */
    public ItemState(Key key, @Nullable Value value, long nowMillis, int recordLimitBytes) {
        this.key = key;
        this.value = value;
        this.nowMillis = nowMillis;
        this.recordLimitBytes = recordLimitBytes;
    }

    @Override
    public ItemState draft() {
        ItemState draft = new ItemState(key, value, nowMillis, recordLimitBytes);
        draft.item = item;
        return draft;
    }

    @Override
    public boolean changed() {
        return changed;
    }

    @Override
    public @Nullable Value value() {
        return value;
    }

    /** Null if it does not exist. */
    @Nullable
    StoredItem item() {
        if (item == null && value != null) {
            item = StoredItem.of(value.bytes());
        }
        return item;
    }

    /** An item whose time has passed is gone at once (DB7). */
    void put(StoredItem next, long expiryMillis) {
        Limits.requireRecord(key.name().length + next.json().length, recordLimitBytes);
        boolean lives = expiryMillis > nowMillis;
        item = lives ? next : null;
        value = lives ? new Value(next.json(), expiryMillis) : null;
        changed = true;
    }

    void delete() {
        item = null;
        value = null;
        changed = true;
    }
}
