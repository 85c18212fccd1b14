package dev.quorate.benchmarks;

import static dev.quorate.benchmarks.Text.format;

import java.util.List;

/**
 * The geometric mean of several ratios.
 *
 * @param error two standard errors, as a part of the mean; 0 for a single ratio
 */
record Ratio(double mean, double error) {
    static Ratio of(List<Double> ratios) {
        double mean = ratios.stream().mapToDouble(Math::log).average().orElseThrow();
        double squares = ratios.stream()
                .mapToDouble(ratio -> Math.pow(Math.log(ratio) - mean, 2))
                .sum();
        int count = ratios.size();
        return new Ratio(Math.exp(mean), count < 2 ? 0 : 2 * Math.sqrt(squares / (count - 1) / count));
    }

    String text() {
        return format("%.3f +- %.3f", mean, mean * error);
    }
}
