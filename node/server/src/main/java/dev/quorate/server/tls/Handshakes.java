package dev.quorate.server.tls;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads from a failed connection whether TLS was the cause. BoringSSL and the JDK say so only in their messages. */
public final class Handshakes {
    /** The answer to plaintext where only TLS is taken: the alert {@code protocol_version}. Netty's clients quote its first five bytes. */
    static final String ALERT_HEX = "15030300020246";

    /** Why two ends did not agree; the text follows the address of the other one. */
    public enum Mismatch {
        NO_TLS("does not speak TLS"),
        REQUIRES_TLS("requires TLS"),
        UNTRUSTED("shows a certificate that this node does not accept"),
        DISTRUSTS("does not accept the certificate of this node");

        private final String text;

        Mismatch(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private Handshakes() {}

    public static Optional<Mismatch> mismatch(Throwable thrown) {
        Optional<Mismatch> found = Optional.empty();
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (message.contains("first 5 bytes: " + ALERT_HEX.substring(0, 10))) {
                return Optional.of(Mismatch.REQUIRES_TLS);
            }
            if (message.contains("not an SSL/TLS record") || message.contains("WRONG_VERSION_NUMBER")) {
                return Optional.of(Mismatch.NO_TLS);
            }
            if (cause instanceof CertificateException) {
                return Optional.of(Mismatch.UNTRUSTED);
            }
            if (cause instanceof SSLException && (message.contains("_ALERT_") || message.contains("fatal alert"))) {
                found = Optional.of(Mismatch.DISTRUSTS);
            }
        }
        return found;
    }

    /** The certificates that the other end has shown, if any. */
    static List<X509Certificate> chainOf(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** Why the handshake of a caller has failed, for the log. */
    static String whyRefused(Throwable thrown) {
        String message = innermost(thrown);
        if (Stream.of("UNSUPPORTED_PROTOCOL", "Client requested protocol", "client supported protocol versions")
                .anyMatch(message::contains)) {
            return "the caller offers only older versions of TLS, and this node requires TLS 1.3: enable it in the client or proxy";
        }
        return message.replace("NotAfter:", "the caller's certificate expired at")
                .replace("NotBefore:", "the caller's certificate is valid only from");
    }

    /** Whether the caller has closed during the handshake. Until it has keys, its alert is not encrypted, and so too short for BoringSSL. */
    static boolean isAbandoned(Throwable thrown) {
        return thrown instanceof ClosedChannelException || innermost(thrown).contains("BAD_PACKET_LENGTH");
    }

    /** The message of the innermost cause, in the operator's words where it is the usual one. */
    public static String innermost(Throwable thrown) {
        String message = "";
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        }
        return message.contains("unable to find valid certification path") ? "it is from another CA" : message;
    }
}
