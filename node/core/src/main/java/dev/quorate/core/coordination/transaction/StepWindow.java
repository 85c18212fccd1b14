package dev.quorate.core.coordination.transaction;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Lets only a part of one transaction's steps be under way at a time. A thousand at once would keep their first owners busy for so long that the steps went
 * to the next ones too, and all owners became rivals for each key (transactions.md M14). Confined to the event loop.
 */
final class StepWindow {
    private static final int MAX_OPEN = 128;

    private final ArrayDeque<Consumer<Runnable>> waiting = new ArrayDeque<>(0);
    private int open;
    private boolean starting;

    /** @param step has to run its argument once, when it has ended */
    void add(Consumer<Runnable> step) {
        waiting.add(step);
        startNext();
    }

    private void startNext() {
        // A step may end at once.
        if (starting) {
            return;
        }
        starting = true;
        try {
            while (open < MAX_OPEN && !waiting.isEmpty()) {
                open++;
                waiting.remove().accept(this::ended);
            }
        } finally {
            starting = false;
        }
    }

    private void ended() {
        open--;
        startNext();
    }
}
