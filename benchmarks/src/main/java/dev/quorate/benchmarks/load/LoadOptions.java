package dev.quorate.benchmarks.load;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what a load sends, how fast and for how long, and the limits that all commands check them against. */
public final class LoadOptions {
    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Without --rate: number of users, each with one operation in flight. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Begin this many operations per second, whether or not earlier ones were answered.")
    private @Nullable Double rate;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value, in bytes. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 100;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Warm-up before the measurement, since a JVM is several times slower just after its start."
                    + " Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description =
                    "Duration of the measurement. 'kvctl bench' goes on for up to --timeout if no operation has succeeded by then. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--seed",
            paramLabel = "NUMBER",
            description = "Seed for the random choice of keys and operations. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    private static final long MOST_KEYS = 1_000_000_000;
    private static final int MOST_IN_FLIGHT = 10_000;
    private static final double HIGHEST_RATE = 10_000_000;
    private static final int LARGEST_VALUE = 1 << 20;
    /** The largest value that a node accepts by default: key and value together have at most 10 KiB. */
    private static final int LARGEST_BY_DEFAULT = (10 << 10) - BenchKey.sizeBytes();

    /** In operations per second. */
    public static double highestRate() {
        return HIGHEST_RATE;
    }

    public static int largestValueBytes() {
        return LARGEST_BY_DEFAULT;
    }

    public void check() {
        checkInFlight(inFlight);
        require(rate == null || (rate > 0 && rate <= HIGHEST_RATE), "--rate must be above 0 and below 10 million");
        require(valueSize >= 0 && valueSize <= LARGEST_VALUE, "--value-size must be 0 to " + LARGEST_VALUE);
    }

    public static void checkKeys(String option, long keys) {
        require(keys >= 1 && keys <= MOST_KEYS, option + " must be 1 to a billion");
    }

    public static void checkValueSize(String option, int least, int bytes) {
        String range = option + " must be " + least + " to " + LARGEST_BY_DEFAULT;
        require(bytes >= least && bytes <= LARGEST_BY_DEFAULT, range + ": key and value together are at most 10 KiB");
    }

    /** A comparison takes a median in every second, which needs several operations. */
    public static void checkComparedRate(double rate) {
        require(rate >= 10 && rate <= HIGHEST_RATE, "--rate must be 10 to 10 million operations a second");
    }

    public static void checkInFlight(int users) {
        require(users >= 1 && users <= MOST_IN_FLIGHT, "--in-flight must be 1 to " + MOST_IN_FLIGHT);
    }

    public Duration warmUp() {
        return warmUp;
    }

    public Duration duration() {
        return duration;
    }

    public boolean openLoop() {
        return rate != null;
    }

    /** Null for a closed loop. */
    public @Nullable Double rate() {
        return rate;
    }

    public long seed() {
        return seed;
    }

    public byte[] value() {
        return value(valueSize);
    }

    /** Random bytes, which cannot be compressed. */
    public static byte[] value(int size) {
        byte[] value = new byte[size];
        new SplittableRandom(size).nextBytes(value);
        return value;
    }

    public Load load(Target target, Mix mix, KeyDistribution.Chooser keys) {
        return Loads.paced(target, rate == null ? 0 : rate, inFlight, mix, keys, seed);
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("loop", rate == null ? "closed" : "open");
        if (rate == null) {
            json.addProperty("inFlight", inFlight);
        } else {
            json.addProperty("rate", rate);
        }
        json.addProperty("valueSize", valueSize);
        json.addProperty("warmUpSeconds", warmUp.toMillis() / 1e3);
        json.addProperty("seed", seed);
        return json;
    }
}
