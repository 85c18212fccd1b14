package dev.quorate.simulation.world;

import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.WriteBatch;
import java.util.List;

/** Is called for what happens inside one cluster. An observer must not change the run. */
public interface ClusterObserver {
    ClusterObserver NONE = new ClusterObserver() {};

    /** A process is about to start on the machine's disk. */
    default void starting(SimMachine machine) {}

    /** Returns the listener for the failure detector of a process that is being built. */
    default MembershipListener listener(SimProcess process) {
        return new MembershipListener() {};
    }

    /** The process has its core, which has not run yet. */
    default void started(SimProcess process) {}

    /** The process has ended, and its disk holds what the next one will find. */
    default void ended(SimProcess process) {}

    /** The batch is about to become visible. */
    default void committing(SimProcess process, WriteBatch batch) {}

    /** The disk has lost the records with these key hashes, because their block was damaged. */
    default void erased(SimProcess process, List<Bytes> hashes) {}

    /** The process sends a request to a peer or over a link. */
    default void sent(SimProcess process, PeerRequest request) {}

    /** A message between peers enters the network, which may lose it. */
    default void carried(SimMessage message) {}

    /** The process answers a peer. */
    default void answered(SimProcess process, PeerRequest request, PeerReply reply) {}

    /** A node answers a linked cluster. It had {@code ringAtRequest} when the request was sent. */
    default void answeredLink(PeerRequest request, PeerReply reply, RingState ringAtRequest) {}

    /** The process answers the ping of a peer's loop, whose other requests go to {@code serving}. */
    default void answersPing(SimProcess process, SimEventLoop serving) {}

    /** A node has adopted this ring, which {@link AgreedRing} does not know yet. */
    default void adopted(NodeId node, RingState ring) {}

    /** The machine has another disk, and exchanges data with {@code consulted} other owners before it answers reads. */
    default void diskReplaced(SimMachine machine, int consulted) {}

    /** The node was removed without its cooperation. This is called again when its machine is switched off. */
    default void removed(NodeId node) {}
}
