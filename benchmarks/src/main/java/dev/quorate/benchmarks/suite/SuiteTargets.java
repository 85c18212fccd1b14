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

/** One client for each subject of the suite, all for values of one size. */
final class SuiteTargets implements AutoCloseable {
    static final long KEYS = 100_000;

    private final Map<Subject, Target> targets = new EnumMap<>(Subject.class);
    private final Map<Subject, ServerProcesses> processes = new EnumMap<>(Subject.class);
    private final byte[] value;
    private final Duration timeout;

    SuiteTargets(RunningCluster one, RunningCluster three, byte[] value, Duration timeout) {
        this.value = value;
        this.timeout = timeout;
        ReadOptions reads = ReadOptions.getDefaultInstance();
        add(Subject.ONE_UNARY, one.processes(), UnaryTarget.plain(one.access(), timeout, value, reads));
        add(Subject.ONE_PIPELINE, one.processes(), PipelineTarget.plain(one.access(), timeout, value, true));
        add(Subject.THREE_UNARY, three.processes(), UnaryTarget.plain(three.access(), timeout, value, reads));
        add(Subject.THREE_PIPELINE, three.processes(), PipelineTarget.plain(three.access(), timeout, value, true));
    }

    SuiteTargets with(EchoProcess echo) {
        add(Subject.ECHO, echo.processes(), new EchoTarget(echo.address(), timeout, value));
        return this;
    }

    private void add(Subject subject, ServerProcesses servers, Target target) {
        targets.put(subject, target);
        processes.put(subject, servers);
    }

    private Target target(Subject subject) {
        return Objects.requireNonNull(targets.get(subject));
    }

    /** Writes all keys to both clusters. */
    void fill() throws InterruptedException {
        Loads.fill(target(Subject.ONE_PIPELINE), KEYS);
        Loads.fill(target(Subject.THREE_PIPELINE), KEYS);
    }

    Measurement measure(SuiteCase what, Duration duration) throws InterruptedException {
        return measure(what, Loads.usualSettle(), duration, 1);
    }

    /** @param seed of the order of the keys */
    Measurement measure(SuiteCase what, Duration settle, Duration duration, long seed) throws InterruptedException {
        Load load = Loads.closed(
                target(what.subject()), what.inFlight(), what.mix(), KeyDistribution.uniform.over(KEYS), seed);
        return Loads.measured(load, Objects.requireNonNull(processes.get(what.subject())), settle, duration);
    }

    @Override
    public void close() {
        targets.values().forEach(Target::close);
    }
}
