package dev.quorate.server.grpc.calls;

import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.function.ToIntFunction;

/**
 * Makes plain gRPC clients connect again while this node limps and a peer is fit, so that their load balancer can choose another node. Such a client
 * does not learn the node's share, and would keep its connection for days. Confined to the event loop.
 */
public final class UnaryRedirect {
    /** A load balancer that checks every 250 ms has noticed by then. Before that, it would lead the clients back here. */
    static final Duration NOTICE = Duration.ofMillis(300);

    /** A client without another node comes back, and connects at most once in this time. */
    static final Duration LEAST_AGE = Duration.ofSeconds(1);

    private final Clock clock;
    private final ToIntFunction<Duration> goAway;
    private final Metrics.Counter redirected;
    private boolean wasUnfit;
    private long unfitSinceNanos;

    /** @param goAway as {@link ClientConnections#sendAwayUnaryClients} */
    public UnaryRedirect(Clock clock, ToIntFunction<Duration> goAway, Metrics metrics) {
        this.clock = clock;
        this.goAway = goAway;
        this.redirected = metrics.counter(
                "client_connections_redirected_total",
                "Connections of plain clients sent GOAWAY because the node limps");
    }

    /** Call after each judgement of the node's fitness. */
    public void judged(boolean unfit) {
        if (unfit && !wasUnfit) {
            unfitSinceNanos = clock.nanos();
        }
        wasUnfit = unfit;
        if (unfit && clock.nanos() - unfitSinceNanos >= NOTICE.toNanos()) {
            redirected.add(goAway.applyAsInt(LEAST_AGE));
        }
    }
}
