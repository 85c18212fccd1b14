package dev.quorate.redis.scripts;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that run scripts, each with its own {@link Interpreter}. Threads and interpreters start with their first script, so a gateway without scripts
 * loads no Lua. The queue holds at most one task for each running step.
 */
public final class Workers implements Executor, AutoCloseable {
    private static final int MOST_THREADS = 4;

    private final Supplier<Interpreter> interpreters;
    private final ExecutorService threads;

    public Workers(Supplier<Interpreter> interpreters) {
        this.interpreters = interpreters;
        this.threads = Executors.newFixedThreadPool(
                Math.min(MOST_THREADS, Runtime.getRuntime().availableProcessors()), Worker::new);
    }

    /** The interpreter of the calling thread, which must be a worker. */
    static Interpreter interpreter() {
        return ((Worker) Thread.currentThread()).interpreter();
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Each thread closes its interpreter after its present task. */
    @Override
    public void close() {
        threads.shutdownNow();
    }

    private final class Worker extends Thread {
        private @Nullable Interpreter interpreter;

        Worker(Runnable tasks) {
            super(tasks, "redis-scripts");
            setDaemon(true);
        }

        Interpreter interpreter() {
            if (interpreter == null) {
                interpreter = interpreters.get();
            }
            return interpreter;
        }

        @Override
        public void run() {
            try {
                super.run();
            } finally {
                if (interpreter != null) {
                    interpreter.close();
                }
            }
        }
    }
}
