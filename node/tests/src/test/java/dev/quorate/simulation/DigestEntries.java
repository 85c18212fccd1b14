package dev.quorate.simulation;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.WireSizes;

/** Counts one byte for each member in a digest of gossip, and nothing else. This module lacks the encoding of the server. */
final class DigestEntries implements WireSizes {
    @Override
    public int of(PeerRequest request) {
        return request instanceof PeerRequest.GossipRound round ? round.digest().size() : 0;
    }

    @Override
    public int of(PeerReply reply) {
        return 0;
    }
}
