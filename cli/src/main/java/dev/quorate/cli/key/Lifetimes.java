package dev.quorate.cli.key;

import com.google.protobuf.Duration;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;

/** The times after which values expire, between the command line and the API. Nodes count them in seconds. */
public final class Lifetimes {
    private static final long MINUTE_SECONDS = 60;
    private static final long HOUR_SECONDS = 60 * MINUTE_SECONDS;
    private static final long DAY_SECONDS = 24 * HOUR_SECONDS;
    private static final long LONGEST_SECONDS = 3650 * DAY_SECONDS;

    private Lifetimes() {}

    /** @param option names it in the error */
    public static Duration of(String option, java.time.Duration lifetime) {
        if (lifetime.toNanosPart() != 0 || lifetime.toSeconds() < 1 || lifetime.toSeconds() > LONGEST_SECONDS) {
            throw CommandFailure.usage(option + " must be whole seconds from 1s to 3650d, not "
                    + DurationConverter.text(lifetime) + "; nothing was written");
        }
        return Duration.newBuilder().setSeconds(lifetime.toSeconds()).build();
    }

    /** What is left to a value that expires, by the clock of this machine; at least the second that nodes require. */
    public static Duration remaining(Sibling sibling, Instant now) {
        // Nodes round the present time up to a second before they add a lifetime.
        long seconds = sibling.getExpireTime().getSeconds() - now.getEpochSecond() - (now.getNano() == 0 ? 0 : 1);
        return Duration.newBuilder()
                .setSeconds(Math.max(1, Math.min(LONGEST_SECONDS, seconds)))
                .build();
    }

    /** As the command line takes it, in the largest unit that divides it. */
    public static String text(Duration lifetime) {
        long seconds = lifetime.getSeconds();
        if (seconds % DAY_SECONDS == 0) {
            return seconds / DAY_SECONDS + "d";
        }
        if (seconds % HOUR_SECONDS == 0) {
            return seconds / HOUR_SECONDS + "h";
        }
        return seconds % MINUTE_SECONDS == 0 ? seconds / MINUTE_SECONDS + "m" : seconds + "s";
    }
}
