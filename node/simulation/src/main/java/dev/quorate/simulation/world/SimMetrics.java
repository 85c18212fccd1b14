package dev.quorate.simulation.world;

import dev.quorate.core.runtime.Metrics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Adds up the counters of all nodes and their restarts in one run. Ignores gauges and histograms. */
public final class SimMetrics implements Metrics {
    private static final class Total implements Counter {
        private long value;

        @Override
        public void add(long amount) {
            value += amount;
        }
    }

    private static final Histogram UNREAD = value -> {};

    private final TreeMap<String, Total> totals = new TreeMap<>();

    @Override
    public Counter counter(String name, String help) {
        return totals.computeIfAbsent(name, absent -> new Total());
    }

    @Override
    public void gauge(String name, String help, LongSupplier value) {}

    @Override
    public Histogram histogram(String name, String help) {
        return UNREAD;
    }

    /** Counts a situation that a sweep of seeds must have met, as {@code sim_SITUATION_total}. */
    public void met(String situation) {
        counter("sim_" + situation + "_total", situation).increment();
    }

    /** Zero for an unknown counter. */
    public long total(String name) {
        Total total = totals.get(name);
        return total == null ? 0 : total.value;
    }

    public SortedMap<String, Long> totals() {
        TreeMap<String, Long> values = new TreeMap<>();
        totals.forEach((name, total) -> values.put(name, total.value));
        return values;
    }
}
