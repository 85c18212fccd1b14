package dev.quorate.sdk.transport;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** The machine's time. A program loads no other {@link ClientTime}, so the JIT compiler inlines these methods. */
final class SystemTime implements ClientTime {
    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public void schedule(ClientLoop loop, Runnable task, long delayNanos) {
        var unused = loop.eventLoop().schedule(task, delayNanos, NANOSECONDS);
    }

    @Override
    public void scheduleOffLoop(Runnable task, long delayNanos) {
        CompletableFuture.delayedExecutor(delayNanos, NANOSECONDS, Runnable::run)
                .execute(task);
    }

    @Override
    public <E extends Exception> boolean waitUntil(long limitNanos, TimedWait<E> wait) throws InterruptedException, E {
        return wait.endsWithin(Math.max(0, limitNanos - nanos()));
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        NANOSECONDS.sleep(nanos);
    }
}
