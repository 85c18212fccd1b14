package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.format;

import java.util.List;
import java.util.Optional;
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

    /** As {@link #byTurns}, but a turn without an answer has no figures, so its pair is left out; empty if none remains. */
    public static <T> Optional<Ratio> ofAnsweredTurns(List<T> turns, List<T> others, ToDoubleFunction<T> figure) {
        return ofAny(answered(turns, others, figure));
    }

    public static Optional<Ratio> ofAny(List<Double> ratios) {
        return ratios.isEmpty() ? Optional.empty() : Optional.of(of(ratios));
    }

    /** The error of {@link #ofAnsweredTurns}; infinite if it rests on less than two pairs. */
    public static <T> double margin(List<T> turns, List<T> others, ToDoubleFunction<T> figure) {
        List<Double> ratios = answered(turns, others, figure);
        return ratios.size() < 2 ? Double.POSITIVE_INFINITY : of(ratios).error();
    }

    private static <T> List<Double> answered(List<T> turns, List<T> others, ToDoubleFunction<T> figure) {
        return IntStream.range(0, turns.size())
                .mapToObj(turn -> figure.applyAsDouble(turns.get(turn)) / figure.applyAsDouble(others.get(turn)))
                .filter(ratio -> ratio > 0 && Double.isFinite(ratio))
                .toList();
    }

    public String text() {
        return format("%.3f +- %.3f", mean, mean * error);
    }
}
