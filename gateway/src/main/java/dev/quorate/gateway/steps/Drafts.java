package dev.quorate.gateway.steps;

import dev.quorate.gateway.store.Key;
import dev.quorate.sdk.Absence;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys of one unit while it is applied. Its changes reach the step's later units only if it is not refused. */
public final class Drafts<S extends State<S>> {
    /** No read has this version. */
    public static final long UNWRITTEN = -1;

    private final Set<Key> keys;
    private final Snapshot<S> snapshot;
    private final Deadline deadline;
    private final Map<Key, S> drafts = new HashMap<>(2);

    Drafts(Set<Key> keys, Snapshot<S> snapshot, Deadline deadline) {
        this.keys = keys;
        this.snapshot = snapshot;
        this.deadline = deadline;
    }

    /** Each call with the same key gives the same draft. */
    public S get(Key key) {
        return drafts.computeIfAbsent(named(key), first -> snapshot.state(key).draft());
    }

    /** Of the key as this unit has found it: 0 if it is absent, and {@link #UNWRITTEN} if an earlier unit of the step has changed it. */
    public long version(Key key) {
        return snapshot.version(named(key));
    }

    /** Of a key whose {@link #version} is 0; null for any other, and below level 12. */
    public @Nullable Absence absence(Key key) {
        return snapshot.absence(named(key));
    }

    /** The latest time of the nodes that decided the step's reads; without a read, this machine's. */
    public long nowMillis() {
        return snapshot.nowMillis();
    }

    /** Of the step. */
    public Deadline deadline() {
        return deadline;
    }

    boolean changed() {
        for (S draft : drafts.values()) {
            if (draft.changed()) {
                return true;
            }
        }
        return false;
    }

    void keep() {
        drafts.forEach(snapshot::keep);
    }

    /** Any other key would pass for absent, and be written without a condition. */
    private Key named(Key key) {
        if (!keys.contains(key)) {
            throw new IllegalArgumentException("the unit has not named this key");
        }
        return key;
    }
}
