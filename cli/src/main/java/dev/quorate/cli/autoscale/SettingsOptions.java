package dev.quorate.cli.autoscale;

import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of autoscaling as options. The nodes check their ranges. */
public final class SettingsOptions {
    @Option(names = "--least", paramLabel = "NODES", description = "The fewest nodes. At first: 3.")
    private @Nullable Integer least;

    @Option(
            names = "--most",
            paramLabel = "NODES",
            description = "The most nodes. 0, as at first, turns autoscaling off.")
    private @Nullable Integer most;

    @Option(
            names = "--capacity",
            paramLabel = "UNITS",
            description = "Units of work a second that a node of weight 1 can do, from 'kvctl bench --capacity'."
                    + " With 0, as at first, only disks count.")
    private @Nullable Long capacity;

    @Option(
            names = "--target",
            paramLabel = "PART",
            description = "The part of its capacity that a node should use, 0.1 to 0.9. At first: 0.6.")
    private @Nullable Double target;

    @Option(
            names = "--join-after",
            paramLabel = "DURATION",
            description = "Add nodes when more were needed for this long. At first: 2m.")
    private @Nullable Duration joinAfter;

    @Option(
            names = "--leave-after",
            paramLabel = "DURATION",
            description = "Remove nodes when fewer were enough for this long. At first: 1h.")
    private @Nullable Duration leaveAfter;

    @Option(
            names = "--at-least",
            paramLabel = "NODES",
            description = "A higher minimum from now on, with --for. 0 ends it.")
    private @Nullable Integer atLeast;

    @Option(names = "--for", paramLabel = "DURATION", description = "For how long --at-least holds.")
    private @Nullable Duration reservedFor;

    public boolean isEmpty() {
        return Stream.of(least, most, capacity, target, joinAfter, leaveAfter, atLeast, reservedFor)
                .allMatch(Objects::isNull);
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
