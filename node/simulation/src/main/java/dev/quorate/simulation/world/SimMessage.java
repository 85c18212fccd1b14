package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request, or the answer to it, on its way between two machines.
 *
 * @param reply null if this is the request
 * @param deferred whether its sender has allowed the request to wait
 */
public record SimMessage(
        NodeId from,
        NodeId to,
        PeerRequest request,
        @Nullable PeerReply reply,
        boolean deferred,
        Runnable arrival) {
    public boolean isRequest() {
        return reply == null;
    }

    /** A real stream never repeats the forwarding of a whole operation or an offer, and core relies on that. */
    boolean mayArriveTwice() {
        return !isRequest()
                || !(request instanceof PeerRequest.ForwardGet
                        || request instanceof PeerRequest.ForwardWrite
                        || request instanceof PeerRequest.Offer);
    }

    public void arrive() {
        arrival.run();
    }
}
