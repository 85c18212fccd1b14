package dev.quorate.core.runtime;

import java.util.function.LongSupplier;

/**
 * The port for metrics. Names are lower_snake_case, counters end in {@code _total}; the server publishes them under
 * {@code quorate_}.
 */
public interface Metrics {
    /** The counter of that name, the same one at each call; keep it in a field. */
    Counter counter(String name, String help);

    /** A value that is read on the loop whenever metrics are collected. */
    void gauge(String name, String help, LongSupplier value);

    /** A counter that other threads keep. It is read like a gauge. */
    default void total(String name, String help, LongSupplier value) {
        gauge(name, help, value);
    }

    /** A distribution of latencies or sizes. */
    Histogram histogram(String name, String help);

    /** Only grows. */
    interface Counter {
        void add(long amount);

        default void increment() {
            add(1);
        }
    }

    /** Records values in nanoseconds or plain units, as its name tells. */
    interface Histogram {
        void record(long value);
    }
}
