package dev.quorate.server.app;

import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.server.grpc.monitoring.ClusterPoll;
import dev.quorate.server.tls.CertificateClock;
import java.time.Duration;

/**
 * The times of a node that are no settings. Only tests change them.
 *
 * @param reportPatience for the load of another member, without which a starting node does not warm up
 */
record NodeTiming(LifecycleConfig lifecycle, CertificateClock certificates, Duration reportPatience) {
    static final NodeTiming DEFAULTS =
            new NodeTiming(LifecycleConfig.DEFAULTS, CertificateClock.SYSTEM, ClusterPoll.PATIENCE);

    NodeTiming with(LifecycleConfig other) {
        return new NodeTiming(other, certificates, reportPatience);
    }

    NodeTiming with(CertificateClock other) {
        return new NodeTiming(lifecycle, other, reportPatience);
    }
}
