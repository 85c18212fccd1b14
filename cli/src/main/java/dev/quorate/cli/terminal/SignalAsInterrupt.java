package dev.quorate.cli.terminal;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** While it is open, a signal that ends kvctl interrupts the thread that has opened it, and gives that thread some time to clean up. */
public final class SignalAsInterrupt implements AutoCloseable {
    private static final long GRACE_SECONDS = 15;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook;

    public SignalAsInterrupt() {
        Thread command = Thread.currentThread();
        hook = new Thread(() -> interrupt(command), "signal");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void interrupt(Thread command) {
        command.interrupt();
        try {
            var unused = closed.await(GRACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
    }
}
