package dev.quorate.benchmarks.wave;

import static dev.quorate.cli.terminal.CommandFailure.require;

import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.report.Svg;
import dev.quorate.cli.terminal.CommandFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench --wave}. */
public final class WaveOptions {
    private static final Duration SHORTEST = Duration.ofSeconds(2);
    private static final Duration LONGEST = Duration.ofDays(7);

    @Option(
            names = "--wave",
            paramLabel = "FACTOR",
            description = "Raise the rate from --rate to this many times as much, and lower it again.")
    private @Nullable Double factor;

    @Option(
            names = "--period",
            paramLabel = "DURATION",
            defaultValue = "40m",
            description = "With --wave: the time of rise and fall together. Default: ${DEFAULT-VALUE}.")
    private Duration period;

    @Option(
            names = "--settle",
            paramLabel = "DURATION",
            description = "With --wave: continue at --rate until the cluster is back at its first size, for at most"
                    + " this long.")
    private Duration settle = Duration.ZERO;

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "With --wave: the SVG file that shows load, nodes and latency, renewed every minute."
                    + " Default: ${DEFAULT-VALUE}.")
    private Path picture = Path.of("wave.svg");

    /** The options that mean nothing without {@code --wave}. */
    public static List<String> dependentNames() {
        return List.of("--period", "--settle", "--picture");
    }

    public boolean isWanted() {
        return factor != null;
    }

    /** @throws CommandFailure if the options make no wave */
    public WaveTrial.Plan plan(LoadOptions load, long keys, Path workingDirectory) {
        Double rate = load.rate();
        if (rate == null || factor == null) {
            throw CommandFailure.usage("--wave needs --rate: the operations per second at its start and end");
        }
        require(factor >= 1, "--wave must be at least 1, not " + factor);
        require(rate * factor <= LoadOptions.highestRate(), "--rate times --wave must be at most 10 million");
        require(period.compareTo(SHORTEST) >= 0 && period.compareTo(LONGEST) <= 0, "--period must be 2s to 7d");
        require(settle.compareTo(LONGEST) <= 0, "--settle must be at most 7d");
        require(
                keys >= WriteLedger.FEWEST_KEYS && keys <= WriteLedger.MOST_KEYS,
                "with --wave, --key-count must be " + WriteLedger.FEWEST_KEYS + " to " + WriteLedger.MOST_KEYS);
        require(
                load.value().length >= LedgerTarget.STAMP_BYTES,
                "with --wave, --value-size must be at least " + LedgerTarget.STAMP_BYTES
                        + ": each value holds the number of its write");
        Path file = workingDirectory.resolve(picture);
        require(Svg.canWrite(file), "cannot write the picture to " + file + "; name another file with --picture");
        return new WaveTrial.Plan(new Wave(rate, factor, period), load.warmUp(), settle, file);
    }
}
