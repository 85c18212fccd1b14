package dev.quorate.server.metrics;

import dev.quorate.core.node.Loops;
import dev.quorate.server.metrics.LoopMetrics.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The metrics of all event loops as those of one node: the first loop's of now, the others' as of the last {@link #refresh}. Confined to the first loop. */
public final class NodeMetrics {
    /** Gauges of which each loop has its own, and whose sum would mean nothing. */
    private static final Set<String> HIGHEST = Set.of(
            "client_queue_wait_nanos",
            "delay_disk_micros",
            "delay_network_micros",
            "delay_pauses_micros",
            "hint_oldest_seconds",
            "hint_passes",
            "hint_senders",
            "largest_leaf_records",
            "lone_writes_noted",
            "link_buckets_not_carried",
            "link_clock_offset_millis",
            "link_lag_seconds",
            "link_users_behind",
            "links_down",
            "loop_lag_micros",
            "peers_silent",
            "sweep_running",
            "tombstones_behind",
            "tombstones_waiting_seconds",
            "transfers_paced");

    private static final Set<String> LOWEST = Set.of("load_share_served_percent", "peers_reachable", "share_percent");

    private final Loops loops;
    private final List<LoopMetrics> byLoop = new ArrayList<>();
    private final List<BusyMeter> meters = new ArrayList<>();
    private List<LoopReading> readings;

    /** @param values empty for the first loop, which is read when needed */
    private record LoopReading(Map<String, Value> values, int busyPercent, long operations) {}

    public NodeMetrics(LoopMetrics first, Loops loops) {
        this.loops = loops;
        for (int loop = 0; loop < loops.count(); loop++) {
            byLoop.add(loop == Loops.FIRST ? first : new LoopMetrics());
            meters.add(new BusyMeter());
        }
        this.readings = IntStream.range(0, loops.count())
                .mapToObj(loop -> new LoopReading(Map.of(), 0, 0))
                .toList();
        first.gauge("loops", "Event loops", loops::count);
    }

    /** From any thread. */
    public LoopMetrics ofLoop(int loop) {
        return byLoop.get(loop);
    }

    /** Reads each loop, and runs the task then: at once if there is only one. */
    public void refresh(Runnable then) {
        loops.ask(this::read, all -> {
            readings = all;
            then.run();
        });
    }

    /** On that loop. */
    private LoopReading read(int loop) {
        LoopMetrics metrics = byLoop.get(loop);
        Map<String, Value> values = new LinkedHashMap<>();
        if (loop != Loops.FIRST) {
            metrics.snapshot().forEach(value -> values.put(value.name(), value));
        }
        long operations = metrics.durations("client_get_nanos").count()
                + metrics.durations("client_write_nanos").count()
                + metrics.durations("client_transaction_nanos").count();
        return new LoopReading(values, meters.get(loop).percent(), operations);
    }

    /** By loop. */
    public List<Integer> busyPercent() {
        return readings.stream().map(LoopReading::busyPercent).toList();
    }

    /** Of a counter or gauge; zero if there is none. */
    public long value(String name) {
        long total = byLoop.get(Loops.FIRST).value(name);
        for (LoopReading reading : readings) {
            if (reading.values.get(name) instanceof Value.Counted counted) {
                total += counted.value();
            } else if (reading.values.get(name) instanceof Value.Gauged gauged) {
                total = combined(name, total, gauged.value());
            }
        }
        return total;
    }

    LoopHistogram durations(String name) {
        LoopHistogram total = byLoop.get(Loops.FIRST).durations(name);
        for (LoopReading reading : readings) {
            if (reading.values.get(name) instanceof Value.Distributed other) {
                total = total.plus(other.values(), 1);
            }
        }
        return total;
    }

    /** It changes no more, and may go to any thread. */
    List<Value> snapshot() {
        Map<String, Value> all = new LinkedHashMap<>();
        byLoop.get(Loops.FIRST).snapshot().forEach(value -> all.put(value.name(), value));
        readings.forEach(reading -> reading.values.forEach((name, value) -> all.merge(name, value, NodeMetrics::both)));
        List<Value> values = new ArrayList<>(all.values());
        values.add(new Value.ByLoop(
                "loop_busy_ratio",
                "Share of a core that the event loop uses, by `loop`",
                readings.stream().map(reading -> reading.busyPercent / 100.0).toList()));
        values.add(new Value.ByLoop(
                "loop_operations_total",
                "Gets and writes of the connections at an event loop, by `loop`",
                readings.stream().map(reading -> (double) reading.operations).toList()));
        return values;
    }

    private static Value both(Value one, Value other) {
        if (one instanceof Value.Counted first && other instanceof Value.Counted second) {
            return new Value.Counted(one.name(), one.help(), first.value() + second.value());
        }
        if (one instanceof Value.Gauged first && other instanceof Value.Gauged second) {
            return new Value.Gauged(one.name(), one.help(), combined(one.name(), first.value(), second.value()));
        }
        LoopHistogram sum = ((Value.Distributed) one).values().plus(((Value.Distributed) other).values(), 1);
        return new Value.Distributed(one.name(), one.help(), sum);
    }

    private static long combined(String gauge, long one, long other) {
        if (HIGHEST.contains(gauge)) {
            return Math.max(one, other);
        }
        return LOWEST.contains(gauge) ? Math.min(one, other) : one + other;
    }
}
