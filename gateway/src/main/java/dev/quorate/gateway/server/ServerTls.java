package dev.quorate.gateway.server;

import dev.quorate.certificates.Credential;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** The certificate that the gateway shows to its clients. Thread-safe. */
public final class ServerTls {
    private volatile SSLContext context;

    public ServerTls(Credential credential) {
        context = contextOf(credential);
    }

    /** For new connections. */
    public void replace(Credential credential) {
        context = contextOf(credential);
    }

    SslHandler newHandler() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        SslHandler handler = new SslHandler(engine);
        handler.setHandshakeTimeout(Patience.SECONDS, TimeUnit.SECONDS);
        return handler;
    }

    private static SSLContext contextOf(Credential credential) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(credential.keyManagers().getKeyManagers(), new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException("the certificate cannot be used: " + unusable.getMessage(), unusable);
        }
    }
}
