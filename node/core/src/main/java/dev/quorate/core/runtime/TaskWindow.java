package dev.quorate.core.runtime;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Lets only so many tasks be under way at a time, and starts the others in their order. The caller bounds their number. Confined to the event loop. */
public final class TaskWindow {
    private final int maxOpen;
    private final ArrayDeque<Consumer<Runnable>> waiting = new ArrayDeque<>(0);
    private int open;
    private boolean starting;

    public TaskWindow(int maxOpen) {
        this.maxOpen = maxOpen;
    }

    /** Runs the task for each item, and then {@code done}. A task has to run its second argument once, when it has ended. */
    public static <T> void forEach(Collection<T> items, int maxOpen, BiConsumer<T, Runnable> task, Runnable done) {
        if (items.isEmpty()) {
            done.run();
            return;
        }
        TaskWindow window = new TaskWindow(maxOpen);
        int[] left = {items.size()};
        for (T item : items) {
            window.add(ended -> task.accept(item, () -> {
                ended.run();
                if (--left[0] == 0) {
                    done.run();
                }
            }));
        }
    }

    /** @param task has to run its argument once, when it has ended */
    public void add(Consumer<Runnable> task) {
        waiting.add(task);
        startNext();
    }

    private void startNext() {
        // A task may end at once.
        if (starting) {
            return;
        }
        starting = true;
        try {
            while (open < maxOpen && !waiting.isEmpty()) {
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
