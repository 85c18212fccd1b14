package dev.quorate.cli.rows;

import java.time.Clock;

/** Receives the rows of a source in their order. Each row ends in {@link #accept} or {@link #reject}. */
public interface RowSink {
    /** Blocks while the receiver has no room. */
    void accept(Row row) throws InterruptedException;

    void reject(Row.Origin origin, String cause);

    /** For what may not be intended, but loses and changes nothing. Anything else is a {@link Hazard}. The same text may come with every row. */
    void warn(Row.Origin origin, String text);

    /** Whether the user has chosen to go on in spite of it. */
    boolean accepts(Hazard hazard);

    /** The clock from which times to live count, because the receiver judges expiries by it. */
    default Clock clock() {
        return Clock.systemUTC();
    }

    /** Whether the rows go into a bucket that the gateway for Redis clients can serve. Nothing else could read a hash in the gateway's format. */
    default boolean suitsGateway() {
        return false;
    }
}
