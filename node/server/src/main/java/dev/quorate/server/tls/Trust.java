package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Subject;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.BiPredicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts the nodes of one authority. It takes the place of the check of the host name: nodes reach each other through addresses from the ring, seeds and
 * proxies, and the greeting shows which node has answered.
 */
final class Trust extends X509ExtendedTrustManager {
    /** What the JDK calls the key exchange of TLS 1.3. */
    static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final Authority authority;
    private final CertificateTime time;
    private final BiPredicate<List<X509Certificate>, Instant> isNode;

    Trust(Authority authority, CertificateTime time, BiPredicate<List<X509Certificate>, Instant> isNode) {
        this.authority = authority;
        this.time = time;
        this.isNode = isNode;
    }

    boolean accepts(X509Certificate[] chain) {
        try {
            checkServerTrusted(chain, ANY_KEY_EXCHANGE);
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        time.check(Port.PEER, now -> checkNode(chain, now));
    }

    private void checkNode(X509Certificate[] chain, Instant now) throws CertificateException {
        authority.trustManagerAt(now).checkServerTrusted(chain, ANY_KEY_EXCHANGE);
        if (!authority.vouchesFor(List.of(chain), now)) {
            throw new CertificateException("its CA has expired, or it does not allow clientAuth");
        }
        Subject subject = Subject.of(chain[0]);
        if (!isNode.test(List.of(chain), now)) {
            throw new CertificateException(
                    chain[0].getSubjectX500Principal() + " for " + subject.hosts() + " is no node of that cluster");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.trusted().toArray(X509Certificate[]::new);
    }
}
