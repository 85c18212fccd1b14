package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.Role;
import dev.quorate.certificates.Subject;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * What a node presents and what it trusts, at one time.
 *
 * @param nodes patterns for the names of nodes; empty if the node has issued its certificate itself
 */
record NodeCertificate(Authority authority, Credential credential, List<String> nodes) {
    private static final Duration WARNING = Duration.ofDays(21);

    boolean isSelfIssued() {
        return nodes.isEmpty();
    }

    /** For a verified certificate. An operator's authority also serves others, so there the unit (OU) means nothing. */
    Caller.Kind kindOf(Subject subject) {
        if (!isSelfIssued()) {
            return nodes.stream().anyMatch(subject::isNamed) ? Caller.Kind.NODE : Caller.Kind.CLIENT;
        }
        Role role = subject.role();
        return role == Role.NODE ? Caller.Kind.NODE : role == Role.ADMIN ? Caller.Kind.ADMIN : Caller.Kind.CLIENT;
    }

    /** The certificate that an operator must replace first. A node renews the one that it has issued itself. */
    private X509Certificate firstToEnd() {
        return isSelfIssued()
                ? authority.issuer()
                : credential.chain().stream()
                        .min(Comparator.comparing(X509Certificate::getNotAfter))
                        .orElseThrow();
    }

    Instant end() {
        return firstToEnd().getNotAfter().toInstant();
    }

    /** Empty until 21 days before the end, or until the last quarter of a shorter life. */
    String warning(Instant now) {
        Duration quarter =
                Duration.between(firstToEnd().getNotBefore().toInstant(), end()).dividedBy(4);
        Duration left = Duration.between(now, end());
        if (left.compareTo(WARNING) > 0 || left.compareTo(quarter) > 0) {
            return "";
        }
        String when = (left.isNegative() ? " expired at " : " expires at ") + end();
        return isSelfIssued()
                ? "the authority in tls.ca" + when + ": add a new one with kvctl cert ca --add-to"
                : "the certificate in tls.certificate" + when + ": replace the file; no restart is needed";
    }
}
