package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.function.Consumer;

/** Reaches the shards of this node as a peer would. */
public interface OwnNode {
    void onPeerRequest(NodeId from, PeerRequest request, Duration timeout, Consumer<PeerReply> answer);
}
