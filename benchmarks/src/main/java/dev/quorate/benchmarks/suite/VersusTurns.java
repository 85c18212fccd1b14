package dev.quorate.benchmarks.suite;

import dev.quorate.benchmarks.load.AllocatedBytes;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.WarmUp;
import dev.quorate.benchmarks.suite.VersusResult.Row;
import dev.quorate.benchmarks.suite.VersusResult.Sample;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Warms up the running nodes of two builds, and measures them by turns.
 *
 * @param turn its measured part; a quarter as much comes before it
 */
record VersusTurns(SuiteTargets ours, SuiteTargets theirs, Duration turn, Consumer<String> progress) {
    /** The load on one build in a round of the warm-up, which the cases share. */
    private static final Duration WARM_UP_ROUND = Duration.ofMillis(2880);

    /** Long enough for hundreds of megabytes, of which each thread's figure may miss one. */
    private static final Duration COUNTED_TURN = Duration.ofSeconds(2);

    private record Side(Row row, SuiteTargets build, SuiteTargets idle, List<Sample> kept) {}

    /**
     * The maximum makes code hot soonest. A fixed rate takes other paths, and leaves the compilers the time to catch up, so it follows until they
     * are quiet, for at most as many rounds again.
     */
    void warmUp(VersusResult cases, int rounds) throws InterruptedException {
        Duration each = WARM_UP_ROUND.dividedBy(cases.rows().size());
        new Turns(rounds, 0, progress)
                .takeInGroups(sides(cases), (side, round) -> take(side, 0, each, round), (side, dropped) -> {});
        for (int round = 1; cases.atRate() && round <= rounds; round++) {
            progress.accept("warming up at the rate");
            VersusResult last = cases.emptyCopy();
            long seed = (long) -rounds - round;
            new Turns(0, 1, line -> {})
                    .takeInGroups(
                            sides(last),
                            (side, only) -> take(side, side.row.rate(), each, seed),
                            (side, sample) -> side.kept.add(sample));
            if (Math.max(last.mean(Row::ours, Sample::compilers), last.mean(Row::theirs, Sample::compilers))
                    < WarmUp.MAX_COMPILER_SHARE) {
                return;
            }
        }
    }

    VersusResult measure(VersusResult cases, int rounds, Margin margin) throws InterruptedException {
        VersusResult result = cases.emptyCopy();
        // Apart from the timed turns, which jcmd would disturb. A fixed rate allocates too little for its units.
        for (Row row : result.rows()) {
            if (row.rate() == 0 && row.what().subject() == SuiteCase.Subject.THREE_PIPELINE) {
                progress.accept("counting allocations: " + row.name());
                result.allocations()
                        .put(row.what(), new VersusAllocation(count(ours, row.what()), count(theirs, row.what())));
            }
        }
        new Turns(0, rounds, progress, margin.extension(result::widestMargin))
                .takeInGroups(
                        sides(result),
                        (side, round) -> take(side, side.row.rate(), turn, round),
                        (side, sample) -> side.kept.add(sample));
        return result;
    }

    private static VersusAllocation.Count count(SuiteTargets build, SuiteCase what) throws InterruptedException {
        ServerProcesses nodes = build.processes(what.subject());
        Optional<AllocatedBytes> before = AllocatedBytes.of(nodes);
        if (before.isEmpty()) {
            return VersusAllocation.Count.NOTHING;
        }
        long operations = build.run(what, COUNTED_TURN);
        return AllocatedBytes.of(nodes)
                .map(after -> new VersusAllocation.Count(after.since(before.get()), operations))
                .orElse(VersusAllocation.Count.NOTHING);
    }

    private List<List<Side>> sides(VersusResult result) {
        return result.rows().stream()
                .map(row -> List.of(new Side(row, theirs, ours, row.theirs()), new Side(row, ours, theirs, row.ours())))
                .toList();
    }

    private static Sample take(Side side, double rate, Duration duration, long seed) throws InterruptedException {
        SuiteCase what = side.row.what();
        ServerProcesses nodes = side.build.processes(what.subject());
        ServerProcesses idle = side.idle.processes(what.subject());
        long beganNanos = System.nanoTime();
        long nodesBefore = nodes.cpuMicros();
        long compilersBefore = nodes.compilerCpuMicros();
        long idleBefore = idle.cpuMicros();
        Measurement measured = side.build.measure(what, rate, duration.dividedBy(4), duration, seed);
        double compilers = Math.max(0, nodes.compilerCpuMicros() - compilersBefore);
        return Sample.of(
                measured,
                compilers / Math.max(1, nodes.cpuMicros() - nodesBefore),
                (idle.cpuMicros() - idleBefore) * 1e3 / (System.nanoTime() - beganNanos));
    }
}
