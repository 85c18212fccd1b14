package dev.quorate.sdk.attempts;

/** What a client knows about one node, whichever call asks. Each node has one instance. */
public interface Target {
    boolean isConnected();

    /** Neither answering nor likely to do so soon. */
    boolean isInTrouble(long nowNanos);

    /** How much later than at its best the node answers pings. */
    long lagNanos(long nowNanos);

    /** That of its quickest ping. */
    long roundTripNanos();

    /** Whether it has announced the share 0. */
    boolean asksForNoKeys();

    /** Whether calls wait in the client because the node or the line takes them too slowly. */
    boolean isBackedUp();

    /** Whether it has refused a call as overloaded within {@link Attempts#RECENT_NANOS}. */
    boolean isOverloaded(long nowNanos);

    /** Describes a failure that the client has observed at this node. */
    Failure failure(Failure.Kind kind, String text);
}
