package dev.quorate.server.app;

import dev.quorate.core.NodeCore;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.server.grpc.ClusterIdentity;
import dev.quorate.server.grpc.LinkGrpcTransport;
import dev.quorate.server.grpc.LinkPort;
import dev.quorate.server.grpc.PeerEvents;
import dev.quorate.server.grpc.PeerGrpcService;
import dev.quorate.server.grpc.PeerGrpcTransport;
import dev.quorate.server.grpc.PeerLimits;
import dev.quorate.server.grpc.PeerProof;
import dev.quorate.server.grpc.ServerContext;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the core with its peers and linked clusters in both directions, and keeps the streams in line with the ring. Confined to the event loop. */
final class PeerNetwork implements PeerEvents, PeerGrpcService.Greetings {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);
    /** From a change of the ring that takes a node out to the end of the connections with it. */
    private static final Duration PARTING = Duration.ofSeconds(2);

    private final ServerContext context;
    private final ClusterIdentity identity;
    private final PeerGrpcTransport transport;
    private final LinkGrpcTransport links;
    private final LinkPort linkPort;
    private final PeerGrpcService service;
    private final AddressBook addressBook;
    private final NodeCore core;
    private String goneBecause = "";
    private @Nullable NodeStatus goneAs;

    PeerNetwork(
            ServerContext context,
            PeerLimits limits,
            ClusterIdentity identity,
            LinkGrpcTransport links,
            LinkPort linkPort,
            AddressBook addressBook,
            NodeCore core,
            PeerGrpcService.Requests requests) {
        this.context = context;
        this.identity = identity;
        this.transport = links.members();
        this.links = links;
        this.linkPort = linkPort;
        this.addressBook = addressBook;
        this.core = core;
        this.service = new PeerGrpcService(
                context, limits, identity, requests, this, core.shard()::load, Optional.of(linkPort));
    }

    PeerGrpcService service() {
        return service;
    }

    void start() {
        core.whole()
                .topology()
                .onOldCopy(floor ->
                        stopServing(ClusterIdentity.oldCopy(identity.self().toString(), floor)));
        transport.carryAnswersOf(service);
        transport.start(identity, this, addressBook.peers(), addressBook.seeds());
        links.follow(linkPort, identity.ring().state().links());
    }

    /** Call before the peer port opens. A node stops serving when its ring names another disk, or requires TLS that the node lacks. */
    void followOwnRing() {
        if (identity.ring().state().hasReplaced(identity.self(), addressBook.uuid())) {
            stopServing(ClusterIdentity.replacedDisk(identity.self().toString()));
        }
        context.security().follow(identity.ring().state());
        if (!context.security().objection().isEmpty()) {
            stopServing(context.security().objection());
        }
    }

    void stop() {
        service.endStreams();
        links.stop();
        transport.stop();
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
        NodeStatus own = identity.ring().state().statusOf(identity.self());
        return own == null || own.isActive() ? goneAs : own;
    }

    /** Connects to new nodes, and disconnects from removed ones. */
    void ringChanged(RingState before, RingState now) {
        followOwnRing();
        transport.meet(addressBook.peers());
        links.follow(linkPort, now.links());
        if (before.level() != now.level()
                || !before.links().equals(now.links())
                || !before.buckets().equals(now.buckets())
                || !now.isActive(identity.self())) {
            service.endStreamsOfClusters();
        }
        for (NodeEntry entry : before.active()) {
            if (!now.isActive(entry.id())) {
                // The node learns it over the connections that are still open; later no peer would tell it.
                context.loop().after(PARTING, () -> partFrom(entry.id()));
            } else if (now.hasReplaced(entry.id(), entry.uuid())) {
                // The process on the former disk may still be connected. Its next greeting is refused.
                transport.reconnect(entry.id(), "it has a new disk");
                service.endStreamsOf(entry.id(), "Another disk has taken the place of " + entry.id() + ".");
            } else if (before.level() != now.level()
                    && transport.reachable(entry.id())
                    && transport.levelOf(entry.id()) < now.level()) {
                // It went back to its former release just before the upgrade. Its next greeting is refused.
                transport.reconnect(entry.id(), "the cluster was upgraded");
                service.endStreamsOf(entry.id(), "The cluster was upgraded.");
            } else if (before.version().packed() < now.floor()) {
                // This node began with an empty disk, and judged greetings without knowing the floor.
                transport.reconnect(entry.id(), "this node has received the ring");
                service.endStreamsOf(entry.id(), "This node has received the ring.");
            }
        }
    }

    private void partFrom(NodeId node) {
        transport.partFrom(node);
        service.endStreamsOf(node, node + " is no longer a member of the cluster.");
    }

    /** An exception of the core must not end the connection. */
    @Override
    public void onPeerReply(NodeId peer, long connection, long operationId, PeerReply reply) {
        try {
            core.router().peers().onReply(peer, connection, operationId, reply);
        } catch (RuntimeException defect) {
            context.defects().note("answer of " + peer, defect);
        }
    }

    @Override
    public void onConnectionLost(NodeId peer, long connection) {
        try {
            core.router().onConnectionLost(peer, connection);
        } catch (RuntimeException defect) {
            context.defects().note("loss of the connection to " + peer, defect);
        }
    }

    @Override
    public void onRingVersion(NodeId peer, long packedVersion) {
        if (packedVersion > 0) {
            core.whole().topology().heardOf(peer, RingVersion.ofPacked(packedVersion));
        }
    }

    @Override
    public void onAddress(NodeId peer, String address) {
        transport.heardFrom(peer, address);
    }

    @Override
    public void onFound(NodeId peer, PeerProof.Location there) {
        core.whole().topology().found(peer, there.uuid(), there.addresses());
    }

    @Override
    public void onRefusedAsGone(NodeId peer, String words, @Nullable NodeStatus status) {
        if (goneBecause.isEmpty()) {
            goneAs = status;
        }
        stopServing(words);
    }

    private void stopServing(String words) {
        // Peers do not send this node the ring without it. Its answers would come from outside the cluster.
        if (goneBecause.isEmpty()) {
            goneBecause = words;
            LOG.error("this node stops serving: {}", words);
            core.drain();
        }
    }
}
