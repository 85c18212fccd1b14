package dev.quorate.core.peer;

import java.time.Duration;

/**
 * Keeps a stream to one node of each linked cluster. Clusters are named by their numbers. Called on the event loop, where waiters are called as well.
 */
public interface LinkTransport {
    /** For a node that reaches no other cluster. */
    LinkTransport NONE = new LinkTransport() {
        @Override
        public Contact contact(int cluster) {
            return Contact.NOT_YET;
        }

        @Override
        public void call(int cluster, PeerRequest request, Duration timeout, PeerCalls.Waiter waiter) {
            waiter.failed(PeerCalls.CallFailure.NOT_SENT);
        }

        @Override
        public void tryAnotherNode(int cluster) {}

        @Override
        public long ringOf(int cluster) {
            return 0;
        }
    };

    /** The state of a stream. */
    sealed interface Contact {
        Contact NOT_YET = new Missing("not connected yet", false);

        /** The cluster of the link has answered. */
        record Greeted(ClusterGreeting greeting) implements Contact {}

        /** @param refused whether a cluster answers that cannot be the linked one, so that waiting does not help */
        record Missing(String reason, boolean refused) implements Contact {}
    }

    Contact contact(int cluster);

    /** The packed version of that cluster's ring, as last heard from there; 0 if nothing was. */
    long ringOf(int cluster);

    /** The waiter is called exactly once, perhaps before this returns. A request that no message can carry is refused as too large. */
    void call(int cluster, PeerRequest request, Duration timeout, PeerCalls.Waiter waiter);

    /** Ends the stream, and opens one to the next address. */
    void tryAnotherNode(int cluster);
}
