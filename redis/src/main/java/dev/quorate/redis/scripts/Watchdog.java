package dev.quorate.redis.scripts;

import dev.quorate.gateway.server.Log;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches the processor time of one worker's scripts. A slow script is refused at its next hook. Nothing can interrupt a library function, such as a pattern
 * that backtracks, so a script that goes on ends the process. Elapsed time does not count, because a gateway that was paused has done nothing wrong.
 */
final class Watchdog implements AutoCloseable {
    static final Duration REFUSE_AFTER = Duration.ofSeconds(1);
    private static final Duration END_AFTER = Duration.ofSeconds(5);

    private static final long PERIOD_MILLIS = 100;

    /** One run of a script. */
    final class Watch implements AutoCloseable {
        private final String digest;
        private volatile boolean overdue;

        /** When the watchdog first saw the run, so that a worker never has to read the clock. */
        private long startNanos = -1;

        private Watch(String digest) {
            this.digest = digest;
        }

        boolean isOverdue() {
            return overdue;
        }

        @Override
        public void close() {
            running = null;
        }
    }

    private final LongSupplier workerNanos;
    private final Consumer<String> end;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "redis-scripts-watchdog");
        thread.setDaemon(true);
        return thread;
    });
    private volatile @Nullable Watch running;

    /** @param end takes the last line of the log */
    Watchdog(LongSupplier workerNanos, Consumer<String> end) {
        this.workerNanos = workerNanos;
        this.end = end;
    }

    static Watchdog ofCallingThread() {
        long worker = Thread.currentThread().getId();
        Watchdog watchdog =
                new Watchdog(() -> ManagementFactory.getThreadMXBean().getThreadCpuTime(worker), Watchdog::endProcess);
        var unused = watchdog.timer.scheduleWithFixedDelay(
                watchdog::inspect, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        return watchdog;
    }

    Watch watch(Script script) {
        Watch watch = new Watch(script.digest());
        running = watch;
        return watch;
    }

    /** Only one thread calls it. */
    void inspect() {
        Watch watch = running;
        if (watch == null) {
            return;
        }
        long nowNanos = workerNanos.getAsLong();
        if (watch.startNanos < 0) {
            watch.startNanos = nowNanos;
        }
        // This thread may have stalled, and the worker spent the time on later scripts.
        long spentNanos = running == watch ? nowNanos - watch.startNanos : 0;
        watch.overdue = spentNanos >= REFUSE_AFTER.toNanos();
        if (spentNanos >= END_AFTER.toNanos()) {
            end.accept(
                    "the script " + watch.digest + " has computed for " + END_AFTER.toSeconds()
                            + " seconds and cannot be interrupted, so the gateway ends; the script wrote nothing. Correct it, and start the gateway again");
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    /** Without the orderly stop, which would wait for the script. It also ends if nobody reads the line. */
    private static void endProcess(String line) {
        Log log = new Log(System.err::println);
        log.accept(line);
        log.flush();
        Runtime.getRuntime().halt(1);
    }
}
