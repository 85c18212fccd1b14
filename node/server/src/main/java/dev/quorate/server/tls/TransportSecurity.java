package dev.quorate.server.tls;

import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.Security;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.system.LogRateLimits;
import dev.quorate.server.system.SystemClock;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which connections of a node are encrypted. A node without {@code tls} speaks plaintext. One with it speaks TLS, and also plaintext
 *
 * <ul>
 *   <li>before it has a ring: only from loopback, and not on the peer port, to tell {@code cluster init} which files it needs;
 *   <li>while its ring allows plaintext: with loopback, and with other machines if it has {@code insecure: true};
 *   <li>once its ring requires TLS: never.
 * </ul>
 *
 * Only the first loop calls {@link #follow} and {@link #followTime}; the rest is for any thread.
 */
public final class TransportSecurity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransportSecurity.class);
    private static final Duration REMINDER = Duration.ofHours(1);
    private static final Duration TIME_INTERVAL = Duration.ofSeconds(1);
    private static final int MOST_CLIENT_WARNINGS = 20;

    /** Plaintext connections end this long after they were ruled out, so that answers under way arrive. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final @Nullable CurrentTls tls;
    private final boolean insecure;
    private final EventLoop loop;
    private final OpenConnections connections = new OpenConnections();
    private final LongAdder refusals = new LongAdder();
    private final LogRateLimits refusalLines = new LogRateLimits(new SystemClock());
    private BiConsumer<String, String> audit = (address, reason) -> {};

    /** Null before the node has a ring. */
    private volatile @Nullable Security rule;

    private List<ClusterLink> links = List.of();

    private TransportSecurity(@Nullable CurrentTls tls, boolean insecure, EventLoop loop, Metrics metrics) {
        this.tls = tls;
        this.insecure = insecure;
        this.loop = loop;
        metrics.gauge("tls_connections_refused_total", "Failed handshakes and refused plaintext", refusals::sum);
        metrics.gauge(
                "tls_certificate_expires_seconds",
                "Until a certificate must be replaced; -1 without TLS",
                () -> tls == null ? -1 : tls.secondsLeft());
        metrics.gauge(
                "tls_certificate_warnings",
                "Above 0 if a certificate expires soon, or cannot be reloaded",
                () -> tls == null ? 0 : tls.warnings().size());
        metrics.gauge(
                "tls_client_certificates_expiring",
                "Users whose client certificate expires soon",
                () -> tls == null
                        ? 0
                        : connections.endingCertificates(tls.time().instant()).size());
    }

    /** @throws IOException if the files of {@code tls} cannot be used */
    public static TransportSecurity open(NodeSettings settings, CertificateClock clock, EventLoop loop, Metrics metrics)
            throws IOException {
        CurrentTls tls = settings.tls().isEmpty() ? null : new CurrentTls(settings, clock);

        return new TransportSecurity(tls, settings.insecure(), loop, metrics);
    }

    /** That of a node without {@code tls}. */
    public static TransportSecurity none(EventLoop loop, Metrics metrics) {
        return new TransportSecurity(null, false, loop, metrics);
    }

    /** Checks the files of {@code tls} as a start would, and returns the warnings that it would log. */
    public static List<String> check(NodeSettings settings) throws IOException {
        if (settings.tls().isEmpty()) {
            return List.of();
        }
        Instant now = Instant.now();
        NodeCertificate own = new CertificateFiles(settings).load(now);
        return Stream.concat(own.warnings(now).stream(), own.remarks(now).stream())
                .toList();
    }

    /** Reloads and renews certificates until {@link #close}. */
    public void watchFiles() {
        if (tls != null) {
            tls.start();
        }
    }

    public boolean hasTls() {
        return tls != null;
    }

    /** Whether the configuration has {@code insecure: true}. */
    public boolean isInsecure() {
        return insecure;
    }

    /** Whether those who hold the node's {@code tls.ca} can issue themselves the certificate of an admin. */
    public boolean knowsAdminCertificates() {
        return tls != null && tls.contexts().own.isSelfIssued();
    }

    /** Call before the node listens as a member, and at each change of the ring. */
    public void follow(RingState ring) {
        if (rule == null) {
            loop.execute(this::remind);
        }
        if (rule != ring.security() && tls != null) {
            loop.after(GRACE, () -> connections.close(each -> !each.caller.encrypted() && !takesPlaintext(each)));
        }
        rule = ring.security();
        if (tls != null && !links.equals(ring.links())) {
            links = ring.links();
            tls.trust(links);
            connections.close(each -> each.caller.kind() == Caller.Kind.LINKED);
        }
    }

    /** Lets certificates be judged by the cluster's time, so that a wrong clock neither cuts this node off nor admits an expired client. Call once, on the first loop. */
    public void followTime(Clock cluster) {
        if (tls != null && tls.clock().followsCluster()) {
            tls.time().clusterHas(Instant.ofEpochMilli(cluster.wallMillis()));
            loop.after(TIME_INTERVAL, () -> followTime(cluster));
        }
    }

    /** Why this node cannot be a member of its ring; empty if it can. */
    public String objection() {
        return tls == null && rule == Security.TLS
                ? "the cluster requires TLS, and this node has none: set tls.ca in its configuration"
                : "";
    }

    public ServerCredentials listening(Port port) {
        return InternalNettyServerCredentials.create(new HeaderTableLimit(
                tls == null ? InternalProtocolNegotiators.serverPlaintext() : new PortNegotiator(port, this, tls)));
    }

    /** TLS with this node's certificate; plaintext if it has none. */
    public ChannelCredentials toMember() {
        return tls == null
                ? InsecureChannelCredentials.create()
                : NettySslContextChannelCredentials.create(tls.contexts().toMembers());
    }

    /**
     * As {@link #toMember}, for another cluster.
     *
     * @param link without a cluster id while it is being added
     * @throws IOException if its authority cannot be read
     */
    public ChannelCredentials toCluster(ClusterLink link) throws IOException {
        if (tls == null) {
            return InsecureChannelCredentials.create();
        }
        TlsContexts contexts = tls.contexts();
        return NettySslContextChannelCredentials.create(
                link.clusterId().isEmpty() ? contexts.toProbe(link) : contexts.to(link));
    }

    /** Whether a node with TLS may also speak plaintext with that machine. */
    public boolean allowsPlaintextWith(InetAddress host) {
        return rule == Security.PLAINTEXT_ALLOWED && (insecure || host.isLoopbackAddress());
    }

    boolean takesPlaintext(AcceptedConnection connection) {
        return rule == null
                ? connection.port != Port.PEER && connection.host().isLoopbackAddress()
                : allowsPlaintextWith(connection.host());
    }

    /** For a connection that is not allowed in plaintext. */
    public String whyNoPlaintext() {
        return rule == Security.PLAINTEXT_ALLOWED
                ? "plaintext with other machines needs 'insecure: true' until kvctl cluster secure"
                : "this node requires TLS";
    }

    /** @param audit receives the address and the reason of each refused connection */
    public void onRefusal(BiConsumer<String, String> audit) {
        this.audit = audit;
    }

    void refused(AcceptedConnection connection, String reason) {
        refusals.increment();
        audit.accept(connection.host().getHostAddress(), reason);
        if (refusalLines.permits(connection.host())) {
            LOG.warn(
                    "refused a connection from {} to the {} port: {}",
                    connection.host().getHostAddress(),
                    connection.port.name().toLowerCase(Locale.ROOT),
                    reason);
        }
    }

    public OpenConnections connections() {
        return connections;
    }

    /** Certificates near their end, and changed files that are not in use. */
    public List<String> warnings() {
        if (tls == null) {
            return List.of();
        }
        Instant now = tls.time().instant();
        Stream<String> ofClients = connections.endingCertificates(now).entrySet().stream()
                .sorted(Comparator.comparing(user -> user.getValue().end()))
                .limit(MOST_CLIENT_WARNINGS)
                .map(user -> "the client certificate of " + user.getKey().replaceAll("\\p{Cc}", "?") + " "
                        + user.getValue().ending(now) + ": give that client a new one");
        return Stream.concat(tls.warnings().stream(), ofClients).toList();
    }

    private void remind() {
        warnings().forEach(warning -> LOG.warn("{}", warning));
        if (insecure && rule != Security.TLS) {
            LOG.warn("'insecure: true' lets other machines connect without encryption: see docs/operate/security.md");
        } else if (tls != null && rule != Security.TLS) {
            LOG.warn(
                    "the cluster is not secure yet, and callers without credentials may be admins: run kvctl cluster secure");
        }
        loop.after(REMINDER, this::remind);
    }

    @Override
    public void close() {
        if (tls != null) {
            tls.stop();
        }
    }
}
