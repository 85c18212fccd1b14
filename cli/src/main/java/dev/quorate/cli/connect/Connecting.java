package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects to several nodes for one call, in their order. If a host name or address does not respond within a second, the next one is tried as well: a
 * name server may be silent, and the kernel accepts connections for a process that is stopped or hangs. Late connections are used until the time limit of the
 * call, unless another node has answered.
 */
final class Connecting {
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private final Channels channels;
    private final Duration timeout;
    private final Deadline deadline;
    private final Deque<Endpoint> endpoints;
    private final Deque<Channels.Route> routes = new ArrayDeque<>();
    private final List<Endpoint> lateNames = new ArrayList<>();
    private final List<Channels.Route> late = new ArrayList<>();
    private final List<RpcFailure> failures = new ArrayList<>();

    Connecting(Channels channels, List<Endpoint> endpoints, Duration timeout) {
        this.channels = channels;
        this.timeout = timeout;
        this.deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
        this.endpoints = new ArrayDeque<>(endpoints);
    }

    /** A channel that is connected or refused, so that a call fails at once. Null when there is no other one or the time is up. */
    Channels.@Nullable Route next(boolean waitForLate) {
        while (!routes.isEmpty() || !endpoints.isEmpty()) {
            if (routes.isEmpty()) {
                Endpoint endpoint = endpoints.remove();
                if (await(List.of(endpoint), List.of(), headStartEnd(channels.isLate(endpoint)))) {
                    routes.addAll(open(endpoint));
                } else {
                    lateNames.add(endpoint);
                }
                continue;
            }
            Channels.Route route = routes.remove();
            if (await(List.of(), List.of(route), headStartEnd(channels.isLate(route)))) {
                channels.late(route, false);
                return route;
            }
            channels.late(route, true);
            late.add(route);
        }
        return waitForLate ? nextLate() : null;
    }

    private Channels.@Nullable Route nextLate() {
        while (!(lateNames.isEmpty() && late.isEmpty()) && await(lateNames, late, deadline)) {
            for (Channels.Route route : late) {
                if (settled(route.channel().getState(true))) {
                    late.remove(route);
                    channels.late(route, false);
                    return route;
                }
            }
            for (Endpoint endpoint : List.copyOf(lateNames)) {
                if (channels.resolved(endpoint).isDone()) {
                    lateNames.remove(endpoint);
                    late.addAll(open(endpoint));
                }
            }
        }
        return null;
    }

    /** @param wasLate in an earlier call: then the next one is tried at once */
    private Deadline headStartEnd(boolean wasLate) {
        return Deadline.after(wasLate ? 0 : HEAD_START.toNanos(), TimeUnit.NANOSECONDS)
                .minimum(deadline);
    }

    private List<Channels.Route> open(Endpoint endpoint) {
        try {
            return channels.to(endpoint);
        } catch (RpcFailure unknownHost) {
            failures.add(unknownHost);
            return List.of();
        }
    }

    /** Of the whole call. */
    Deadline deadline() {
        return deadline;
    }

    /** The remaining time of the whole call. */
    Duration remaining() {
        return Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    /** Why no request was sent to some nodes. */
    List<RpcFailure> failures() {
        String patience = DurationConverter.text(timeout);
        List<RpcFailure> all = new ArrayList<>(failures);
        lateNames.forEach(endpoint -> all.add(RpcFailure.nameNotResolved(endpoint, patience)));
        late.forEach(route -> all.add(RpcFailure.connectionNotAnswered(route.endpoint(), patience)));
        return all;
    }

    /** Waits until a name is resolved, or a connection is open or refused. False when the time is up. */
    private boolean await(List<Endpoint> names, List<Channels.Route> connections, Deadline until) {
        while (true) {
            CountDownLatch changed = new CountDownLatch(1);
            for (Endpoint name : names) {
                CompletableFuture<?> resolved = channels.resolved(name);
                if (resolved.isDone()) {
                    return true;
                }
                var unused = resolved.whenComplete((addresses, failure) -> changed.countDown());
            }
            for (Channels.Route route : connections) {
                ConnectivityState state = route.channel().getState(true);
                if (settled(state)) {
                    return true;
                }
                route.channel().notifyWhenStateChanged(state, changed::countDown);
            }
            if (!awaitUninterrupted(changed, until.timeRemaining(TimeUnit.NANOSECONDS))) {
                return false;
            }
        }
    }

    private static boolean settled(ConnectivityState state) {
        return state != ConnectivityState.IDLE && state != ConnectivityState.CONNECTING;
    }

    private static boolean awaitUninterrupted(CountDownLatch latch, long nanos) {
        try {
            return latch.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.INTERRUPTED, "interrupted", null, e);
        }
    }
}
