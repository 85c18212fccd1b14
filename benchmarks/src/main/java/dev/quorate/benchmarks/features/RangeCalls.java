package dev.quorate.benchmarks.features;

import dev.quorate.benchmarks.load.FailedCall;
import dev.quorate.benchmarks.load.PatientTarget;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.scaling.ThreadTimes;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The calls of one turn: repeats those that busy nodes fail, checks the answers, and records the times. Only {@link #failed} is thread-safe. */
final class RangeCalls {
    /** Makes one call, and checks its answer. */
    interface Call {
        void make() throws InterruptedException;
    }

    private static final int MAX_ATTEMPTS = 20;
    private static final long RETRY_PAUSE_MILLIS = 250;

    private final String title;
    private final ServerProcesses servers;
    private final List<Double> latencyMicros = new ArrayList<>();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();

    /** The time that the current call has waited for the store, which leaves out the checks of its answers. */
    private long waitedNanos;

    /** @param title names the case and the store in errors */
    RangeCalls(String title, ServerProcesses servers) {
        this.title = title;
        this.servers = servers;
    }

    /** Makes one call after the other, and at least one. */
    RangeCost repeat(Duration turn, int maxCalls, Call call) throws InterruptedException {
        double cpuBefore = cpuMicros();
        long beganNanos = System.nanoTime();
        do {
            waitedNanos = 0;
            call.make();
            took(waitedNanos);
        } while (latencyMicros.size() < maxCalls && System.nanoTime() - beganNanos < turn.toNanos());
        return cost((cpuMicros() - cpuBefore) / latencyMicros.size());
    }

    <T> T answer(Supplier<T> request) throws InterruptedException {
        long beganNanos = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            try {
                T answer = request.get();
                waitedNanos += System.nanoTime() - beganNanos;
                return answer;
            } catch (FailedCall failure) {
                if (attempt == MAX_ATTEMPTS || !PatientTarget.mayPass(failure.reason())) {
                    throw new CommandFailure(
                            ExitCode.UNAVAILABLE,
                            title + " failed with " + failure.reason() + " in attempt " + attempt,
                            "raise --timeout, or measure on an idle machine",
                            failure);
                }
                failed(failure.reason());
                Thread.sleep(RETRY_PAUSE_MILLIS);
            }
        }
    }

    void write(Target bucket, Target.Operation operation, byte[] key) throws InterruptedException {
        answer(() -> {
            FailedCall.unlessCompleted(completion -> bucket.start(operation, key, completion));
            return key;
        });
    }

    void expect(List<String> found, List<String> expected) {
        for (int index = 0; index < Math.min(found.size(), expected.size()); index++) {
            if (!found.get(index).equals(expected.get(index))) {
                throw wrong("the key " + found.get(index) + " instead of " + expected.get(index));
            }
        }
        expect(found.size(), expected.size());
    }

    void expect(long foundKeys, long expectedKeys) {
        if (foundKeys != expectedKeys) {
            throw wrong(foundKeys + " keys instead of " + expectedKeys);
        }
    }

    CommandFailure wrong(String answer) {
        String failed = failures.isEmpty() ? "" : ", after the failures " + new TreeMap<>(failures);
        return new CommandFailure(
                ExitCode.FAILURE, title + " gave " + answer + failed + "; no figures are reported", null);
    }

    void failed(String reason) {
        failures.merge(reason, 1L, Long::sum);
    }

    void took(long nanos) {
        latencyMicros.add(nanos / 1e3);
    }

    /** From the threads' own clocks, because the ticks of 10 ms that a process counts are too coarse for an idle watch. */
    double cpuMicros() {
        try {
            return ThreadTimes.of(servers).all();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** @param cpuMicros of one call; noise can make such a difference negative, which counts as 0 */
    RangeCost cost(double cpuMicros) {
        double p50Micros =
                latencyMicros.isEmpty() ? Double.NaN : Spread.of(latencyMicros).median();
        return new RangeCost(latencyMicros.size(), Math.max(0, cpuMicros), p50Micros, new TreeMap<>(failures));
    }
}
