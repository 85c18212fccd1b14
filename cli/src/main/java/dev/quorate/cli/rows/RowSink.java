package dev.quorate.cli.rows;

import java.time.Clock;

/** Receives the rows of a source in their order. Each row ends in {@link #accept} or {@link #reject}. */
public interface RowSink {
    /** Blocks while the receiver has no room. */
    void accept(Row row) throws InterruptedException;

    void reject(Row.Origin origin, String cause);

    /** For what is no error but may not be intended. The same text may come with every row. */
    void warn(Row.Origin origin, String text);

    /** The clock from which times to live count, because the receiver judges expiries by it. */
    default Clock clock() {
        return Clock.systemUTC();
    }

    /** Whether the rows go into a bucket that the gateway for Redis clients can serve. Nothing else could read a hash in the gateway's format. */
    default boolean suitsGateway() {
        return false;
    }
}
