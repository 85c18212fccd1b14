package dev.quorate.gateway.steps;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The keys that one step has, and the units that it takes from their queues. Those behind the first unit join it, and bring their other keys along if these
 * are free. So transactions that share a busy key also share a commit. Confined to the loop.
 */
final class Turn<S extends State<S>> {
    /** Units join only up to this number of keys, since each key can cause a conflict for all of them. */
    static final int MAX_SHARED_KEYS = 32;

    private static final int MAX_UNITS = 256;

    private final List<Submission<S, ?>> units = new ArrayList<>();
    private final List<KeyQueue<S>> queues = new ArrayList<>(1);
    private final Deque<Submission<S, ?>> returned = new ArrayDeque<>(1);
    private final int keys;
    private boolean hasUnitApart;

    /** @param first leads the queues of all its keys, and no step has any of them */
    Turn(Submission<S, ?> first) {
        add(first);
        int before = 0;
        while (units.size() > before && queues.size() <= MAX_SHARED_KEYS) {
            before = units.size();
            for (int i = 0; i < queues.size(); i++) {
                Deque<Submission<S, ?>> waiting = queues.get(i).waiting;
                while (!waiting.isEmpty() && admits(waiting.getFirst())) {
                    add(waiting.getFirst());
                }
            }
        }
        keys = Math.max(queues.size(), first.unit.keys().size());
    }

    /** In an order that keeps that of each queue. */
    List<Submission<S, ?>> units() {
        return units;
    }

    int keys() {
        return keys;
    }

    List<KeyQueue<S>> queues() {
        return queues;
    }

    /** For the last of the step's remaining units, which have to wait for another step. */
    void putBack(List<Submission<S, ?>> unapplied) {
        for (int i = unapplied.size() - 1; i >= 0; i--) {
            returned.addFirst(unapplied.get(i));
        }
    }

    Deque<Submission<S, ?>> returned() {
        return returned;
    }

    private boolean admits(Submission<S, ?> next) {
        int total = queues.size();
        for (KeyQueue<S> queue : next.queues) {
            boolean isOwn = queue.turn == this;
            if (queue.waiting.peek() != next || (!isOwn && queue.turn != null)) {
                return false;
            }
            total += isOwn ? 0 : 1;
        }
        return units.size() < MAX_UNITS && total <= (hasUnitApart || next.staysApart ? 1 : MAX_SHARED_KEYS);
    }

    private void add(Submission<S, ?> next) {
        units.add(next);
        hasUnitApart |= next.staysApart;
        for (KeyQueue<S> queue : next.queues) {
            queue.waiting.removeFirst();
            if (queue.turn == null) {
                queue.turn = this;
                queues.add(queue);
            }
        }
    }
}
