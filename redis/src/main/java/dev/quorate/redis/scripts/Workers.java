package dev.quorate.redis.scripts;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that run scripts, each with its own {@link Interpreter}. Threads and interpreters start with their first script. The queue
 * holds at most one task for each running step.
 */
public final class Workers implements Executor, AutoCloseable {
    private static final int MOST_THREADS = 4;

    /** Lua nests up to 200 calls in C, each with a buffer of 8 KiB, and then matches a pattern by recursion. A thread's usual stack would overflow. */
    private static final long STACK_BYTES = 16 << 20;

    private final Supplier<Interpreter> interpreters;
    private final ExecutorService threads;

    public Workers(Supplier<Interpreter> interpreters) {
        this(interpreters, Math.min(MOST_THREADS, Runtime.getRuntime().availableProcessors()));
    }

    Workers(Supplier<Interpreter> interpreters, int count) {
        this.interpreters = interpreters;
        this.threads = Executors.newFixedThreadPool(count, Worker::new);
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
            super(null, tasks, "redis-scripts", STACK_BYTES);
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
