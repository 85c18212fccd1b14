package dev.quorate.cli.program;

import java.time.Duration;

/** While it is open, a signal that ends kvctl ends a program first. For short programs that kvctl calls many times, unlike the {@link Supervisor}. */
public final class ExitHook implements AutoCloseable {
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Thread hook;
    private volatile boolean fired;

    public ExitHook(Process process) {
        hook = new Thread(() -> end(process), "end of the program");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            fired = true;
            process.destroyForcibly();
        }
    }

    /** If so, the program may not have done its work, whatever its exit code is. */
    public boolean hasFired() {
        return fired;
    }

    private void end(Process process) {
        fired = true;
        ProcessTree tree = new ProcessTree();
        tree.add(process.toHandle());
        try {
            tree.stop(GRACE);
        } catch (InterruptedException interrupted) {
            tree.kill();
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The hook runs already.
        }
    }
}
