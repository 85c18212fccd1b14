package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * The settings of autoscaling. They are part of the ring, so that all nodes decide alike. The constructor's messages are for operators.
 *
 * @param most 0 turns autoscaling off
 * @param capacity units of work a second that a node of weight 1 can do; 0 if unknown
 * @param targetPercent of its capacity that a node should use
 * @param reservedNodes a higher minimum until {@code reservedUntilSeconds}, in Unix time; 0 for none
 * @param replaceAfter for how long a member may be down before the cluster gives it up, also without autoscaling; zero for ever
 */
public record ScalingSettings(
        int least,
        int most,
        long capacity,
        int targetPercent,
        Duration joinAfter,
        Duration leaveAfter,
        int reservedNodes,
        long reservedUntilSeconds,
        Duration replaceAfter) {
    /** Nodes keep their history for this long. */
    public static final Duration LONGEST_WAIT = Duration.ofDays(7);

    private static final int MAX_NODES = 10_000;
    private static final long MAX_CAPACITY = 1_000_000_000;
    // The last second of the year 9999, as in protobuf's Timestamp.
    private static final long MAX_SECONDS = 253_402_300_799L;

    /** A node that is down mostly comes back, so joins wait for it so many times as long as for traffic. */
    private static final int DOWN_WAITS = 5;

    public static final ScalingSettings DEFAULTS =
            new ScalingSettings(3, 0, 0, 60, Duration.ofMinutes(2), Duration.ofHours(1), 0, 0);

    /** Of a cluster that seeds have founded. It outlasts a reboot or the repair of a network. */
    public static final Duration REPLACE_AFTER_OF_NEW_CLUSTERS = Duration.ofHours(2);

    /** Settings with which no member is replaced. */
    public ScalingSettings(
            int least,
            int most,
            long capacity,
            int targetPercent,
            Duration joinAfter,
            Duration leaveAfter,
            int reservedNodes,
            long reservedUntilSeconds) {
        this(
                least,
                most,
                capacity,
                targetPercent,
                joinAfter,
                leaveAfter,
                reservedNodes,
                reservedUntilSeconds,
                Duration.ZERO);
    }

    public ScalingSettings {
        Check.argument(least >= 1 && least <= MAX_NODES, "min-nodes must be 1 to %d, not %d", MAX_NODES, least);
        Check.argument(
                most == 0 || most >= least && most <= MAX_NODES,
                "max-nodes must be from min-nodes, which is %d, to %d, or 0 for no autoscaling; not %d",
                least,
                MAX_NODES,
                most);
        Check.argument(
                capacity >= 0 && capacity <= MAX_CAPACITY, "capacity must be 0 to %d, not %d", MAX_CAPACITY, capacity);
        Check.argument(
                targetPercent >= 10 && targetPercent <= 90, "target must be 0.1 to 0.9, not %s", targetPercent / 100.0);
        checkWait("join-after", joinAfter);
        checkWait("leave-after", leaveAfter);
        if (!replaceAfter.isZero()) {
            checkWait("replace-after, unless it is 0,", replaceAfter);
        }
        Check.argument(
                reservedNodes >= 0 && reservedNodes <= MAX_NODES,
                "at-least must be 0 to %d, not %d",
                MAX_NODES,
                reservedNodes);
        Check.argument(
                reservedUntilSeconds >= 0
                        && reservedUntilSeconds <= MAX_SECONDS
                        && (reservedNodes == 0) == (reservedUntilSeconds == 0),
                "at-least needs a number of nodes and a time at which it ends");
    }

    private static void checkWait(String name, Duration wait) {
        Check.argument(
                wait.toSeconds() >= 1 && wait.compareTo(LONGEST_WAIT) <= 0 && wait.getNano() == 0,
                "%s must be whole seconds from 1 s to %d days, not %s s",
                name,
                LONGEST_WAIT.toDays(),
                wait.getNano() == 0 ? String.valueOf(wait.getSeconds()) : wait.getSeconds() + wait.getNano() / 1e9);
    }

    public ScalingSettings withReplaceAfter(Duration time) {
        return new ScalingSettings(
                least, most, capacity, targetPercent, joinAfter, leaveAfter, reservedNodes, reservedUntilSeconds, time);
    }

    /** Whether the cluster gives up members by itself, and nodes whose disks were given up join again by themselves. */
    public boolean replaces() {
        return !replaceAfter.isZero();
    }

    public boolean isOn() {
        return most > 0;
    }

    /** For how long a node that is down keeps others from joining. */
    public Duration downWait() {
        return joinAfter.multipliedBy(DOWN_WAITS);
    }

    /** The reserved nodes; 0 once the reservation has ended. */
    public int reservedAt(long unixSeconds) {
        return unixSeconds < reservedUntilSeconds ? reservedNodes : 0;
    }
}
