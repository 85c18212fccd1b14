package dev.quorate.benchmarks.scaling;

import dev.quorate.cli.terminal.CommandFailure;
import java.time.Duration;
import java.util.List;

/**
 * The settings of {@code bench join --only data}.
 *
 * @param warmUp of a process that has just started, before latencies count
 * @param duration of the measurement before a step under load, and the longest one during it
 * @param timeout of a client's request
 */
record DataPlan(
        long keys,
        int valueSize,
        List<Step> steps,
        List<Phase> phases,
        Duration warmUp,
        Duration duration,
        Duration timeout) {
    private static final long FEWEST_KEYS = 1_000;

    enum Step {
        snapshot,
        restore,
        refill,
        repair,
        join
    }

    enum Phase {
        rest,
        load
    }

    /** Refuses what cannot be measured, before any node starts. */
    void check() {
        CommandFailure.require(
                keys >= FEWEST_KEYS, "--only data needs a --key-count of at least " + FEWEST_KEYS + ", not " + keys);
        CommandFailure.require(
                phases.contains(Phase.rest) || steps.stream().anyMatch(step -> step != Step.restore),
                "a restore has no clients: add rest to --phases");
    }

    boolean atRest(Step step) {
        return steps.contains(step) && phases.contains(Phase.rest);
    }

    boolean underLoad(Step step) {
        return steps.contains(step) && phases.contains(Phase.load);
    }
}
