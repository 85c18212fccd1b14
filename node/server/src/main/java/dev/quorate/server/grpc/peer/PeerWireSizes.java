package dev.quorate.server.grpc.peer;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.WireSizes;
import java.time.Duration;

/** Measures messages by encoding them as the streams do. {@code kvctl sim scale} loads it as a service. */
public final class PeerWireSizes implements WireSizes {
    /** Ids have a fixed length, but 0 is left out. */
    private static final long ANY_ID = 1;

    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(1);

    @Override
    public int of(PeerRequest request) {
        return new WireOperation(ANY_ID, request, USUAL_TIMEOUT).size();
    }

    @Override
    public int of(PeerReply reply) {
        return new WireAnswer(ANY_ID, reply).size();
    }
}
