package dev.quorate.cli.connect;

import dev.quorate.sdk.attempts.Attempts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** When each endpoint last answered. The monotonic clock may stand still while a machine is suspended, so the wall clock counts too. */
final class LastAnswers {
    private record Moment(long nanos, long wallMillis) {}

    private final Map<Endpoint, Moment> moments = new HashMap<>();
    private final LongSupplier nanos;
    private final LongSupplier wallMillis;

    LastAnswers() {
        this(System::nanoTime, System::currentTimeMillis);
    }

    LastAnswers(LongSupplier nanos, LongSupplier wallMillis) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
    }

    void answered(Endpoint endpoint) {
        moments.put(endpoint, new Moment(nanos.getAsLong(), wallMillis.getAsLong()));
    }

    /** Whether the endpoint has given no answer that is recent enough to show that it is alive. */
    boolean isQuiet(Endpoint endpoint) {
        Moment last = moments.get(endpoint);
        return last == null
                || nanos.getAsLong() - last.nanos > Attempts.RECENT_NANOS
                || Math.abs(wallMillis.getAsLong() - last.wallMillis) > Attempts.RECENT_NANOS / 1_000_000;
    }
}
