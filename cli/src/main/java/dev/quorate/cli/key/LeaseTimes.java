package dev.quorate.cli.key;

import dev.quorate.cli.terminal.Lifetimes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The TTL of {@code kvctl lock}, and the time between SIGTERM and SIGKILL. The default of each follows the other. */
record LeaseTimes(Duration ttl, Duration grace) {
    private static final Duration USUAL_TTL = Duration.ofSeconds(30);
    private static final Duration LONGEST_TTL = Duration.ofDays(3650);
    private static final Duration LONGEST_USUAL_GRACE = Duration.ofSeconds(10);

    static LeaseTimes of(@Nullable Duration ttl, @Nullable Duration grace) {
        if (ttl != null) {
            Lifetimes.of("--ttl", ttl);
        }
        if (grace == null) {
            Duration chosen = ttl == null ? USUAL_TTL : ttl;
            return new LeaseTimes(chosen, shorter(chosen.dividedBy(6), LONGEST_USUAL_GRACE));
        }
        Duration fitting = shorter(wholeSeconds(grace.multipliedBy(3)), LONGEST_TTL);
        return new LeaseTimes(ttl == null ? Collections.max(List.of(USUAL_TTL, fitting)) : ttl, grace);
    }

    /** The grace when the lease cannot be renewed. A renewal is due after a third of the TTL, and gets another third to succeed. */
    Duration notice() {
        return shorter(grace, ttl.dividedBy(3));
    }

    /** Rounds up. */
    static Duration wholeSeconds(Duration time) {
        return Duration.ofSeconds(time.toSeconds() + (time.toNanosPart() == 0 ? 0 : 1));
    }

    private static Duration shorter(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }
}
