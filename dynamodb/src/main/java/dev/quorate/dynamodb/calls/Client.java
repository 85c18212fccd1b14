package dev.quorate.dynamodb.calls;

/** The sender of one request. Its methods are called on the loop. */
public interface Client {
    /** Whether the connection is broken, so that the work may be dropped. */
    boolean isGone();

    /** The address by which the client has reached the gateway. */
    String host();

    /**
     * Asks for memory as the answer of a read grows. Without it, the call ends with a temporary error.
     *
     * @param answerBytes including what the call has asked for before
     */
    boolean hasRoomFor(long answerBytes);
}
