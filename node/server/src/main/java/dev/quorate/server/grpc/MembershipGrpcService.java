package dev.quorate.server.grpc;

import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.topology.ChangeOutcome;
import dev.quorate.core.topology.Newcomer;
import dev.quorate.core.topology.Rejection;
import dev.quorate.core.topology.Topology;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.server.system.LogRateLimits;
import dev.quorate.server.tls.Caller;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits nodes that show a node certificate, or send the right token. Runs on the event loop. */
public final class MembershipGrpcService extends MembershipServiceGrpc.MembershipServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipGrpcService.class);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int MAX_TEXT = 256;

    /** Asks the voters to add a node. */
    public interface Admissions {
        void admit(Newcomer newcomer, Duration timeout, Consumer<ChangeOutcome> done);
    }

    private final ClusterSettings cluster;
    private final Optional<String> token;
    private final Admissions admissions;
    private final LogRateLimits refusals;

    /** @param token empty if this node admits no others */
    public MembershipGrpcService(ClusterSettings cluster, Optional<String> token, Admissions admissions, Clock clock) {
        this.cluster = cluster;
        this.token = token;
        this.admissions = admissions;
        this.refusals = new LogRateLimits(clock);
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
        com.google.rpc.Status refusal = refusal(request);
        if (refusal != null) {
            if (refusals.permits(refusal.getMessage())) {
                LOG.warn("refused to admit a node at {}: {}", shown(request.getPeerAddress()), refusal.getMessage());
            }
            Answers.fail(observer, refusal);
            return;
        }
        Newcomer newcomer = new Newcomer(
                request.getUuid(),
                request.getWeight(),
                request.getDatacenter(),
                request.getRack(),
                request.getHost(),
                request.getClientAddress(),
                request.getPeerAddress(),
                request.getAdminAddress(),
                ClusterIdentity.levelOf(request.getLevel()));
        admissions.admit(
                newcomer,
                PATIENCE,
                outcome -> outcome.match(
                        committed -> answer(request.getUuid(), committed.ring(), observer),
                        rejection -> Answers.fail(observer, StatusMapping.of(rejection)),
                        unknown -> Answers.fail(observer, StatusMapping.of(unknown))));
    }

    private boolean answer(String uuid, RingState ring, StreamObserver<JoinResponse> observer) {
        NodeEntry entry = Topology.byUuid(ring, uuid);
        if (entry == null || !entry.status().isActive()) {
            Rejection gone =
                    Rejection.of(Rejection.Reason.NODE_GONE).with("node", entry == null ? "unknown" : entry.id());
            return Answers.fail(observer, StatusMapping.of(gone));
        }
        LOG.info("admitted {} at {} in ring {}", entry.id(), entry.peerAddress(), ring.version());
        return Answers.send(observer, cluster.of(entry.id(), ring).message());
    }

    private com.google.rpc.@Nullable Status refusal(JoinRequest request) {
        boolean certified = PeerPortGuard.caller().kind() == Caller.Kind.NODE;
        if (!certified && token.isEmpty()) {
            return StatusMapping.joinRefused("Node " + cluster.node()
                    + " admits no other nodes: set joinToken in its configuration, or use a seed that has one.");
        }
        if (!certified && !same(token.orElseThrow(), request.getToken())) {
            return StatusMapping.joinRefused(
                    "The token is not the joinToken of node " + cluster.node() + ": compare join.token with it.");
        }
        if (request.getProtocolVersion() != ClusterIdentity.PROTOCOL_VERSION) {
            return StatusMapping.clusterMismatch("Node " + cluster.node() + " uses version "
                    + ClusterIdentity.PROTOCOL_VERSION + " of the peer protocol, the node that joins version "
                    + Integer.toUnsignedString(request.getProtocolVersion()) + ": run the same release on both.");
        }
        if (!request.getUuid().matches("[0-9a-f-]{36}")) {
            return StatusMapping.invalidRequest("uuid", "must be a UUID");
        }
        if (!(request.getWeight() >= 0.001 && request.getWeight() <= 1_000_000)) {
            return StatusMapping.invalidRequest("weight", "must be 0.001 to 1000000, not " + request.getWeight());
        }
        for (String label : new String[] {request.getDatacenter(), request.getRack(), request.getHost()}) {
            if (!label.matches("[A-Za-z0-9._-]{1,64}")) {
                return StatusMapping.invalidRequest(
                        "labels", "each must be 1 to 64 of the characters A-Z a-z 0-9 . _ -");
            }
        }
        String problem = new NodeAddresses(
                        request.getClientAddress(), request.getPeerAddress(), request.getAdminAddress())
                .problem();
        return problem == null ? null : StatusMapping.invalidRequest("addresses", "the " + problem);
    }

    /** Takes the same time wherever they differ. */
    private static boolean same(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    private static String shown(String text) {
        return text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) : text;
    }
}
