package dev.quorate.gateway.steps;

import dev.quorate.gateway.store.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each key to one step at a time, in the order in which units have arrived. A unit joins the queues of all its keys at once, so all queues agree on that
 * order. The oldest unit thus waits only for running steps, and no unit is overtaken: there is neither deadlock nor starvation. Confined to the loop.
 */
final class KeyQueues<S extends State<S>> {
    private final Map<Key, KeyQueue<S>> queues = new HashMap<>();
    private final Deque<Submission<S, ?>> ready = new ArrayDeque<>();

    void add(Submission<S, ?> arrived) {
        if (!arrived.unit.passesQueues()) {
            for (Key key : arrived.unit.keys()) {
                KeyQueue<S> queue = queues.computeIfAbsent(key, KeyQueue::new);
                queue.waiting.add(arrived);
                arrived.queues.add(queue);
            }
        }
        offer(arrived);
    }

    /** The number of steps that could start. */
    int ready() {
        return ready.size();
    }

    Turn<S> take() {
        Submission<S, ?> first = ready.remove();
        first.isReady = false;
        return new Turn<>(first);
    }

    /** The units that the step has put back stay ahead of those that arrived later. */
    void release(Turn<S> turn) {
        turn.returned()
                .descendingIterator()
                .forEachRemaining(unit -> unit.queues.forEach(queue -> queue.waiting.addFirst(unit)));
        turn.queues().forEach(queue -> queue.turn = null);
        turn.returned().forEach(this::offer);
        for (KeyQueue<S> queue : turn.queues()) {
            if (queue.waiting.isEmpty()) {
                queues.remove(queue.key);
            } else {
                offer(queue.waiting.getFirst());
            }
        }
    }

    private void offer(Submission<S, ?> unit) {
        if (unit.isReady) {
            return;
        }
        for (KeyQueue<S> queue : unit.queues) {
            if (queue.turn != null || queue.waiting.peek() != unit) {
                return;
            }
        }
        unit.isReady = true;
        ready.add(unit);
    }
}
