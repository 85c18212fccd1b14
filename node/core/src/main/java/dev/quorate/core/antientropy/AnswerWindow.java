package dev.quorate.core.antientropy;

import dev.quorate.core.model.Check;
import java.util.ArrayDeque;
import java.util.Deque;

/** Limits the answers under way by the size of recent ones. */
final class AnswerWindow {
    /**
     * Limit for records that were requested and are not merged yet: they take memory of this node, and room in the
     * queue of its log.
     */
    private static final long BYTES_AT_A_TIME = 1 << 20;

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int underWay;
    private boolean closed;
    private long usualBytes = BYTES_AT_A_TIME / 8;

    /** The exchange has ended: no further request is made. */
    void close() {
        closed = true;
    }

    void enter(Runnable ask) {
        waiting.add(ask);
        advance();
    }

    /** All records of one answer are merged. */
    void leave(long bytes) {
        Check.state(underWay > 0, "more answers left the window than entered");
        underWay--;
        usualBytes = Math.max(bytes, usualBytes / 2);
        advance();
    }

    private void advance() {
        while (!closed && !waiting.isEmpty() && (underWay == 0 || (underWay + 1) * usualBytes <= BYTES_AT_A_TIME)) {
            underWay++;
            waiting.remove().run();
        }
    }
}
