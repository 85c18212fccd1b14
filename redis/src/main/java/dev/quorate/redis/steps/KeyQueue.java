package dev.quorate.redis.steps;

import java.util.Deque;
import java.util.List;

/** The units that wait for the next step of a key. It exists while the key has units or a step, so a key has one step at a time. */
record KeyQueue(DatabaseKey key, Deque<Unit> waiting) {
    /** For units that a step has taken but not applied. They stay ahead of those that arrived later. */
    void putBack(List<Unit> units) {
        for (int i = units.size() - 1; i >= 0; i--) {
            waiting.addFirst(units.get(i));
        }
    }
}
