package dev.quorate.certificates;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The period in which a certificate is valid. */
public record Validity(Instant start, Instant end) {
    private static final Duration WARNING = Duration.ofDays(21);

    public static Validity of(X509Certificate certificate) {
        return new Validity(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public boolean hasEnded(Instant now) {
        return now.isAfter(end);
    }

    /** True from 21 days before the end, or from the last quarter of a shorter life. */
    public boolean endsSoon(Instant now) {
        Duration left = Duration.between(now, end);
        return left.compareTo(WARNING) <= 0
                && left.compareTo(Duration.between(start, end).dividedBy(4)) <= 0;
    }

    /** Words that follow the certificate's name. */
    public String ending(Instant now) {
        return (hasEnded(now) ? "expired at " : "expires at ") + end;
    }
}
