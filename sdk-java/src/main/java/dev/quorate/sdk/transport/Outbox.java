package dev.quorate.sdk.transport;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges that wait for one connection. Confined to the client's loop.
 *
 * <p>They leave in their order, except those with too little time left for an answer: these leave only when no other one waits. Under
 * overload the oldest exchange is always near its deadline, so with one queue the node would work for callers that give up meanwhile.
 */
final class Outbox {
    private final Line<Exchange> timely = new Line<>();
    private final Line<Exchange> late = new Line<>();

    void add(Exchange exchange) {
        enter(timely, exchange);
    }

    private static void enter(Line<Exchange> line, Exchange exchange) {
        exchange.line = line;
        exchange.place = line.join(exchange);
    }

    void remove(Exchange exchange) {
        if (exchange.line != null) {
            exchange.line.leave(exchange.place);
        }
    }

    /**
     * Null if none waits. Drops the exchanges whose deadline has passed, without a callback: their calls are about to expire as unsent.
     *
     * @param answeredByNanos when the answer can be expected to an exchange that leaves now
     */
    @Nullable
    Exchange next(long nowNanos, long answeredByNanos) {
        Exchange next = oldest(answeredByNanos);
        while (next != null && nowNanos - next.deadlineNanos() >= 0) {
            next.clearMarks();
            next = oldest(answeredByNanos);
        }
        return next;
    }

    private @Nullable Exchange oldest(long answeredByNanos) {
        for (Exchange next = timely.next(); next != null; next = timely.next()) {
            if (next.deadlineNanos() - answeredByNanos >= 0) {
                return next;
            }
            enter(late, next);
        }
        return late.next();
    }

    /** The oldest first. */
    List<Exchange> takeAll() {
        List<Exchange> all = new ArrayList<>(size());
        for (Line<Exchange> line : List.of(late, timely)) {
            while (!line.isEmpty()) {
                all.add(line.next());
            }
        }
        return all;
    }

    int size() {
        return timely.size() + late.size();
    }

    boolean isEmpty() {
        return size() == 0;
    }
}
