package dev.quorate.server.storage.lmdb;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** The calls into LMDB that are under way. Closing waits for them, since LMDB would unmap its file under them. Any thread may call. */
final class NativeCalls {
    private final List<Gate> gates = new CopyOnWriteArrayList<>();
    private volatile boolean closing;

    /** Counts the calls of one reader or of the writer: one counter for all would travel between the cores with each read. */
    final class Gate {
        private final AtomicInteger calls = new AtomicInteger();

        /** Before a call; {@link #exit} after it. */
        void enter() {
            calls.incrementAndGet();
            if (closing) {
                exit();
                throw new IllegalStateException("the storage is closed");
            }
        }

        void exit() {
            calls.decrementAndGet();
        }
    }

    Gate newGate() {
        Gate gate = new Gate();
        gates.add(gate);
        return gate;
    }

    boolean isClosing() {
        return closing;
    }

    /** Refuses further calls, and returns whether those under way have ended in time. */
    boolean close(long timeoutMillis) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        closing = true;
        while (gates.stream().anyMatch(gate -> gate.calls.get() > 0)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return true;
    }
}
