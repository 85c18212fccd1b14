package dev.quorate.core.coordination.request;

import dev.quorate.core.operation.Failure;
import java.time.Duration;

/** Decides whether a scan or a query whose page is still empty asks the owners again. They refuse pages for a moment while their slot moves. */
public final class PageRetries {
    /** Before owners are asked again that are changing or busy. */
    public static final Duration PAUSE = Duration.ofMillis(50);

    /** An owner needs a moment to find the sound blocks of a damaged file. Damage that lasts longer may wait for an operator, so the client hears of it. */
    private static final Duration DAMAGE_PATIENCE = Duration.ofMillis(400);

    private PageRetries() {}

    /** @param left until the deadline of the call */
    public static boolean allow(Failure failure, long elapsedNanos, Duration left) {
        return failure.kind() != Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE
                && (failure.kind() != Failure.Kind.RECORD_CORRUPT || elapsedNanos < DAMAGE_PATIENCE.toNanos())
                && left.compareTo(PAUSE.multipliedBy(2)) >= 0;
    }
}
