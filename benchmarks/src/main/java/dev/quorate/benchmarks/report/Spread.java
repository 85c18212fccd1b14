package dev.quorate.benchmarks.report;

import static dev.quorate.benchmarks.report.Text.format;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** The median of one figure over several rounds, with the lowest and highest value, which show how much the rounds differ. */
public record Spread(double lowest, double median, double highest) {

    public static Spread of(List<Double> rounds) {
        if (rounds.isEmpty()) {
            throw new IllegalArgumentException("no round");
        }
        List<Double> sorted = rounds.stream().sorted().toList();
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        return new Spread(sorted.get(0), median, sorted.get(sorted.size() - 1));
    }

    public static <T> Spread of(List<T> rounds, ToDoubleFunction<T> figure) {
        return of(rounds.stream().map(figure::applyAsDouble).toList());
    }

    public static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        return of(rounds, figure).median;
    }

    /** @param number the format of each of the three */
    public String text(String number) {
        return format(number + " (" + number + "-" + number + ")", median, lowest, highest);
    }
}
