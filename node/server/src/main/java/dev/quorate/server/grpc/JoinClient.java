package dev.quorate.server.grpc;

import dev.quorate.core.ring.Feature;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.system.HostLookup;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Handshakes;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks members to admit this node, one after the other, until one does. Blocks, because the node has nothing else to do before. */
public final class JoinClient {
    private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);
    private static final int ROUNDS_PER_LINE = 10;
    /** A ring of 65536 slots and a thousand nodes has well below a mebibyte. */
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    /** Waiting does not help: an operator has to act. */
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private final NodeSettings.Joining settings;
    private final String uuid;
    private final NettyEventLoop loop;
    private final TransportSecurity security;
    private final Map<Address, String> said = new LinkedHashMap<>();

    /** @param uuid of the data directory */
    public JoinClient(NodeSettings.Joining settings, String uuid, NettyEventLoop loop, TransportSecurity security) {
        this.security = security;
        this.settings = settings;
        this.uuid = uuid;
        this.loop = loop;
    }

    /**
     * Returns the settings that the cluster sends to its new member.
     *
     * @throws RefusedException if a seed refuses this node for a reason that all members share, or all seeds refuse it
     * @throws IOException if no seed has admitted it in time; the message has the last answer of each
     */
    public ClusterSettings join(Duration patience) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        for (int round = 0; ; round++) {
            int refusals = 0;
            for (Address seed : settings.seeds()) {
                try {
                    Optional<ClusterSettings> found = ask(seed);
                    if (found.isEmpty()) {
                        continue;
                    }
                    ClusterSettings cluster = found.get();
                    LOG.info(
                            "{} admitted this node as {}, in ring {}",
                            seed,
                            cluster.node(),
                            cluster.ring().version());
                    return cluster;
                } catch (StatusRuntimeException failure) {
                    said.put(seed, words(failure));
                    switch (failure.getStatus().getCode()) {
                        // All members would give this answer.
                        case FAILED_PRECONDITION, INVALID_ARGUMENT -> throw refused(failure);
                        // This depends on the configuration of the member.
                        case PERMISSION_DENIED, UNIMPLEMENTED -> refusals++;
                        default -> {
                            // It may answer later.
                        }
                    }
                    if (refusals == settings.seeds().size()) {
                        throw refused(failure);
                    }
                } catch (IllegalArgumentException malformed) {
                    said.put(seed, "its answer cannot be read: " + malformed.getMessage());
                }
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("no seed has admitted this node in " + patience.toSeconds() + " s" + lastWords());
            }
            if (round % ROUNDS_PER_LINE == 0) {
                LOG.warn("no seed has admitted this node yet; asking again{}", lastWords());
            }
            Thread.sleep(BETWEEN_ROUNDS.toMillis());
        }
    }

    /** Empty if the seed's name has no address now. */
    private Optional<ClusterSettings> ask(Address seed) {
        HostLookup.Answer answer = HostLookup.findNow(seed.hostPort());
        said.put(seed, answer.problem());
        for (Iterator<InetSocketAddress> left = answer.addresses().iterator(); left.hasNext(); ) {
            try {
                return Optional.of(ask(left.next()));
            } catch (StatusRuntimeException failure) {
                if (!left.hasNext() || failure.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw failure;
                }
            }
        }
        return Optional.empty();
    }

    private ClusterSettings ask(InetSocketAddress seed) {
        NodeSettings.Addresses own = settings.addresses();
        ManagedChannel channel = DirectChannel.to(seed, security.toMember(), loop)
                .maxInboundMessageSize(MAX_ANSWER_BYTES)
                .build();
        try {
            JoinResponse response = MembershipServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join(JoinRequest.newBuilder()
                            .setUuid(uuid)
                            .setToken(settings.token())
                            .setClientAddress(own.client().toString())
                            .setPeerAddress(own.peer().toString())
                            .setAdminAddress(own.admin().advertised().toString())
                            .setDatacenter(settings.datacenter())
                            .setRack(settings.rack())
                            .setHost(settings.host())
                            .setWeight(settings.weight())
                            .setProtocolVersion(ClusterIdentity.PROTOCOL_VERSION)
                            .setLevel(Feature.LATEST_LEVEL)
                            .build());
            return ClusterSettings.of(response);
        } finally {
            channel.shutdownNow();
        }
    }

    private RefusedException refused(StatusRuntimeException failure) {
        return new RefusedException("the cluster does not admit this node" + lastWords(), failure);
    }

    private String lastWords() {
        StringJoiner words = new StringJoiner("; ", ": ", "").setEmptyValue("");
        said.forEach((seed, text) -> words.add(seed + ": " + text));
        return words.toString();
    }

    private static String words(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String reason = StatusMapping.reasonOf(failure);
        String description = String.valueOf(status.getDescription());
        if (!reason.isEmpty()) {
            return reason + ", " + description;
        }
        Optional<String> mismatch = Handshakes.mismatch(failure).map(found -> ConnectionEnd.withMember(found, failure));
        if (mismatch.isPresent()) {
            return "it " + mismatch.get();
        }
        String innermost = ConnectionEnd.rootCause(status);
        return innermost.contains("Connection refused")
                ? "connection refused: no node listens there"
                : status.getCode() == Status.Code.UNIMPLEMENTED
                        ? "this is no peer address of a node: join.seeds needs peer addresses (port 7401 by default)"
                        : status.getCode() + ", " + innermost;
    }
}
