package dev.quorate.server.tls;

import java.time.Duration;
import java.time.InstantSource;

/**
 * The machine's clock for certificates, and how often a node looks at it. The periods are no settings; only tests shorten them.
 *
 * @param reloadInterval between two looks at the files of {@code tls}, and at the age of a certificate that the node has issued itself
 * @param expiryInterval at most between two looks at the end of a connection's certificate, since timers do not notice that the clock was set, or that
 *     the machine was suspended
 * @param followsCluster false only in tests that move the time, since they cannot move that of the cluster
 */
public record CertificateClock(
        InstantSource machine, Duration reloadInterval, Duration expiryInterval, boolean followsCluster) {
    public static final CertificateClock SYSTEM =
            new CertificateClock(InstantSource.system(), Duration.ofSeconds(5), Duration.ofMinutes(1), true);
}
