package dev.quorate.server.grpc.peer;

import java.util.List;

/**
 * The addresses at which a node tries to reach a peer.
 *
 * @param addresses in the order in which to try them
 * @param only whether no other address may be tried, as for a peer behind a proxy
 */
public record PeerRoute(List<String> addresses, boolean only) {
    public PeerRoute {
        addresses = List.copyOf(addresses);
    }
}
