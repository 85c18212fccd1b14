package dev.quorate.core.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A client's call in a {@link ClientQueue}, with one operation or many. The methods speak of its next operation, and are called on the event loop. A call
 * leaves the queue when it has no next operation, and may enter it again.
 */
public interface WaitingCall {
    /** The name of the user whose turns this call uses. */
    String user();

    /** Only the queue asks. When the answer is false, the call has left the queue. */
    boolean hasNext();

    /** Whether the operation must wait until an earlier one of its connection has ended, whatever time the loop has. */
    default boolean isHeldBack() {
        return false;
    }

    /** Whether it is held back by a condition of its own, and so need not keep its order among the others that are. */
    default boolean waitsAlone() {
        return false;
    }

    /** See {@link ClientQueue#arrivalNanos}. */
    long arrivedNanos();

    /** For a write, what {@link ClientQueue#unreadSinceNanos} was when it was read. Other operations do no harm if they begin late. */
    default long writeUnreadSinceNanos() {
        return Standstill.NONE;
    }

    /** Counted from the arrival; null for the default. */
    @Nullable
    Duration timeout();

    /** @param left the timeout less the wait; the timeout itself if the operation has not waited */
    void startNext(@Nullable Duration left);

    /** Answers that the node has no time for the operation. */
    void refuseNext();
}
