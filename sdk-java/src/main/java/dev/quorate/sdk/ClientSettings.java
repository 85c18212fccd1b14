package dev.quorate.sdk;

import dev.quorate.sdk.transport.ClientTime;
import dev.quorate.sdk.transport.Credentials;
import dev.quorate.sdk.transport.HostLookup;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The builder's choices, checked. */
record ClientSettings(
        List<String> seeds,
        Timeouts timeouts,
        Limits limits,
        Transport transport,
        Destination destination,
        @Nullable RequestListener listener,
        boolean systemProxy,
        HostLookup hostLookup,
        ClientTime time,
        Credentials credentials) {
    /** @param first of calls that begin before the client has reached the cluster for the first time */
    record Timeouts(Duration request, Duration first, Duration attempt) {}

    /** @param attempts of a call that nodes answer with temporary failures */
    record Limits(
            int inFlight,
            int inFlightBytes,
            int carriedContexts,
            long carriedContextBytes,
            int retryReserve,
            int attempts) {}

    /** The cluster and the datacenter that the program has named, if any. */
    record Destination(@Nullable String clusterId, @Nullable String datacenter) {}
}
