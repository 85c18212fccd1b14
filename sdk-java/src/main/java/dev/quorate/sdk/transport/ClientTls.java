package dev.quorate.sdk.transport;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A client's side of TLS. Each handshake reads the authority and the client's certificate again, because programs run for longer than certificates are
 * valid. If that fails, for example between the replacement of a certificate and that of its key, the last good ones are used.
 */
public final class ClientTls {
    /** Reads files, or issues a certificate. */
    public interface Source<T> {
        T read() throws IOException;
    }

    private final Trust trust;
    private final @Nullable Identity identity;

    /**
     * @param own null for a client without a certificate
     * @throws IOException if the files cannot be used now
     */
    public ClientTls(Source<X509ExtendedTrustManager> authority, @Nullable Source<PrivateKeyEntry> own)
            throws IOException {
        trust = new Trust(new Latest<>(authority));
        identity = own == null ? null : new Identity(new Latest<>(own));
    }

    /** With the bundled BoringSSL where it runs, which encrypts faster. */
    SslContext context() {
        return context(CLibrary.ofThisProcess());
    }

    SslContext context(CLibrary library) {
        // Even the question whether BoringSSL is available loads it.
        return library == CLibrary.MUSL ? jdkContext() : build(GrpcSslContexts.forClient());
    }

    /** With the JDK's TLS, which unpacks no native library. */
    public SslContext jdkContext() {
        return build(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK));
    }

    private SslContext build(SslContextBuilder builder) {
        builder.trustManager(trust);
        if (identity != null) {
            builder.keyManager(identity);
        }
        try {
            // A resumed session would keep the identity of the certificate that it began with.
            SslContext context = builder.sessionTimeout(1).build();
            if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
                sessions.setSessionCacheEnabled(false);
            }
            return context;
        } catch (SSLException failed) {
            throw new IllegalStateException("cannot set up TLS: " + failed.getMessage(), failed);
        }
    }

    private static final class Latest<T> {
        private final Source<T> source;
        private T last;
        private boolean failing;

        Latest(Source<T> source) throws IOException {
            this.source = source;
            last = source.read();
        }

        synchronized T last() {
            return last;
        }

        synchronized T readAgain() {
            try {
                last = source.read();
                failing = false;
            } catch (IOException unusable) {
                if (!failing) {
                    LoggerFactory.getLogger("dev.quorate.sdk.QuorateClient")
                            .warn("{}; the earlier contents stay in use", unusable.getMessage());
                }
                failing = true;
            }
            return last;
        }
    }

    /** Only the check with an engine knows the host, so the others refuse. */
    private static final class Trust extends X509ExtendedTrustManager {
        private final Latest<X509ExtendedTrustManager> authority;

        Trust(Latest<X509ExtendedTrustManager> authority) {
            this.authority = authority;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            authority.readAgain().checkServerTrusted(chain, type, engine);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authority.last().getAcceptedIssuers();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw notUsed();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw notUsed();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw notUsed();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw notUsed();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw notUsed();
        }

        private static CertificateException notUsed() {
            return new CertificateException("only a server's certificate in a handshake of Netty is checked here");
        }
    }

    /** The handshakes of one client run on one thread, so chain and key are those that were read for the alias. */
    private static final class Identity extends X509ExtendedKeyManager {
        private final Latest<PrivateKeyEntry> own;

        Identity(Latest<PrivateKeyEntry> own) {
            this.own = own;
        }

        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
            PrivateKeyEntry present = own.readAgain();
            return Arrays.asList(keyTypes).contains(present.getPrivateKey().getAlgorithm()) ? "own" : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return Arrays.stream(own.last().getCertificateChain())
                    .map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.last().getPrivateKey();
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return new String[0];
        }

        @Override
        public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return new String[0];
        }
    }
}
