package dev.quorate.benchmarks.load;

import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Builds and runs the usual loads: it fills a target with keys, waits until it answers, and measures a closed loop. */
public final class Loads {
    private static final int LOADERS = 128;

    private static final Duration SETTLE = Duration.ofMillis(700);
    /** For nodes that the command has just started. On a busy machine, they and their client may need long for the first handshake. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final long RETRY_MILLIS = 100;

    private Loads() {}

    /** How long a load runs before it is measured, unless the caller gives another time. */
    public static Duration usualSettle() {
        return SETTLE;
    }

    public static ClosedLoop closed(Target target, int users, Mix mix, KeyDistribution.Chooser keys, long seed) {
        return new ClosedLoop(
                target,
                IntStream.range(0, users)
                        .mapToObj(user -> Work.random(mix, keys, seed * 1_000_003 + user))
                        .toList());
    }

    /** An open loop with this many operations a second, or for the rate 0 a closed loop with these users. */
    public static Load paced(Target target, double rate, int users, Mix mix, KeyDistribution.Chooser keys, long seed) {
        return rate == 0
                ? closed(target, users, mix, keys, seed)
                : new OpenLoop(target, Work.random(mix, keys, seed), rate);
    }

    /** A closed loop that uses all keys equally often. */
    public static ClosedLoop uniform(Target target, int users, Mix mix, long keys) {
        return closed(target, users, mix, KeyDistribution.uniform.over(keys), 1);
    }

    /** Runs a load from start to stop, and measures it without its beginning. */
    public static Measurement measured(Load load, ServerProcesses servers, Duration duration)
            throws InterruptedException {
        return measured(load, servers, SETTLE, duration);
    }

    public static Measurement measured(Load load, ServerProcesses servers, Duration warmUp, Duration duration)
            throws InterruptedException {
        load.start();
        Measurement.take(load, servers, warmUp);
        Measurement measurement = Measurement.take(load, servers, duration);
        load.stop();
        // A timeout can be longer than the measurement, and would never count without this.
        Failures.add(measurement.failures(), load.recording().take().failures());
        return measurement;
    }

    /** Waits for the first answer of the target, so that connecting is not measured. */
    public static void awaitAnswer(Target target) throws InterruptedException {
        awaitAnswer(target, PATIENCE);
    }

    /** The same for nodes that may not run at all. */
    public static void awaitAnswer(Target target, Duration patience) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            CountDownLatch answered = new CountDownLatch(1);
            AtomicReference<@Nullable String> failure = new AtomicReference<>("NO_ANSWER");
            target.start(Operation.GET, BenchKey.of(0), reason -> {
                failure.set(reason);
                answered.countDown();
            });
            boolean inTime = answered.await(giveUpAtNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            String reason = failure.get();
            // "Missing" is an answer too.
            if (inTime && (reason == null || reason.equals("MISSING"))) {
                return;
            }
            if ("QUORUM_INVALID".equals(reason)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "the quorum is refused (QUORUM_INVALID); nothing was measured",
                        "--r must be 1 to N; --local-quorum needs 'kvctl cluster upgrade', replicas in the"
                                + " datacenter, and --datacenter for a pipeline");
            }
            if (System.nanoTime() > giveUpAtNanos) {
                throw new CommandFailure(
                        ExitCode.CANNOT_CONNECT,
                        "no answer within " + patience.toSeconds() + " s: " + reason,
                        "check that the nodes run: kvctl ping");
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /** Writes every key once, so that reads find something. */
    public static void fill(Target target, long keys) throws InterruptedException {
        fill(target, 0, keys);
    }

    public static void fill(Target target, long first, long endExclusive) throws InterruptedException {
        awaitAnswer(target);
        SortedMap<String, Long> failures;
        try (PatientTarget patient = new PatientTarget(target)) {
            failures = once(Operation.PUT, patient, first, endExclusive);
        }
        if (!failures.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNAVAILABLE,
                    "not all keys could be written: " + failures,
                    "find the node with a problem: kvctl cluster status");
        }
    }

    /** One operation on every key. @return failures by reason */
    public static SortedMap<String, Long> once(Operation operation, Target target, long first, long endExclusive)
            throws InterruptedException {
        ClosedLoop loop = onEveryKey(operation, target, first, endExclusive);
        loop.start();
        loop.awaitEnd();
        return loop.recording().take().failures();
    }

    public static ClosedLoop onEveryKey(Operation operation, Target target, long first, long endExclusive) {
        return onEveryKey(operation, target, first, endExclusive, LOADERS);
    }

    public static ClosedLoop onEveryKey(Operation operation, Target target, long first, long endExclusive, int users) {
        return new ClosedLoop(
                target,
                LongStream.range(first, Math.min(first + users, endExclusive))
                        .mapToObj(key -> Work.once(operation, key, users, endExclusive))
                        .toList());
    }

    /** Its thread does not keep the process alive. */
    public static ScheduledExecutorService timer(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }
}
