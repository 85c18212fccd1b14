package dev.quorate.server.app;

import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.server.grpc.monitoring.ClusterPoll;
import dev.quorate.server.tls.CertificateClock;
import java.time.Duration;

/**
 * The times of a node that are no settings. Only tests change them.
 *
 * @param reportPatience for the load of another member, without which a starting node does not warm up
 * @param peersPatience for the first answer of each peer, after which a start goes on without it
 */
record NodeTiming(
        LifecycleConfig lifecycle, CertificateClock certificates, Duration reportPatience, Duration peersPatience) {
    static final NodeTiming DEFAULTS = new NodeTiming(
            LifecycleConfig.DEFAULTS, CertificateClock.SYSTEM, ClusterPoll.PATIENCE, Duration.ofSeconds(3));

    NodeTiming with(LifecycleConfig other) {
        return new NodeTiming(other, certificates, reportPatience, peersPatience);
    }

    NodeTiming with(CertificateClock other) {
        return new NodeTiming(lifecycle, other, reportPatience, peersPatience);
    }
}
