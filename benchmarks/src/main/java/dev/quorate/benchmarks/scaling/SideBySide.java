package dev.quorate.benchmarks.scaling;

import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs work in other threads, and hands its failures to the caller as they are. */
final class SideBySide {
    private SideBySide() {}

    /** Runs all at once, as the machines of a cluster would. */
    static <T> List<T> all(List<Callable<T>> tasks) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> task : threads.invokeAll(tasks)) {
                results.add(resultOf(task));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    static <T> T resultOf(Future<T> task) throws IOException, InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof CommandFailure known) {
                throw known;
            }
            throw new IOException(failed.getCause());
        }
    }
}
