package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Accepts the callers of one authority at a listening port, as the JDK does, but at the times that {@link CertificateTime} chooses. */
final class CallerTrust extends X509ExtendedTrustManager {
    private final Authority authority;
    private final Port port;
    private final CertificateTime time;

    CallerTrust(Authority authority, Port port, CertificateTime time) {
        this.authority = authority;
        this.port = port;
        this.time = time;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        time.check(port, now -> authority.trustManagerAt(now).checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        time.check(port, now -> authority.trustManagerAt(now).checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        time.check(port, now -> authority.trustManagerAt(now).checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("a listening port trusts no servers");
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
    public X509Certificate[] getAcceptedIssuers() {
        return authority.trusted().toArray(X509Certificate[]::new);
    }
}
