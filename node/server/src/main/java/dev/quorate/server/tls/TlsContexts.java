package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Pem;
import dev.quorate.certificates.PemException;
import dev.quorate.certificates.Role;
import dev.quorate.certificates.Subject;
import dev.quorate.certificates.Validity;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.HostPort;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configurations of TLS for one certificate and one list of links. New connections use the newest; open ones keep theirs. */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);
    private static final String PROTOCOL = "TLSv1.3";

    final NodeCertificate own;
    final List<ClusterLink> links;

    private final CertificateTime time;
    private final KeyManagerFactory keys;
    private final Trust members;
    private final Authority withLinks;
    // By the number of the cluster; only links with an authority of their own.
    private final Map<Integer, Trust> linked = new HashMap<>();
    private final Map<Integer, SslContext> toLinked = new HashMap<>();
    private final SslContext forClients;
    private final SslContext forPeers;
    private final SslContext toMembers;

    TlsContexts(NodeCertificate own, List<ClusterLink> links, CertificateTime time) {
        this.time = time;
        this.own = own;
        this.links = links;
        this.keys = own.credential().keyManagers();
        this.members = new Trust(
                own.ofMembers(), time, (chain, now) -> own.kindOf(Subject.of(chain.get(0))) == Caller.Kind.NODE);
        this.toMembers = client(members, true);
        this.forClients = server(own.authority(), Port.CLIENT);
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
        this.withLinks = all;
        this.forPeers = server(all, Port.PEER);
    }

    static Authority authorityOf(ClusterLink link) throws PemException {
        String source = "the CA of link " + link.name();
        return Authority.of(source, Pem.parse(source, link.authority().unsafeArray()));
    }

    /** Beside a cluster's own authority, an appended one cannot name the role of a node. */
    private Trust nodesOf(ClusterLink link, Authority theirs) {
        Authority namesRoles = theirs.ofClusters().orElse(theirs);
        return new Trust(theirs, time, (chain, now) -> {
            Subject subject = Subject.of(chain.get(0));
            return isNodeOf(
                    link,
                    namesRoles.vouchesFor(chain, now)
                            ? subject
                            : new Subject(Role.CLIENT, subject.name(), subject.hosts()));
        });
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

    /**
     * The period of the certificate that ends first, of a caller's chain and its authority.
     *
     * @throws CertificateException if the chain is not valid now. A handshake checks neither the dates of the authority, nor a session that it resumes
     */
    Validity validityOf(List<X509Certificate> chain, Port port, Instant now) throws CertificateException {
        X509Certificate anchor = (port == Port.PEER ? withLinks : own.authority())
                .anchorOf(chain, now)
                .orElseThrow(
                        () -> new CertificateException(chain.get(0).getSubjectX500Principal() + " is no longer valid"));
        for (X509Certificate needed : List.of(chain.get(0), anchor)) {
            if (Validity.of(needed).hasEnded(now)) {
                throw new CertificateException(needed.getSubjectX500Principal() + " "
                        + Validity.of(needed).ending(now));
            }
        }
        // An accepted chain may hold expired certificates that it does not need.
        return Stream.concat(chain.stream(), Stream.of(anchor))
                .map(Validity::of)
                .filter(validity -> !validity.hasEnded(now))
                .min(Comparator.comparing(Validity::end))
                .orElseThrow();
    }

    /** @param shown a chain that has passed {@link #validityOf} */
    Caller callerOf(List<X509Certificate> shown, Port port, Instant now) {
        X509Certificate[] chain = shown.toArray(X509Certificate[]::new);
        Subject subject = Subject.of(chain[0]);
        if (port != Port.PEER) {
            if (own.isSelfIssued() && !own.ofMembers().vouchesFor(shown, now)) {
                return new Caller(true, Caller.Kind.FOREIGN_CLIENT, subject.name());
            }
            Caller.Kind claimed = own.kindOf(subject);
            // A node is an admin, and a client may have been given the name of one.
            boolean proven = claimed != Caller.Kind.NODE || members.accepts(chain);
            return new Caller(true, proven ? claimed : Caller.Kind.CLIENT, subject.name());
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

    private SslContext server(Authority trusted, Port port) {
        return build(GrpcSslContexts.configure(SslContextBuilder.forServer(keys))
                .trustManager(new CallerTrust(trusted, port, time))
                // A resumed session shows the certificate that it began with. BoringSSL issues no tickets here, but the
                // JDK's TLS does.
                .sessionTimeout(1)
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
