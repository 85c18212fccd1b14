package dev.quorate.gateway.steps;

import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import dev.quorate.sdk.Absence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of one attempt of a step: what was read, and what its units have made of that so far. Only one thread uses it at a time. */
final class Snapshot<S extends State<S>> {
    private final Map<Key, Store.Read> reads;
    private final long nowMillis;
    private final State.Source<S> source;
    private final int recordLimitBytes;
    private final Map<Key, S> states = new HashMap<>(2);
    private final Set<Key> changed = new HashSet<>(2);

    Snapshot(Map<Key, Store.Read> reads, long nowMillis, State.Source<S> source, int recordLimitBytes) {
        this.reads = reads;
        this.nowMillis = nowMillis;
        this.source = source;
        this.recordLimitBytes = recordLimitBytes;
    }

    /** Without the changes. */
    Snapshot<S> asRead() {
        return new Snapshot<>(reads, nowMillis, source, recordLimitBytes);
    }

    long nowMillis() {
        return nowMillis;
    }

    S state(Key key) {
        return states.computeIfAbsent(key, first -> {
            Store.Read read = reads.get(key);
            return source.stateOf(key, read == null ? null : read.value(), nowMillis, recordLimitBytes);
        });
    }

    long version(Key key) {
        Store.Read read = reads.get(key);
        return read == null || changed.contains(key) ? Drafts.UNWRITTEN : read.version();
    }

    @Nullable
    Absence absence(Key key) {
        return version(key) == 0 ? Objects.requireNonNull(reads.get(key)).absence() : null;
    }

    /** An unchanged draft is kept too, since it may have decoded its value. */
    void keep(Key key, S draft) {
        states.put(key, draft);
        if (draft.changed()) {
            changed.add(key);
        }
    }

    /** What a write has to do to these keys. It checks those that were only read, since answers and other changes rest on them. */
    List<Store.Action> actionsOn(Set<Key> keys) {
        List<Store.Action> actions = new ArrayList<>(keys.size());
        for (Key key : keys) {
            Store.Read read = reads.get(key);
            Value next = changed.contains(key) ? state(key).value() : null;
            // An equal value is written too, because that voids an earlier write whose outcome is unknown.
            boolean changes = changed.contains(key)
                    && (next != null
                            || read == null
                            || read.value() != null
                            || state(key).showsEveryChange());
            if (changes || read != null) {
                actions.add(new Store.Action(key, read, changes, next));
            }
        }
        return actions;
    }
}
