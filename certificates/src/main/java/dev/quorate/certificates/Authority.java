package dev.quorate.certificates;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code ca.pem} or {@code ca.crt}. All its certificates are trusted, and the first one with a key issues.
 *
 * <p>If a second one has a key, it vouches for the first in every chain. So while the authority is being changed, a new certificate is accepted by those who
 * trust only the former authority and by those who trust only the new one.
 */
public final class Authority {
    public static final Duration NODE_LIFE = Duration.ofDays(30);
    public static final Duration ADMIN_LIFE = Duration.ofHours(1);

    private static final Duration OWN_LIFE = Duration.ofDays(3653);
    private static final int LONGEST_NAME = 64;
    private static final Comparator<X509Certificate> BY_END = Comparator.comparing(X509Certificate::getNotAfter);

    private final List<X509Certificate> trusted;
    private final List<Credential> issuers;

    private Authority(List<X509Certificate> trusted, List<Credential> issuers) {
        this.trusted = List.copyOf(trusted);
        this.issuers = List.copyOf(issuers);
    }

    /** A new authority for ten years. */
    public static Authority create(Instant now) {
        KeyPair keys = Keys.generate();
        List<X509Certificate> certificate = List.of(CertificateWriter.selfSigned(keys, now, OWN_LIFE));
        return new Authority(certificate, List.of(new Credential(certificate, keys.getPrivate())));
    }

    public static Authority read(Path file) throws PemException {
        return of(file.toString(), Pem.read(file));
    }

    /** @param source names the file in errors */
    public static Authority of(String source, Pem pem) throws PemException {
        if (pem.certificates().isEmpty()) {
            throw new PemException(source + " holds no certificate: kvctl cert ca creates a CA");
        }
        List<Credential> issuers = new ArrayList<>();
        for (X509Certificate certificate : pem.certificates()) {
            for (PrivateKey key : pem.keys()) {
                if (!Keys.belongs(key, certificate)) {
                    continue;
                }
                if (certificate.getBasicConstraints() < 0) {
                    throw new PemException(source + " holds the key of " + certificate.getSubjectX500Principal()
                            + ", which is no CA: name the file of the CA that issued it");
                }
                issuers.add(new Credential(List.of(certificate), key));
                break;
            }
        }
        if (issuers.isEmpty() && !pem.keys().isEmpty()) {
            throw new PemException(
                    "the key in " + source + " belongs to none of its certificates: copy the whole file again");
        }
        return new Authority(pem.certificates(), issuers);
    }

    /** Trusts the certificates of both. This one issues, if it can. */
    public Authority before(Authority former) {
        return new Authority(
                Stream.concat(trusted.stream(), former.trusted.stream()).toList(),
                Stream.concat(issuers.stream(), former.issuers.stream()).toList());
    }

    /** Only the one that issues. */
    public Authority withoutOthers() {
        return new Authority(List.of(issuer()), List.of(issuing()));
    }

    /** Only those whose key is in the file. Others were appended, and also serve people who have no say in this cluster. */
    public Authority withKeys() {
        return new Authority(issuers.stream().map(Credential::certificate).toList(), issuers);
    }

    /** Only those that {@link #create} has made, for a file without keys; empty if it has none. */
    public Optional<Authority> ofClusters() {
        List<X509Certificate> made =
                trusted.stream().filter(CertificateWriter::isNamedAsOwn).toList();
        return made.isEmpty() ? Optional.empty() : Optional.of(new Authority(made, List.of()));
    }

    /** Whether it trusts that authority, or a renewal of it with the same key. */
    public boolean trustsKeyOf(X509Certificate authority) {
        return trusted.stream().anyMatch(each -> each.getPublicKey().equals(authority.getPublicKey()));
    }

    /**
     * The trusted certificate at whose end the trust in a client's chain ends, which may be in the past. Of several authorities that accept the chain, the
     * one that lasts longest counts. Empty if none accepts it.
     */
    public Optional<X509Certificate> anchorOf(List<X509Certificate> chain) {
        return anchorOf(chain, Instant.now());
    }

    /** The same for a chain that must be valid at that time. */
    public Optional<X509Certificate> anchorOf(List<X509Certificate> chain, Instant now) {
        return trusted.stream()
                .filter(anchor -> accepts(anchor, chain, now))
                .map(this::firstToEndFrom)
                .max(BY_END);
    }

    /** Whether an authority that has not expired accepts a client's chain. */
    public boolean vouchesFor(List<X509Certificate> chain, Instant now) {
        return anchorOf(chain, now)
                .filter(anchor -> !Validity.of(anchor).hasEnded(now))
                .isPresent();
    }

