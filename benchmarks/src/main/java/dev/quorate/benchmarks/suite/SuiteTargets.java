package dev.quorate.benchmarks.suite;

import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.suite.EchoProcess.EchoTarget;
import dev.quorate.benchmarks.suite.SuiteCase.Subject;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** One client for each subject of the suite, all for values of one size. */
final class SuiteTargets implements AutoCloseable {
    static final long KEYS = 100_000;

    private final Map<Subject, Target> targets = new EnumMap<>(Subject.class);
    private final Map<Subject, ServerProcesses> processes = new EnumMap<>(Subject.class);
    private final byte[] value;
    private final Duration timeout;
    private final long keys;
    private final KeyDistribution.Chooser chooser;

    /** Has no subject yet. */
    SuiteTargets(byte[] value, Duration timeout, long keys, KeyDistribution distribution) {
        this.value = value;
        this.timeout = timeout;
        this.keys = keys;
        this.chooser = distribution.over(keys);
    }

    SuiteTargets(RunningCluster one, RunningCluster three, byte[] value, Duration timeout) {
        this(value, timeout, KEYS, KeyDistribution.uniform);
        ReadOptions reads = ReadOptions.getDefaultInstance();
        with(Subject.ONE_UNARY, one.processes(), UnaryTarget.plain(one.access(), timeout, value, reads));
        with(Subject.ONE_PIPELINE, one.processes(), PipelineTarget.plain(one.access(), timeout, value, true));
        with(Subject.THREE_UNARY, three.processes(), UnaryTarget.plain(three.access(), timeout, value, reads));
        with(Subject.THREE_PIPELINE, three.processes(), PipelineTarget.plain(three.access(), timeout, value, true));
    }

    SuiteTargets with(EchoProcess echo) {
        return with(Subject.ECHO, echo.processes(), new EchoTarget(echo.address(), timeout, value));
    }

    SuiteTargets with(Subject subject, ServerProcesses servers, Target target) {
        targets.put(subject, target);
        processes.put(subject, servers);
        return this;
    }

    private Target target(Subject subject) {
        return Objects.requireNonNull(targets.get(subject));
    }

    ServerProcesses processes(Subject subject) {
        return Objects.requireNonNull(processes.get(subject));
    }

    /** Writes all keys to each cluster. */
    void fill() throws InterruptedException {
        if (targets.containsKey(Subject.ONE_PIPELINE)) {
            Loads.fill(target(Subject.ONE_PIPELINE), keys);
        }
        Loads.fill(target(Subject.THREE_PIPELINE), keys);
    }

    Measurement measure(SuiteCase what, Duration duration) throws InterruptedException {
        return measure(what, 0, Loads.usualSettle(), duration, 1);
    }

    /**
     * @param rate operations a second, or 0 for the maximum
     * @param seed of the order of the keys
     */
    Measurement measure(SuiteCase what, double rate, Duration settle, Duration duration, long seed)
            throws InterruptedException {
        Load load = Loads.paced(target(what.subject()), rate, what.inFlight(), what.mix(), chooser, seed);
        return Loads.measured(load, processes(what.subject()), settle, duration);
    }

    /** Runs the case at the maximum, and returns how many operations succeeded from its start to its end. */
    long run(SuiteCase what, Duration duration) throws InterruptedException {
        Load load = Loads.closed(target(what.subject()), what.inFlight(), what.mix(), chooser, 0);
        Measurement.Begun begun = Measurement.begin(load, ServerProcesses.none());
        load.start();
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        load.stop();
        return begun.end().operations();
    }

    @Override
    public void close() {
        targets.values().forEach(Target::close);
    }
}
