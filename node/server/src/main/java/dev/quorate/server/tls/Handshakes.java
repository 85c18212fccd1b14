package dev.quorate.server.tls;

import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;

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

    /** The message of the innermost cause, in the operator's words where it is the usual one. */
    public static String innermost(Throwable thrown) {
        String message = "";
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        }
        return message.contains("unable to find valid certification path") ? "it is from another authority" : message;
    }
}
