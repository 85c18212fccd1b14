package dev.quorate.server.grpc.monitoring;

import com.google.protobuf.util.Durations;
import dev.quorate.core.peer.Fitness;
import dev.quorate.proto.admin.v1.Limp;
import dev.quorate.proto.admin.v1.LimpCause;
import java.time.Duration;

/** Puts a limp into words, so that the status, the page and the log say the same. */
final class LimpMessages {
    /** Longer times are given in seconds. */
    private static final Duration LONGEST_IN_MILLIS = Duration.ofSeconds(10);

    private LimpMessages() {}

    static Limp of(Fitness.Limp limp) {
        String longest = time(limp.longest());
        String others = time(limp.others());
        Limp.Builder message = switch (limp.cause()) {
            case DISK ->
                message(
                        LimpCause.LIMP_CAUSE_DISK,
                        "its log takes " + longest + " to sync, and the others take " + others,
                        "check its disk, and what else writes to it");
            case FULL_DISK -> message(LimpCause.LIMP_CAUSE_FULL_DISK, "its disk is full", "make room on its disk");
            case PAUSES ->
                message(
                        LimpCause.LIMP_CAUSE_PAUSES,
                        "it pauses for up to " + longest + ", and the others answer within " + others,
                        "check its machine for a lack of processor time, swapping and long garbage collections");
            case NETWORK ->
                message(
                        LimpCause.LIMP_CAUSE_NETWORK,
                        "its peers' answers reach it " + longest + " late, and the others wait " + others,
                        "check its network for delay and lost packets");
            case CUT_OFF ->
                message(
                        LimpCause.LIMP_CAUSE_CUT_OFF,
                        "most of its peers do not answer it",
                        "check the network and the firewalls between it and its peers");
        };
        if (!limp.longest().isZero()) {
            message.setLongest(Durations.fromNanos(limp.longest().toNanos()));
        }
        return message.setOthers(Durations.fromNanos(limp.others().toNanos())).build();
    }

    private static Limp.Builder message(LimpCause cause, String text, String next) {
        return Limp.newBuilder().setCause(cause).setText(text).setNext(next);
    }

    private static String time(Duration time) {
        return time.compareTo(LONGEST_IN_MILLIS) > 0 ? time.toSeconds() + " s" : Math.max(1, time.toMillis()) + " ms";
    }
}
