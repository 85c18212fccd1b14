package dev.quorate.cli.autoscale;

import dev.quorate.cli.terminal.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How often the controller looks, and how long it waits. */
public final class TimingOptions {
    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "Time between two looks of the autoscaler at the cluster. Default: 10s.")
    private @Nullable Duration interval;

    @Option(
            names = "--patience",
            paramLabel = "DURATION",
            description =
                    "Time after which the autoscaler gives up a machine whose node does not join, or died while it joined. Default: 10m.")
    private @Nullable Duration patience;

    @Option(
            names = "--release-silent-after",
            paramLabel = "DURATION",
            description =
                    "Time after which the autoscaler releases the machine of a replaced node that does not answer. Writes with W=1 that only its disk has are then lost. Default: never.")
    private @Nullable Duration releaseSilentAfter;

    Timing timing() {
        return new Timing(
                interval == null ? Duration.ofSeconds(10) : interval,
                patience == null ? Duration.ofMinutes(10) : patience,
                releaseSilentAfter);
    }

    /** Those that were given, for another process. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        if (interval != null) {
            arguments.add("--interval=" + DurationConverter.text(interval));
        }
        if (patience != null) {
            arguments.add("--patience=" + DurationConverter.text(patience));
        }
        if (releaseSilentAfter != null) {
            arguments.add("--release-silent-after=" + DurationConverter.text(releaseSilentAfter));
        }
        return arguments;
    }
}
