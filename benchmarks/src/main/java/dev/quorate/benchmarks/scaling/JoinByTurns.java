package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.ServerProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The cost of a join under load, with the transfers running and paused by turns. Each turn is compared with the pauses next to it, so a
 * machine whose speed changes over minutes does not falsify the result.
 *
 * @param kept operations per processor time of the first nodes, relative to the pauses
 * @param throughput also relative to the pauses; here the joining node's processor time counts too
 */
record JoinByTurns(int turns, int moves, double seconds, Ratio kept, Ratio throughput, long failed) {
    private static final Duration MOVING = Duration.ofSeconds(6);

    /** Counts as moving: old copies are still deleted. */
    private static final Duration SETTLING = Duration.ofMillis(1500);

    private static final Duration PAUSED = Duration.ofSeconds(4);

    /** Commits what is staged. */
    static JoinByTurns measure(JoinTrial trial, ServerProcesses first, Load load, Consumer<String> progress)
            throws InterruptedException {
        List<Double> kept = new ArrayList<>();
        List<Double> throughput = new ArrayList<>();
        double seconds = 0;
        long failed = 0;
        Measurement before = Measurement.take(load, first, PAUSED);
        Measurement.Begun begun = Measurement.begin(load, first);
        int moves = trial.commit().getMovesCount();
        while (true) {
            TimeUnit.NANOSECONDS.sleep(MOVING.toNanos());
            trial.pause();
            TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
            Measurement during = begun.end();
            int left = trial.movesLeft();
            Measurement after = Measurement.take(load, first, PAUSED);
            kept.add((before.serverCpuMicros() + after.serverCpuMicros()) / 2 / during.serverCpuMicros());
            throughput.add(2 * during.throughput() / (before.throughput() + after.throughput()));
            seconds += during.seconds();
            failed += during.failed();
            progress.accept(format(
                    "%d slots left; %.1f us for an operation while they move, %.1f us in the pause",
                    left, during.serverCpuMicros(), after.serverCpuMicros()));
            before = after;
            begun = Measurement.begin(load, first);
            trial.resume();
            if (left == 0) {
                return new JoinByTurns(kept.size(), moves, seconds, Ratio.of(kept), Ratio.of(throughput), failed);
            }
            trial.requirePatience(seconds, "slots still move");
        }
    }

    String text() {
        return format(
                "%d slots in %d turns, %.0f s without the pauses; %d operations failed\n"
                        + "operations per processor time  %s\nthroughput                     %s\n",
                moves, turns, seconds, failed, kept.text(), throughput.text());
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("turns", turns);
        json.addProperty("moves", moves);
        json.addProperty("seconds", Math.round(seconds));
        json.addProperty("kept", kept.mean());
        json.addProperty("keptError", kept.error());
        json.addProperty("throughput", throughput.mean());
        json.addProperty("failed", failed);
        return json;
    }
}
