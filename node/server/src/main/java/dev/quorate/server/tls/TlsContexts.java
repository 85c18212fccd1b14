package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Pem;
import dev.quorate.certificates.PemException;
import dev.quorate.certificates.Role;
import dev.quorate.certificates.Subject;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.HostPort;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configurations of TLS for one certificate and one list of links. New connections use the newest; open ones keep theirs. */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);
    private static final String PROTOCOL = "TLSv1.3";

    final NodeCertificate own;
    final List<ClusterLink> links;

    private final KeyManagerFactory keys;
    private final Trust members;
    // By the number of the cluster; only links with an authority of their own.
    private final Map<Integer, Trust> linked = new HashMap<>();
    private final Map<Integer, SslContext> toLinked = new HashMap<>();
    private final SslContext forClients;
    private final SslContext forPeers;
    private final SslContext toMembers;

    TlsContexts(NodeCertificate own, List<ClusterLink> links) {
        this.own = own;
        this.links = links;
        this.keys = own.credential().keyManagers();
        this.members = new Trust(own.authority(), subject -> own.kindOf(subject) == Caller.Kind.NODE);
        this.toMembers = client(members, true);
        this.forClients = server(own.authority());
        Authority all = own.authority();
        for (ClusterLink link : links) {
            try {
                if (!link.authority().isEmpty()) {
                    Authority theirs = authorityOf(link);
                    all = all.before(theirs);
                    Trust nodes = nodesOf(link, theirs);
                    linked.put(link.number(), nodes);
                    toLinked.put(link.number(), client(nodes, true));
                }
            } catch (PemException unreadable) {
                LOG.error("{}: add the link again with --link-ca", unreadable.getMessage());
            }
        }
        this.forPeers = linked.isEmpty() ? forClients : server(all);
    }

    static Authority authorityOf(ClusterLink link) throws PemException {
        String source = "the authority of link " + link.name();
        return Authority.of(source, Pem.parse(source, link.authority().unsafeArray()));
    }

    private static Trust nodesOf(ClusterLink link, Authority theirs) {
        return new Trust(theirs, subject -> isNodeOf(link, subject));
    }

    /** Nodes that issue their certificates name their role. Of an operator's authority, the servers at the link's addresses count. */
    static boolean isNodeOf(ClusterLink link, Subject subject) {
        return subject.role() == Role.NODE
                || link.addresses().stream()
                        .anyMatch(address ->
                                subject.isValidFor(HostPort.parse(address).host()));
    }

    SslContext listening(Port port) {
        return port == Port.PEER ? forPeers : forClients;
    }

    SslContext toMembers() {
        return toMembers;
    }

    /** A link without an authority leads to a cluster with the same one. */
    SslContext to(ClusterLink link) {
        return toLinked.getOrDefault(link.number(), toMembers);
    }

    /** Without this node's certificate: before both clusters have added the link, the other one would refuse it. */
    SslContext toProbe(ClusterLink unknown) throws PemException {
        return client(unknown.authority().isEmpty() ? members : nodesOf(unknown, authorityOf(unknown)), false);
    }

    /** @param session after its handshake with {@link #listening} */
    Caller callerOf(SSLSession session, Port port) {
        X509Certificate[] chain;
        try {
            chain = Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException none) {
            return Caller.WITHOUT_CERTIFICATE;
        }
        Subject subject = Subject.of(chain[0]);
        if (port != Port.PEER) {
            Caller.Kind kind = own.kindOf(subject);
            // A node is an admin, and a client may have been given the name of one.
            return new Caller(
                    true,
                    kind == Caller.Kind.NODE && !members.accepts(chain) ? Caller.Kind.CLIENT : kind,
                    subject.name());
        }
        // The handshake does not say which of the authorities has accepted it.
        if (members.accepts(chain)) {
            return new Caller(true, Caller.Kind.NODE, subject.name());
        }
        Set<Integer> numbers = new TreeSet<>();
        linked.forEach((number, trust) -> {
            if (trust.accepts(chain)) {
                numbers.add(number);
            }
        });
        return new Caller(true, numbers.isEmpty() ? Caller.Kind.NONE : Caller.Kind.LINKED, subject.name(), numbers);
    }

    private SslContext server(Authority trusted) {
        return build(GrpcSslContexts.configure(SslContextBuilder.forServer(keys))
                .trustManager(trusted.trustManager())
                .clientAuth(ClientAuth.OPTIONAL));
    }

    private SslContext client(Trust trust, boolean showsCertificate) {
        SslContextBuilder builder = GrpcSslContexts.forClient().trustManager(trust);
        return build(showsCertificate ? builder.keyManager(keys) : builder);
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return builder.protocols(PROTOCOL).build();
        } catch (SSLException unusable) {
            throw new IllegalStateException("TLS cannot be set up: " + unusable.getMessage(), unusable);
        }
    }
}
