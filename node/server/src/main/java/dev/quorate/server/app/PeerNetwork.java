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
import dev.quorate.server.grpc.Comeback;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.peer.ClusterIdentity;
import dev.quorate.server.grpc.peer.PeerGrpcTransport;
import dev.quorate.server.grpc.peer.PeerProof;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
    // The first of a peer. A peer with an earlier ring must not overrule it.
    private @Nullable ConnectionEnd refusal;
    private boolean welcomed;
    private Runnable onDismissal = () -> {};

    PeerNetwork(NodeId self, LoopAdapters ofFirstLoop, AddressBook addressBook, NodeCore core) {
        this.self = self;
        this.context = ofFirstLoop.context;
        this.transport = ofFirstLoop.transport;
        this.addressBook = addressBook;
        this.core = core;
        this.ring = core.whole().ring();
    }

    /**
     * @param started those of all loops
     * @param onLevelTooLow receives the reason why the process must end, if its disk is empty and the cluster is below the oldest level
     */
    void start(List<LoopPeers> started, Consumer<String> onLevelTooLow) {
        byLoop = started;
        core.whole().topology().onOldCopy(this::onOldCopy);
        core.whole().topology().onLevelTooLow(level -> {
            stopServing(ClusterIdentity.levelTooLow(level));
            onLevelTooLow.accept(goneBecause);
        });
        publishDisk();
        started.get(Loops.FIRST).findMembers();
    }

    private void onOldCopy(RingVersion floor) {
        stopServing(ClusterIdentity.oldCopy(self.toString(), floor));
        // This disk does not store the later ring, so only the refusal of a new greeting tells what to do.
        context.loop()
                .execute(() -> addressBook.peers().keySet().stream()
                        .filter(transport::reachable)
                        .forEach(peer -> transport.reconnect(peer, "the disk of this node is out of date")));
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
    private @Nullable NodeStatus goneAs() {
        if (ring.state().isGone(self)) {
            return ring.state().statusOf(self);
        }
        return refusal == null ? null : refusal.status();
    }

    /**
     * Empty while neither the ring of this node nor a peer has dismissed it.
     *
     * @param hasStarted whether the start of this process is complete
     */
    Optional<Dismissal> dismissal(boolean hasStarted) {
        if (refusal == null && !ring.state().isGone(self)) {
            return Optional.empty();
        }
        return Optional.of(new Dismissal(
                goneAs(),
                refusal == null ? Comeback.afterRemoval(ring.state(), self) : refusal.comeback(),
                hasStarted && welcomed,
                core.whole().topology().mayHoldRecords()));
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
                boolean isVacant = now.isVacant(entry.id());
                transport.reconnect(entry.id(), isVacant ? "it is vacant" : "it has a new disk");
                endStreamsOf(
                        entry.id(),
                        (isVacant ? "The cluster has given up the disk of " : "Another disk has taken the place of ")
                                + entry.id() + ".");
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
        if (now.isGone(self)) {
            onDismissal.run();
        }
    }

    private void partFrom(NodeId node) {
        transport.partFrom(node);
        endStreamsOf(node, node + " is no longer a member of the cluster.");
    }

    /** Runs the task now, and whenever {@link #dismissal} may have changed. */
    void onDismissal(Runnable task) {
        onDismissal = task;
        task.run();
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

    void onRefusedAsGone(ConnectionEnd end) {
        if (refusal == null) {
            refusal = end;
        }
        stopServing(end.toString());
        onDismissal.run();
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
