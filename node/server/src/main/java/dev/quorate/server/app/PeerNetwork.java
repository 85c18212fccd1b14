package dev.quorate.server.app;

import dev.quorate.core.NodeCore;
import dev.quorate.core.membership.MemberView;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.peer.ClusterIdentity;
import dev.quorate.server.grpc.peer.PeerGrpcTransport;
import dev.quorate.server.grpc.peer.PeerProof;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps the streams of all loops in line with the ring, and stops a node that is no longer welcome. Confined to the first event loop. */
final class PeerNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);
    /** From a change of the ring that takes a node out to the end of the connections with it. */
    private static final Duration PARTING = Duration.ofSeconds(2);

    private final NodeId self;
    private final ServerContext context;
    private final PeerGrpcTransport transport;
    private final AddressBook addressBook;
    private final NodeCore core;
    private final CurrentRing ring;
    private List<LoopPeers> byLoop = List.of();
    private String goneBecause = "";
    private @Nullable NodeStatus goneAs;
    private boolean welcomed;
    private Runnable onNeverWelcome = () -> {};

    PeerNetwork(NodeId self, LoopAdapters ofFirstLoop, AddressBook addressBook, NodeCore core) {
        this.self = self;
        this.context = ofFirstLoop.context;
        this.transport = ofFirstLoop.transport;
        this.addressBook = addressBook;
        this.core = core;
        this.ring = core.whole().ring();
    }

    /** @param started those of all loops */
    void start(List<LoopPeers> started) {
        byLoop = started;
        core.whole().topology().onOldCopy(floor -> stopServing(ClusterIdentity.oldCopy(self.toString(), floor)));
        publishDisk();
        started.get(Loops.FIRST).findMembers();
    }

    private void publishDisk() {
        boolean mayHoldRecords = core.whole().topology().mayHoldRecords();
        onEachLoop(peers -> peers.mayHoldRecords(mayHoldRecords));
    }

    private void endStreamsOf(NodeId peer, String why) {
        onEachLoop(peers -> peers.service().endStreamsOf(peer, why));
    }

    private void onEachLoop(Consumer<LoopPeers> task) {
        for (int loop = 0; loop < byLoop.size(); loop++) {
            LoopPeers peers = byLoop.get(loop);
            context.loop().loops().send(loop, () -> task.accept(peers));
        }
    }

    /** Call before the peer port opens. A node stops serving when its ring names another disk, or requires TLS that the node lacks. */
    void followOwnRing() {
        if (ring.state().hasReplaced(self, addressBook.uuid())) {
            stopServing(ClusterIdentity.replacedDisk(self.toString()));
        }
        context.security().follow(ring.state());
        if (!context.security().objection().isEmpty()) {
            stopServing(context.security().objection());
        }
    }

    boolean isShuttingDown(NodeId peer) {
        return core.whole().membership().members().stream()
                .anyMatch(member -> member.node().equals(peer) && member.verdict() == MemberView.Verdict.SHUTDOWN);
    }

    int untriedPeers() {
        return transport.untriedPeers();
    }

    /** Why peers refuse this node as no longer a member; empty while it is one. */
    String goneBecause() {
        return goneBecause;
    }

    /** LEFT or REMOVED if the ring of this node or of a peer says so; else null. */
    @Nullable
    NodeStatus goneAs() {
        NodeStatus own = ring.state().statusOf(self);
        return own == null || own.isActive() ? goneAs : own;
    }

    /** Connects to new nodes, and disconnects from removed ones. */
    void ringChanged(RingState before, RingState now) {
        followOwnRing();
        transport.meet(addressBook.peers());
        publishDisk();
        for (NodeEntry entry : before.active()) {
            if (!now.isActive(entry.id())) {
                // The node learns it over the connections that are still open; later no peer would tell it.
                context.loop().after(PARTING, () -> partFrom(entry.id()));
            } else if (now.hasReplaced(entry.id(), entry.uuid())) {
                // The process on the former disk may still be connected. Its next greeting is refused.
                transport.reconnect(entry.id(), "it has a new disk");
                endStreamsOf(entry.id(), "Another disk has taken the place of " + entry.id() + ".");
            } else if (before.level() != now.level()
                    && transport.reachable(entry.id())
                    && transport.levelOf(entry.id()) < now.level()) {
                // It went back to its former release just before the upgrade. Its next greeting is refused.
                transport.reconnect(entry.id(), "the cluster was upgraded");
                endStreamsOf(entry.id(), "The cluster was upgraded.");
            } else if (before.version().packed() < now.floor()) {
                // This node began with an empty disk, and judged greetings without knowing the floor.
                transport.reconnect(entry.id(), "this node has received the ring");
                endStreamsOf(entry.id(), "This node has received the ring.");
            }
        }
    }

    private void partFrom(NodeId node) {
        transport.partFrom(node);
        endStreamsOf(node, node + " is no longer a member of the cluster.");
    }

    /** Runs the task if the first peer that answers says that this node has left or was removed; at once if that has happened. */
    void whenNeverWelcome(Runnable task) {
        onNeverWelcome = task;
        reportIfNeverWelcome();
    }

    private void reportIfNeverWelcome() {
        if (goneAs != null && !welcomed) {
            onNeverWelcome.run();
        }
    }

    void onRingVersion(NodeId peer, long packedVersion) {
        welcomed = true;
        if (packedVersion > 0) {
            core.whole().topology().heardOf(peer, RingVersion.ofPacked(packedVersion));
        }
    }

    void onAddress(NodeId peer, String address) {
        transport.heardFrom(peer, address);
    }

    void onFound(NodeId peer, PeerProof.Location there) {
        core.whole().topology().found(peer, there.uuid(), there.addresses());
    }

    void onRefusedAsGone(String words, @Nullable NodeStatus status) {
        if (goneBecause.isEmpty()) {
            goneAs = status;
        }
        stopServing(words);
        reportIfNeverWelcome();
    }

    private void stopServing(String words) {
        // Peers do not send this node the ring without it. Its answers would come from outside the cluster.
        if (goneBecause.isEmpty()) {
            goneBecause = words;
            LOG.atLevel(goneAs() == NodeStatus.LEFT ? Level.INFO : Level.ERROR)
                    .log("this node stops serving: {}", words);
            core.drain();
        }
    }
}
