package dev.quorate.core.ring;

import java.util.ArrayList;
import java.util.List;

/**
 * The latest ring that a node has adopted. Code that uses rows reads the ring from here for each operation, and keeps
 * only what that operation needs. Confined to the event loop.
 */
public final class CurrentRing {
    /** Is called after the ring has changed; all code sees the new ring by then. */
    public interface RingListener {
        void changed(RingState before, RingState now);
    }

    private final List<RingListener> listeners = new ArrayList<>();
    private RingState state;

    public CurrentRing(RingState first) {
        this.state = first;
    }

    public RingState state() {
        return state;
    }

    public SlotTable table() {
        return state.table();
    }

    /** Adds a listener. They are called in the order in which they were added. */
    public void onChange(RingListener listener) {
        listeners.add(listener);
    }

    /** Runs the task once: now, or as soon as the ring allows the feature. */
    public void once(Feature feature, Runnable task) {
        if (state.allows(feature)) {
            task.run();
            return;
        }
        onChange((before, now) -> {
            if (!before.allows(feature) && now.allows(feature)) {
                task.run();
            }
        });
    }

    /** Adopts a committed state if it is later. The caller has made it durable. */
    public boolean adopt(RingState committed) {
        RingState before = state;
        if (committed.version().compareTo(before.version()) <= 0) {
            return false;
        }
        state = committed;
        listeners.forEach(listener -> listener.changed(before, committed));
        return true;
    }
}
