package dev.quorate.gateway.steps;

import dev.quorate.gateway.store.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The units that wait for the next step of a key. It exists while the key has units or a step. */
final class KeyQueue<S extends State<S>> {
    final Key key;
    final Deque<Submission<S, ?>> waiting = new ArrayDeque<>(2);

    /** Of the step that has the key. */
    @Nullable
    Turn<S> turn;

    KeyQueue(Key key) {
        this.key = key;
    }
}
