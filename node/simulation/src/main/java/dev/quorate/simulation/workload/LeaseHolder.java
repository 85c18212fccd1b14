package dev.quorate.simulation.workload;

import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.Violation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Holds a lease of two seconds by a chain of conditional writes. The lease is lost if a renewal fails, or is answered after the lease has ended. */
final class LeaseHolder {
    private static final Duration LIFE = Duration.ofSeconds(2);
    private static final long RENEWAL_INTERVAL_NANOS = LIFE.toNanos() / 3;

    private final RoutedClient client;
    private final RegisterSession session;
    private final long untilNanos;
    private @Nullable String loss;

    /** @param untilNanos the time of the last renewal */
    LeaseHolder(RoutedClient client, RegisterSession session, long untilNanos) {
        this.client = client;
        this.session = session;
        this.untilNanos = untilNanos;
    }

    void acquire() {
        session.read(absent -> {
            if (absent == null) {
                loss = "was not read";
            } else {
                renew(absent, Long.MAX_VALUE);
            }
        });
    }

    private void renew(ClientAnswer held, long endsNanos) {
        long sentNanos = client.world.now();
        session.replace(held, LIFE, renewed -> {
            if (renewed == null || client.world.now() > endsNanos) {
                loss = "was lost with the renewal at " + sentNanos / 1_000 + "us";
            } else if (sentNanos + RENEWAL_INTERVAL_NANOS < untilNanos) {
                client.counts.met("lease_renewals");
                client.channel.after(
                        sentNanos + RENEWAL_INTERVAL_NANOS - client.world.now(),
                        () -> renew(renewed, sentNanos + LIFE.toNanos()));
            }
        });
    }

    void check(Findings findings) {
        if (loss != null) {
            findings.violated(Violation.PROGRESS, session.name(), "the lease " + loss);
        }
    }
}
