package dev.quorate.cli.backup;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Does the steps of one command on several threads, and reports progress. The first failure ends all. */
public record Workers(int threads, Consumer<String> messages) {
    private static final long PROGRESS_SECONDS = 10;
    /** An interrupt ends every wait of a step; this is for a disk that hangs. */
    private static final long END_SECONDS = 30;

    /** One step, for a range, a part or a node. */
    public interface Step<T> {
        void run(T item) throws IOException, InterruptedException;
    }

    public <T> void run(List<T> items, Supplier<String> progress, Step<T> step)
            throws IOException, InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            ExecutorCompletionService<T> ended = new ExecutorCompletionService<>(pool);
            for (T item : items) {
                var unused = ended.submit(() -> {
                    step.run(item);
                    return item;
                });
            }
            long reportAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PROGRESS_SECONDS);
            for (int left = items.size(); left > 0; ) {
                Future<T> one = ended.poll(reportAtNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (one == null) {
                    messages.accept(progress.get());
                    reportAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PROGRESS_SECONDS);
                } else {
                    one.get();
                    left--;
                }
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException ofFile) {
                throw ofFile;
            }
            throw failed.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(failed.getCause());
        } finally {
            pool.shutdownNow();
            pool.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
        }
    }
}
