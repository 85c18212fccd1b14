package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.decimal;
import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that prolongs a comparison until its ratios are precise enough. Without it, a comparison has exactly its number of rounds. */
public final class Margin {
    private static final int MOST_ROUNDS_FACTOR = 5;

    /** Fewer rounds agree by chance too often. */
    private static final int LEAST_ROUNDS = 4;

    @Option(
            names = "--margin",
            paramLabel = "PERCENT",
            converter = Percent.class,
            description = "Add rounds, up to " + MOST_ROUNDS_FACTOR + " times --rounds in all, until no margin is above"
                    + " this part of its ratio, such as 10%%. It applies to the throughput, or with --rate to the"
                    + " median and the processor time.")
    private @Nullable Double wanted;

    public Margin() {}

    Margin(double wanted) {
        this.wanted = wanted;
    }

    /** Reads {@code 10%} as 0.1. */
    public static final class Percent implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            double percent =
                    text.matches("[0-9]+(\\.[0-9]+)?%") ? Double.parseDouble(text.replace("%", "")) : Double.NaN;
            if (!(percent > 0 && percent <= 100)) {
                throw new TypeConversionException(
                        "'" + text + "' is not a percentage above 0% and at most 100%, such as 10%");
            }
            return percent / 100;
        }
    }

    public void check(int rounds) {
        require(wanted == null || rounds >= LEAST_ROUNDS, "--margin needs --rounds of at least " + LEAST_ROUNDS);
    }

    /** @param widest the largest {@link Ratio#error} of the rounds so far */
    public Turns.Extension extension(DoubleSupplier widest) {
        return (round, usualRounds) ->
                wanted != null && round <= (long) MOST_ROUNDS_FACTOR * usualRounds && widest.getAsDouble() > wanted;
    }

    /** The line of a report that says whether the margin was reached; empty without the option. */
    public String text(double widest) {
        if (wanted == null) {
            return "";
        }
        return widest <= wanted
                ? format(
                        "The margin of %s %% was reached: the widest is %.1f %%.\n",
                        decimal(100 * wanted), 100 * widest)
                : format(
                        "The margin of %s %% was not reached: the widest is %s. Raise --rounds, or use a quieter machine.\n",
                        decimal(100 * wanted), Double.isFinite(widest) ? format("%.1f %%", 100 * widest) : "unknown");
    }

    public void addTo(JsonObject json, double widest) {
        if (wanted != null) {
            json.addProperty("wantedMargin", wanted);
            json.addProperty("marginReached", widest <= wanted);
        }
    }
}
