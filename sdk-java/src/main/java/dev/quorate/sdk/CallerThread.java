package dev.quorate.sdk;

import dev.quorate.sdk.transport.ClientTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lets a thread that waits for a future run the program's own code for it, which would hold up all calls on the client's loop. */
final class CallerThread implements Executor {
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private volatile boolean gone;

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (gone && tasks.remove(task)) {
            throw new RejectedExecutionException("the thread that waited was interrupted");
        }
    }

    /** Whether tasks that still run do so only to come to an end. */
    boolean isGone() {
        return gone;
    }

    /** @param limitNanos the longest time without a task, after which the future will hardly end */
    void runUntilDone(CompletableFuture<?> future, ClientTime time, long limitNanos)
            throws InterruptedException, TimeoutException {
        var unused = future.whenComplete((answer, failure) -> tasks.add(() -> {}));
        try {
            while (!future.isDone()) {
                if (!time.waitUntil(time.nanos() + limitNanos, this::runNext)) {
                    throw new TimeoutException();
                }
            }
        } finally {
            gone = true;
            // No other thread will run these, and a future that never ends would hold its key's lane for ever.
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    /** Returns false if no task came in time. */
    private boolean runNext(long withinNanos) throws InterruptedException {
        Runnable task = tasks.poll(withinNanos, TimeUnit.NANOSECONDS);
        if (task != null) {
            task.run();
        }
        return task != null;
    }
}
