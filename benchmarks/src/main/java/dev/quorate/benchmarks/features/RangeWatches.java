package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.load.RangeTarget;
import dev.quorate.benchmarks.load.RangeTarget.Space;
import dev.quorate.benchmarks.load.RangeTarget.Subscription;
import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One turn of a case with watches, on a prefix that has no keys yet. Each watch must deliver each put, and no other key. */
final class RangeWatches implements AutoCloseable {
    static final int IDLE_WATCHES = 50;

    private static final int PUTS = 9;

    /** Nodes limit the rounds of a watch whose keys change without a pause. */
    private static final long MIN_PAUSE_MILLIS = 125;

    /** The pauses differ by up to so much, so that the puts meet a store that polls at different points of its period. */
    private static final long PAUSE_SPREAD_MILLIS = 100;

    /** In this time, a watch reaches the pace that it keeps while it is idle. */
    private static final long SETTLE_MILLIS = 500;

    /** The longest wait of one call of an idle watch. A shorter window could fall between two calls. */
    private static final long IDLE_WINDOW_MILLIS = 2000;

    private record Arrival(int watch, String key, long nanos) {}

    private final RangeTarget target;
    private final RangeKeys keys;
    private final RangeCalls calls;
    private final Duration timeout;
    private final List<Subscription> watches = new ArrayList<>();
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();

    RangeWatches(RangeTarget target, RangeKeys keys, RangeCalls calls, Duration timeout) {
        this.target = target;
        this.keys = keys;
        this.calls = calls;
        this.timeout = timeout;
    }

    /** It has no processor time, since the nodes would spend most of that in the pauses. */
    RangeCost event() throws InterruptedException {
        open(1);
        for (int put = 0; put < PUTS; put++) {
            Thread.sleep(MIN_PAUSE_MILLIS + PAUSE_SPREAD_MILLIS * put / PUTS);
            calls.took(deliver(put));
        }
        return calls.cost(Double.NaN);
    }

    /** What one watch adds to the processor time of idle nodes. */
    RangeCost idle() throws InterruptedException {
        double without = cpuMicrosPerSecond();
        open(IDLE_WATCHES);
        double with = cpuMicrosPerSecond();
        // A watch that had ended would cost nothing.
        deliver(0);
        return calls.cost((with - without) / IDLE_WATCHES);
    }

    private double cpuMicrosPerSecond() throws InterruptedException {
        Thread.sleep(SETTLE_MILLIS);
        double before = calls.cpuMicros();
        long beganNanos = System.nanoTime();
        Thread.sleep(IDLE_WINDOW_MILLIS);
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        return (calls.cpuMicros() - before) / seconds;
    }

    void open(int count) throws InterruptedException {
        while (watches.size() < count) {
            int watch = watches.size();
            watches.add(calls.answer(() -> target.watch(
                    keys.prefix(), key -> arrivals.add(new Arrival(watch, key, System.nanoTime())), calls::failed)));
        }
    }

    /** Returns the nanoseconds from the start of the put until the last watch had its event. Events of earlier puts may come again. */
    long deliver(int position) throws InterruptedException {
        List<String> written = keys.from(0, position + 1);
        String key = written.get(position);
        long beganNanos = System.nanoTime();
        calls.write(target.writer(Space.WATCHED), Operation.PUT, keys.at(position));
        long writtenNanos = System.nanoTime();
        Set<Integer> served = new HashSet<>();
        while (true) {
            Arrival arrival =
                    arrivals.poll(timeout.toNanos() - (System.nanoTime() - writtenNanos), TimeUnit.NANOSECONDS);
            if (arrival == null) {
                throw calls.wrong("no event of " + key + " within " + DurationConverter.text(timeout));
            }
            if (!written.contains(arrival.key)) {
                throw calls.wrong("an event of " + arrival.key + " instead of " + key);
            }
            if (arrival.key.equals(key) && served.add(arrival.watch) && served.size() == watches.size()) {
                return arrival.nanos - beganNanos;
            }
        }
    }

    @Override
    public void close() {
        watches.forEach(Subscription::cancel);
    }
}
