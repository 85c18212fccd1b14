package dev.quorate.server.grpc.monitoring;

import dev.quorate.core.membership.ClockStatus;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.proto.admin.v1.NodeClock;
import java.time.Duration;
import java.util.Locale;

/** What the status, the page and the log say about clocks. */
public final class ClockMessages {
    /** Each cluster is within a second of its own clocks. */
    static final long LINK_TOLERANCE_MILLIS = 2 * ClusterClock.TOLERANCE_MILLIS;

    static final String SYNCHRONISE = "check the time synchronisation of the machines";

    private ClockMessages() {}

    public static NodeClock of(ClockStatus status) {
        NodeClock.Builder clock = NodeClock.newBuilder()
                .setOffsetMillis(status.offsetMillis())
                .setConfirmed(status.trust() == ClusterClock.Trust.AGREED);
        if (status.trust() == ClusterClock.Trust.UNKNOWN) {
            clock.setProblem(
                    "no other member has confirmed its clock yet, so it refuses requests that depend on the time");
        } else if (status.trust() == ClusterClock.Trust.ASSUMED) {
            clock.setProblem(
                    "no other member has confirmed its clock, so it serves by that clock but frees no expired data");
        } else if (status.setAside()) {
            clock.setProblem("its clock is " + offset(status.offsetMillis()) + ", so it serves by the cluster's time");
        } else if (status.isDisputed()) {
            clock.setProblem("no majority of the clocks agrees: they differ by " + amount(status.disagreementMillis()));
        } else {
            return clock.build();
        }
        return clock.setNext(
                        clock.getConfirmed() || status.isDisputed()
                                ? SYNCHRONISE
                                : "start the other members, or restore the network to them")
                .build();
    }

    static String offset(long millis) {
        return amount(millis) + (millis < 0 ? " behind" : " ahead");
    }

    /** Without its sign. */
    public static String amount(long millis) {
        Duration time = Duration.ofMillis(millis).abs();
        if (time.toMinutes() < 2) {
            return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
        }
        long minutes = time.plusSeconds(30).toMinutes();
        return minutes < 120
                ? minutes + " min"
                : minutes < 48 * 60 ? minutes / 60 + " h" : minutes / (24 * 60) + " days";
    }
}
