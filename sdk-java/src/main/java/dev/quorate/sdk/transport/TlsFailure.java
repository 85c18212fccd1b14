package dev.quorate.sdk.transport;

import io.grpc.Status;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Why client and node did not agree on TLS. Netty, the JDK and BoringSSL each have their own words for these causes. */
public record TlsFailure(Kind kind, String text) {
    /** What has to be corrected. */
    public enum Kind {
        /** The client spoke TLS and the node did not. */
        NODE_WITHOUT_TLS,
        /** The client spoke plaintext and the node does not accept it. */
        TLS_REQUIRED,
        /** The node's certificate is of another authority, for another host, or not valid now. */
        NODE_CERTIFICATE,
        /** The node ended the handshake. */
        REFUSED
    }

    /** Null if TLS is not the cause. */
    public static @Nullable TlsFailure of(Status status) {
        TlsFailure found = null;
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            // Netty quotes the first bytes from the server: here those of a TLS alert.
            if (message.contains("Hex dump") && message.contains(": 1503")) {
                return new TlsFailure(Kind.TLS_REQUIRED, "the node requires TLS");
            }
            if (message.contains("not an SSL/TLS record")) {
                return new TlsFailure(Kind.NODE_WITHOUT_TLS, "the node does not speak TLS");
            }
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return new TlsFailure(
                        Kind.NODE_CERTIFICATE,
                        "the node's certificate is not valid now, by this machine's clock (" + message + ")");
            }
            if (cause instanceof CertificateException && (found == null || found.kind == Kind.REFUSED)) {
                found = new TlsFailure(
                        Kind.NODE_CERTIFICATE,
                        message.startsWith("No ") && (message.contains("matching") || message.contains("names present"))
                                ? "the node's certificate is not for this host (" + message + ")"
                                : "the node's certificate is not signed by the given CA");
            } else if (cause instanceof SSLException && found == null) {
                found = new TlsFailure(
                        Kind.REFUSED,
                        message.toLowerCase(Locale.ROOT).matches("(?s).*alert.*(certificate|unknown_ca).*")
                                ? "the node refused this client's certificate (" + message + ")"
                                : "the TLS handshake failed (" + message + ")");
            }
        }
        return found;
    }
}
