package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.format;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The geometric mean of several ratios.
 *
 * @param error two standard errors, as a part of the mean; 0 for a single ratio
 */
public record Ratio(double mean, double error) {
    public static Ratio of(List<Double> ratios) {
        double mean = ratios.stream().mapToDouble(Math::log).average().orElseThrow();
        double squares = ratios.stream()
                .mapToDouble(ratio -> Math.pow(Math.log(ratio) - mean, 2))
                .sum();
        int count = ratios.size();
        return new Ratio(Math.exp(mean), count < 2 ? 0 : 2 * Math.sqrt(squares / (count - 1) / count));
    }

    /** Divides the figure of each turn by that of the same turn of the other side. A figure of 0 counts as 1, which keeps the mean finite. */
    public static <T> Ratio byTurns(List<T> turns, List<T> others, ToDoubleFunction<T> figure) {
        return of(IntStream.range(0, turns.size())
                .mapToObj(turn -> Math.max(1, figure.applyAsDouble(turns.get(turn)))
                        / Math.max(1, figure.applyAsDouble(others.get(turn))))
                .toList());
    }

    public String text() {
        return format("%.3f +- %.3f", mean, mean * error);
    }
}
