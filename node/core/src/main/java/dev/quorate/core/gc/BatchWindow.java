package dev.quorate.core.gc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes one step for each of some batches, a few batches at a time. One by one, the round trips to a distant member would limit the rate of collection.
 * Confined to the event loop.
 */
final class BatchWindow<B> {
    private static final int MAX_BATCHES_AT_ONCE = 16;

    /** One of the two probes. */
    interface BatchStep<B> {
        int keysOf(B batch);

        /** False if the batch would certainly get no answer now. */
        boolean mayBeAnswered(B batch);

        /** @param then receives whether all have answered */
        void take(B batch, Consumer<Boolean> then);
    }

    private final CollectionContext context;
    private final BatchStep<B> step;
    private final ArrayDeque<B> upcoming;
    private final Consumer<List<B>> done;
    private final List<B> unanswered = new ArrayList<>();
    private int underWay;

    private BatchWindow(CollectionContext context, BatchStep<B> step, List<B> batches, Consumer<List<B>> done) {
        this.context = context;
        this.step = step;
        this.upcoming = new ArrayDeque<>(batches);
        this.done = done;
    }

    /** @param done receives the batches that got no answer */
    static <B> void run(CollectionContext context, BatchStep<B> step, List<B> batches, Consumer<List<B>> done) {
        new BatchWindow<>(context, step, batches, done).advance();
    }

    private void advance() {
        List<B> window = new ArrayList<>();
        int keys = 0;
        while (!upcoming.isEmpty() && keys < context.pace().keysAtOnce() && window.size() < MAX_BATCHES_AT_ONCE) {
            B batch = upcoming.remove();
            if (step.mayBeAnswered(batch)) {
                window.add(batch);
                keys += step.keysOf(batch);
            } else {
                unanswered.add(batch);
            }
        }
        if (window.isEmpty()) {
            done.accept(unanswered);
        } else {
            send(window, keys);
        }
    }

    private void send(List<B> window, int keys) {
        long beganNanos = context.node().clock().nanos();
        underWay = window.size();
        for (B batch : window) {
            step.take(batch, answered -> {
                if (!answered) {
                    unanswered.add(batch);
                }
                if (--underWay == 0) {
                    context.pace().after(keys, beganNanos, this::advance);
                }
            });
        }
    }
}
