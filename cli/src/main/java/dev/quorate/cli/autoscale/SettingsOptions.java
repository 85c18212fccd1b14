package dev.quorate.cli.autoscale;

import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The settings of autoscaling as options. The nodes check their ranges. */
public final class SettingsOptions {
    @Option(
            names = {"--min-nodes", "--least"},
            paramLabel = "NODES",
            description = "Minimum number of nodes. New clusters start with 3.")
    private @Nullable Integer least;

    @Option(
            names = {"--max-nodes", "--most"},
            paramLabel = "NODES",
            description = "Maximum number of nodes. New clusters start with 0, which turns autoscaling off.")
    private @Nullable Integer most;

    @Option(
            names = "--capacity",
            paramLabel = "UNITS",
            description = "Units of work a second that a node of weight 1 can do, from 'kvctl bench --capacity'."
                    + " New clusters start with 0, so that only disks count.")
    private @Nullable Long capacity;

    @Option(
            names = "--target",
            paramLabel = "PART",
            description = "The part of its capacity that a node should use, 0.1 to 0.9. New clusters start with 0.6.")
    private @Nullable Double target;

    @Option(
            names = "--join-after",
            paramLabel = "DURATION",
            description = "Add nodes when more were needed for this long. New clusters start with 2m.")
    private @Nullable Duration joinAfter;

    @Option(
            names = "--leave-after",
            paramLabel = "DURATION",
            description = "Remove nodes when fewer were enough for this long. New clusters start with 1h.")
    private @Nullable Duration leaveAfter;

    @Option(
            names = "--replace-after",
            paramLabel = "DURATION",
            converter = DurationOrZero.class,
            description = "Replace a node that has been down for this long, also without autoscaling. 0 means never."
                    + " Clusters that are bootstrapped with seeds start with 2h, and others with 0.")
    private @Nullable Duration replaceAfter;

    @Option(
            names = "--at-least",
            paramLabel = "NODES",
            description = "A higher minimum from now on, with --for. 0 ends it.")
    private @Nullable Integer atLeast;

    @Option(names = "--for", paramLabel = "DURATION", description = "For how long --at-least holds.")
    private @Nullable Duration reservedFor;

    /** Other durations of kvctl must be positive. */
    static final class DurationOrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.strip().matches("0+(ms|s|m|h|d)?") ? Duration.ZERO : new DurationConverter().convert(text);
        }
    }

    public boolean isEmpty() {
        return replaceAfter == null && !needController();
    }

    /** Whether any option is given that has no effect without a controller. */
    public boolean needController() {
        return Stream.of(least, most, capacity, target, joinAfter, leaveAfter, atLeast, reservedFor)
                .anyMatch(Objects::nonNull);
    }

    /** Only the given options are present in it. */
    public AutoscaleSettings toMessage() {
        AutoscaleSettings.Builder message = AutoscaleSettings.newBuilder();
        if (least != null) {
            message.setLeast(least);
        }
        if (most != null) {
            message.setMost(most);
        }
        if (capacity != null) {
            message.setCapacity(capacity);
        }
        if (target != null) {
            message.setTarget(target);
        }
        if (joinAfter != null) {
            message.setJoinAfter(duration(joinAfter));
        }
        if (leaveAfter != null) {
            message.setLeaveAfter(duration(leaveAfter));
        }
        if (replaceAfter != null) {
            message.setReplaceAfter(duration(replaceAfter));
        }
        if (atLeast != null || reservedFor != null) {
            message.setAtLeast(reservation());
        }
        return message.build();
    }

    private AutoscaleSettings.Reservation reservation() {
        if (atLeast != null && atLeast == 0) {
            return AutoscaleSettings.Reservation.getDefaultInstance();
        }
        if (atLeast == null || reservedFor == null) {
            throw CommandFailure.usage(
                    "--at-least and --for need each other; nothing was changed",
                    "write for example --at-least 12 --for 4h");
        }
        return AutoscaleSettings.Reservation.newBuilder()
                .setNodes(atLeast)
                .setEndTime(Timestamp.newBuilder()
                        .setSeconds(Instant.now().plus(reservedFor).getEpochSecond()))
                .build();
    }

    private static com.google.protobuf.Duration duration(Duration time) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(time.getSeconds())
                .setNanos(time.getNano())
                .build();
    }
}
