package dev.quorate.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.tls.Handshakes;
import io.grpc.ChannelCredentials;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Another member of this cluster, as the connector to it sees it. */
record MemberCounterpart(NodeId peer, ClusterIdentity identity, PeerEvents events, PeerGrpcTransport transport)
        implements Counterpart {
    @Override
    public List<String> moreAddresses() {
        return transport.seedsToTry();
    }

    @Override
    public Optional<String> objectionTo(PeerGreeting answer, String address) {
        Optional<ConnectionEnd> objection = identity.objectionTo(answer);
        return objection.isEmpty() && answer.getNode() != peer.number()
                ? Optional.of(address + " is n" + answer.getNode() + ", not " + peer
                        + ": check the peer addresses in members")
                : objection.map(ConnectionEnd::text);
    }

    @Override
    public ChannelCredentials credentials() {
        return transport.context.security().toMember();
    }

    /** A member with another authority is a mistake that plaintext would hide. */
    @Override
    public boolean mayLackTls(Handshakes.Mismatch mismatch) {
        return mismatch == Handshakes.Mismatch.NO_TLS;
    }

    @Override
    public String explain(Handshakes.Mismatch mismatch, Throwable thrown) {
        return ConnectionEnd.withMember(mismatch, thrown);
    }

    @Override
    public PeerGreeting greeting() {
        return identity.greetingTo(peer);
    }

    @Override
    public void greeted(PeerGreeting answer, ByteString challenge) {
        transport.connectionsEstablished.increment();
        events.onRingVersion(peer, answer.getRingVersion());
        identity.proof().location(answer, challenge).ifPresent(there -> events.onFound(peer, there));
    }

    @Override
    public void refused(ConnectionEnd end) {
        if (end.reason() == ConnectionEnd.Reason.NODE_REMOVED) {
            events.onRefusedAsGone(peer, end);
        }
    }

    @Override
    public @Nullable PeerStream oppositeStream(int peerLoop) {
        return transport.streamFrom(peer, peerLoop);
    }

    @Override
    public void heardOfShare(int share) {
        transport.heardOfShare(peer, share);
    }

    @Override
    public void heardOfTime(long clusterMillis) {
        transport.heardOfTime(clusterMillis);
    }

    @Override
    public void lineIsBusy() {
        transport.lineIsBusy(peer);
    }

    @Override
    public void changed() {
        transport.publish(peer);
    }

    @Override
    public void answered(long connection, long operationId, PeerReply reply) {
        transport.answered(peer, connection, operationId, reply);
    }

    @Override
    public void broke() {
        transport.connectionsLost.increment();
    }

    @Override
    public boolean isShuttingDown() {
        return events.isShuttingDown(peer);
    }

    @Override
    public boolean hasParted() {
        return identity.ring().state().isGone(peer) || identity.ring().state().isGone(identity.self());
    }

    @Override
    public void lost(long connection) {
        events.onConnectionLost(peer, connection);
    }

    @Override
    public String toString() {
        return "peer " + peer;
    }
}
