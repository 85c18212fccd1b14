package dev.quorate.sdk.transport;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges that wait for one connection. Confined to the client's loop.
 *
 * <p>They leave in their order, until the oldest has used half of its timeout. Then the newest goes first (adaptive LIFO): under overload, each would
 * otherwise leave just before its deadline, and the node would work for callers that give up meanwhile.
 */
final class Outbox {
    /** Those that wait for no limit, and so for no other exchange. */
    private final Line<Exchange> bypassing = new Line<>();

    private final Line<Exchange> limited = new Line<>();

    void add(Exchange exchange) {
        Line<Exchange> line = exchange.bypassesLimit() ? bypassing : limited;
        exchange.line = line;
        exchange.place = line.join(exchange);
    }

    void remove(Exchange exchange) {
        if (exchange.line != null) {
            exchange.line.leave(exchange.place);
            exchange.line = null;
        }
    }

    /** The next to leave, which stays; null if none waits. Drops those whose deadline has passed, without a callback: their calls are about to expire as unsent. */
    @Nullable
    Exchange peek(long nowNanos) {
        Exchange next = inTurn(nowNanos);
        while (next != null && nowNanos - next.deadlineNanos() >= 0) {
            remove(next);
            next = inTurn(nowNanos);
        }
        return next;
    }

    private @Nullable Exchange inTurn(long nowNanos) {
        Exchange oldest = limited.peek();
        if (oldest == null || !bypassing.isEmpty()) {
            return bypassing.peek();
        }
        return nowNanos - oldest.startNanos() > oldest.deadlineNanos() - nowNanos ? limited.peekLast() : oldest;
    }

    /** The oldest first. */
    List<Exchange> takeAll() {
        List<Exchange> all = new ArrayList<>(size());
        for (Line<Exchange> line : List.of(bypassing, limited)) {
            while (!line.isEmpty()) {
                all.add(line.next());
            }
        }
        return all;
    }

    int size() {
        return bypassing.size() + limited.size();
    }

    boolean isEmpty() {
        return size() == 0;
    }
}
