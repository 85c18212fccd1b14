package dev.quorate.core.peer;

/**
 * The bytes that messages between nodes take on the wire, without the frames of the transport. The server provides it as a service, so that the
 * simulation can count bytes although neither module depends on the other.
 */
public interface WireSizes {
    int of(PeerRequest request);

    int of(PeerReply reply);
}