    private static boolean accepts(X509Certificate anchor, List<X509Certificate> chain, Instant now) {
        X500Principal name = anchor.getSubjectX500Principal();
        if (chain.stream()
                .noneMatch(each ->
                        name.equals(each.getIssuerX500Principal()) || name.equals(each.getSubjectX500Principal()))) {
            return false;
        }
        try {
            trustManager(List.of(anchor), now).checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    /** Of a trusted certificate and those above it in this file: an intermediate ends with its root. */
    public X509Certificate firstToEndFrom(X509Certificate anchor) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(anchor);
        while (next.isPresent() && !path.contains(next.get())) {
            path.add(next.get());
            next = issuerOf(next.get());
        }
        return Collections.min(path, BY_END);
    }

    private Optional<X509Certificate> issuerOf(X509Certificate certificate) {
        X500Principal name = certificate.getIssuerX500Principal();
        return name.equals(certificate.getSubjectX500Principal())
                ? Optional.empty()
                : trusted.stream()
                        .filter(each -> name.equals(each.getSubjectX500Principal()) && hasSigned(each, certificate))
                        .max(BY_END);
    }

    /** Nodes refuse all that an expired authority issues. */
    public void requireUnexpired(String source, Instant now) throws PemException {
        Validity validity = Validity.of(firstToEndFrom(issuer()));
        if (validity.hasEnded(now)) {
            throw new PemException("the CA in " + source + " expired at " + validity.end()
                    + ": add a new one with kvctl cert ca --add-to " + source + ", and copy the file to all nodes");
        }
    }

    public List<X509Certificate> trusted() {
        return trusted;
    }

    /** Whether the file holds a key. Without one, all that issues throws {@link IllegalStateException}. */
    public boolean canIssue() {
        return !issuers.isEmpty();
    }

    /** The certificate that issues. */
    public X509Certificate issuer() {
        return issuing().certificate();
    }

    /** @param hosts names and addresses; the first is also the common name */
    public Credential issueNode(List<String> hosts, Instant now) {
        return issueNode(hosts, now, now);
    }

    /** For a node that knows only that the present lies between two times. */
    public Credential issueNode(List<String> hosts, Instant earliest, Instant latest) {
        String name =
                hosts.get(0).substring(0, Math.min(LONGEST_NAME, hosts.get(0).length()));
        return issue(new Subject(Role.NODE, name, hosts), earliest, NODE_LIFE.plus(Duration.between(earliest, latest)));
    }

    /** @param name appears in the audit log */
    public Credential issueAdmin(String name, Instant now) {
        return issue(new Subject(Role.ADMIN, name, List.of()), now, ADMIN_LIFE);
    }

    public Credential issueClient(String user, Instant now, Duration life) {
        return issue(new Subject(Role.CLIENT, user, List.of()), now, life);
    }

    private Credential issue(Subject subject, Instant now, Duration life) {
        KeyPair keys = Keys.generate();
        List<X509Certificate> chain = new ArrayList<>();
        chain.add(new CertificateWriter(issuing(), now, life).leaf(subject, keys.getPublic()));
        if (issuers.size() > 1) {
            chain.add(new CertificateWriter(issuers.get(1), now, life).crossSigned(issuer()));
        }
        return new Credential(chain, keys.getPrivate());
    }

    private Credential issuing() {
        if (issuers.isEmpty()) {
            throw new IllegalStateException("the CA has no key");
        }
        return issuers.get(0);
    }

    /** Whether the certificate that issues now has signed it. */
    public boolean issued(Credential credential) {
        return canIssue() && hasSigned(issuer(), credential.certificate());
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException another) {
            return false;
        }
    }

    /** Accepts valid chains that lead to one of the certificates. The JDK ignores the dates of that one: see {@link #vouchesFor}. */
    public X509ExtendedTrustManager trustManager() {
        return trustManager(trusted, null);
    }

    /** The same for chains that are valid at that time, whatever the machine's clock says. */
    public X509ExtendedTrustManager trustManagerAt(Instant now) {
        return trustManager(trusted, now);
    }

    /** @param now null for the time of each check */
    private static X509ExtendedTrustManager trustManager(List<X509Certificate> trusted, @Nullable Instant now) {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (X509Certificate certificate : trusted) {
                store.setCertificateEntry("authority " + store.size(), certificate);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            if (now == null) {
                managers.init(store);
            } else {
                PKIXBuilderParameters parameters = new PKIXBuilderParameters(store, null);
                // As without parameters, where only this property turns it on.
                parameters.setRevocationEnabled(Boolean.getBoolean("com.sun.net.ssl.checkRevocation"));
                parameters.setDate(Date.from(now));
                managers.init(new CertPathTrustManagerParameters(parameters));
            }
            return (X509ExtendedTrustManager) managers.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("this Java cannot verify certificates: " + failed.getMessage(), failed);
        }
    }

    /** Each certificate, followed by its key if it has one. */
    public String pem() {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : trusted) {
            text.append(issuers.stream()
                    .filter(issuer -> issuer.certificate().equals(certificate))
                    .findFirst()
                    .map(Credential::pem)
                    .orElseGet(() -> Pem.text(List.of(certificate))));
        }
        return text.toString();
    }

    /** The certificates without keys, for clients. */
    public String publicPem() {
        return Pem.text(trusted);
    }
}
