package dev.quorate.benchmarks.wave;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The highest rate at which answers come in time, found by bisection to within a tenth.
 *
 * @param best the step with that rate
 */
public record CapacitySearch(CapacityStep best, List<CapacityStep> steps) {
    private static final double LOWEST_RATE = 20;
    private static final double PRECISION = 1.1;

    /** Runs an open loop at one rate. */
    public interface Trial {
        CapacityStep at(double rate) throws InterruptedException;
    }

    /** @throws CommandFailure if even the lowest rate is too high */
    public static CapacitySearch from(double guess, Trial trial, Consumer<String> progress)
            throws InterruptedException {
        List<CapacityStep> steps = new ArrayList<>();
        CapacityStep best = null;
        double tooHigh = LoadOptions.highestRate();
        double rate = Math.max(LOWEST_RATE, guess);
        boolean repeated = false;
        while (best == null || tooHigh > best.rate() * PRECISION) {
            CapacityStep step = trial.at(rate);
            steps.add(step);
            progress.accept(step.text());
            // One stall of a disk must not rule out all higher rates.
            repeated = !step.holds() && !repeated;
            if (repeated) {
                continue;
            }
            if (step.holds()) {
                best = step;
            } else if (rate > LOWEST_RATE) {
                tooHigh = rate;
            } else {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "no capacity found: answers are late even at " + step.text(),
                        "look for a slow disk or network, or other programs on the machines: kvctl cluster status");
            }
            rate = best == null
                    ? Math.max(LOWEST_RATE, rate / 2)
                    : Math.min(2 * best.rate(), Math.sqrt(best.rate() * tooHigh));
        }
        return new CapacitySearch(best, List.copyOf(steps));
    }

    /** Rounded down to two digits: the search is no more exact. */
    long capacity() {
        return Math.max(
                1,
                BigDecimal.valueOf(best.units())
                        .round(new MathContext(2, RoundingMode.DOWN))
                        .longValue());
    }

    /** @param inSameCluster adds to a command the options that choose the cluster */
    public String text(UnaryOperator<String> inSameCluster) {
        return format(
                        "rate         %,.0f operations/s, with %.1f %% of the answers within %d ms\n",
                        best.rate(), 100 * best.inTime(), CapacityStep.LIMIT.toMillis())
                + format(
                        "capacity     %,.0f units/s per weight, on the busiest node %s\n", best.units(), best.busiest())
                + "to use it    " + inSameCluster.apply("kvctl autoscale set --capacity " + capacity()) + "\n";
    }

    public JsonObject json() {
        JsonObject json = OwnNodesCommand.document();
        json.addProperty("capacity", capacity());
        json.addProperty("rate", Math.round(best.rate()));
        json.add("steps", Json.array(steps, CapacityStep::json));
        return json;
    }
}
