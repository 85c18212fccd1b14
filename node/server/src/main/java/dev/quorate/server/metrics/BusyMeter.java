package dev.quorate.server.metrics;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** The processor time of one thread, which alone uses this object. */
final class BusyMeter {
    /** Over a shorter time, the share would mostly be that of the request which asks for it. */
    private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private long sinceNanos = System.nanoTime();
    private long usedNanos = -1;
    private int percent;

    /** Of the last second, if it is called at least that often. 0 at first: the start does not wait for the JVM's management classes. */
    int percent() {
        long nowNanos = System.nanoTime();
        if (nowNanos - sinceNanos >= SHORTEST_NANOS) {
            long used = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            percent = usedNanos < 0 ? 0 : (int) Math.min(100, 100 * (used - usedNanos) / (nowNanos - sinceNanos));
            usedNanos = used;
            sinceNanos = nowNanos;
        }
        return percent;
    }
}
