package dev.quorate.server.tls;

import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The times by which certificates are judged: that of the machine's clock, and the cluster's. They differ while the node has set its clock aside. Either
 * may then be the right one, since a node that was suspended learns the cluster's time only over a connection. So a peer's certificate is accepted if it
 * is valid at one of them, and the node's own is valid at both. That of a client must not have ended by the cluster's time. For any thread.
 */
final class CertificateTime implements InstantSource {
    /** Judges a certificate at one time. */
    interface Judgement {
        void at(Instant now) throws CertificateException;
    }

    /** A smaller difference is no reason to judge twice. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);

    /** The cluster's time at a moment of the monotonic clock. */
    private record TimeSample(Instant time, long nanos) {}

    private final InstantSource machine;
    private volatile @Nullable TimeSample latest;

    CertificateTime(InstantSource machine) {
        this.machine = machine;
    }

    void clusterHas(Instant now) {
        latest = new TimeSample(now, System.nanoTime());
    }

    /** The cluster's time; the machine's while the two agree, and until the node has a ring. */
    @Override
    public Instant instant() {
        return ofCluster(machine.instant());
    }

    Instant earlier() {
        Instant own = machine.instant();
        Instant agreed = ofCluster(own);
        return agreed.isBefore(own) ? agreed : own;
    }

    Instant later() {
        Instant own = machine.instant();
        Instant agreed = ofCluster(own);
        return agreed.isAfter(own) ? agreed : own;
    }

    /** The earliest time at which a certificate counts at that port. Once it has ended by this time, its connections end. */
    Instant earliestFor(Port port) {
        return port == Port.PEER ? earlier() : instant();
    }

    /** @throws CertificateException if the certificate passes at no time that counts at that port */
    void check(Port port, Judgement judgement) throws CertificateException {
        Instant own = machine.instant();
        Instant agreed = ofCluster(own);
        if (agreed.equals(own) || (port != Port.PEER && own.isBefore(agreed))) {
            judgement.at(agreed);
            return;
        }
        try {
            judgement.at(own);
        } catch (CertificateException refused) {
            judgement.at(agreed);
        }
    }

    private Instant ofCluster(Instant own) {
        TimeSample sample = latest;
        if (sample == null) {
            return own;
        }
        Instant carried = sample.time().plusNanos(System.nanoTime() - sample.nanos());
        return Duration.between(own, carried).abs().compareTo(NOTICEABLE) > 0 ? carried : own;
    }
}
