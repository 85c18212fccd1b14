package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.kv.v1.Topology;
import io.grpc.ConnectivityState;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends each request to the first reachable node of a list. It does not use the SDK: a tool for operators shows the answer of one node, without retries and
 * routing, and passes contexts unchanged.
 *
 * <p>It tries another node only if this one has certainly done nothing, and reports every request that may have been applied. Nodes of another cluster than
 * the expected one get no request.
 */
public final class ClusterConnection implements AutoCloseable {
    private static final String NO_CLIENT_ADDRESS =
            "check that the nodes have started, name another with -e HOST:PORT, or start a local cluster with 'kvctl dev up'";
    private static final String NO_ADMIN_ADDRESS =
            "the nodes' admin addresses must be reachable for this command, and a forwarded client port is not enough:"
                    + " check that the nodes run, and use kvctl on a machine that reaches those addresses";

    private final String whenUnreachable;
    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final Channels channels;
    private final LastAnswers lastAnswers;
    /** Endpoints whose node has confirmed that it is the expected one. */
    private final Set<Endpoint> identified = new HashSet<>();

    /** One request to one node. */
    public interface Call<T> {
        T on(Stubs stubs);
    }

    /** What a request does, and so what is unknown if its answer is lost. */
    public enum Effect {
        READS,
        WRITES,
        /** Changes the cluster itself. */
        CHANGES
    }

    /** @param timeout for one call, over all nodes that are tried for it, connecting included */
    public ClusterConnection(List<Endpoint> endpoints, Duration timeout) {
        this(endpoints, timeout, InetAddress::getAllByName);
    }

    ClusterConnection(List<Endpoint> endpoints, Duration timeout, Channels.Names names) {
        this(endpoints, timeout, names, NO_CLIENT_ADDRESS, new LastAnswers());
    }

    ClusterConnection(
            List<Endpoint> endpoints,
            Duration timeout,
            Channels.Names names,
            String whenUnreachable,
            LastAnswers lastAnswers) {
        this.lastAnswers = lastAnswers;
        this.whenUnreachable = whenUnreachable;
        this.endpoints = List.copyOf(endpoints);
        this.timeout = timeout;
        this.channels = new Channels(names);
        // Reads the files now, so that this does not use up the time limit of the first call.
        endpoints.forEach(endpoint -> endpoint.credentials().tls(endpoint));
    }

    /** For the admin addresses that a running cluster has named. */
    static ClusterConnection toAdminAddresses(List<Endpoint> endpoints, Duration timeout) {
        return new ClusterConnection(
                endpoints, timeout, InetAddress::getAllByName, NO_ADMIN_ADDRESS, new LastAnswers());
    }

    /** @throws CommandFailure if no node answered with success; it names every endpoint with its error */
    public <T> T call(Effect effect, Call<T> call) {
        return call(endpoints, effect, call);
    }

    /** As {@link #call}, to this node only. */
    public <T> T callAt(Endpoint endpoint, Effect effect, Call<T> call) {
        return call(List.of(endpoint), effect, call);
    }

    /** Whether the node takes client operations now. Fails as {@link #call} does. */
    public boolean serving(Endpoint endpoint) {
        return callAt(endpoint, Effect.READS, Stubs::serving);
    }

    /** One read from one node, over a connection of its own. */
    public static <T> T readOnce(Endpoint endpoint, Duration timeout, Call<T> call) {
        try (ClusterConnection connection = new ClusterConnection(List.of(endpoint), timeout)) {
            return connection.call(Effect.READS, call);
        }
    }

    /** As the first reachable node knows it. Fails if the cluster's level is too low for this kvctl. */
    public Topology topology() {
        return Levels.required(topologyOfAnyLevel());
    }

    Topology topologyOfAnyLevel() {
        return call(Effect.READS, Stubs::getTopology).getTopology();
    }

    public List<Endpoint> endpoints() {
        return endpoints;
    }

    private <T> T call(List<Endpoint> asked, Effect effect, Call<T> call) {
        if (effect == Effect.WRITES) {
            // A quiet node may have frozen, or its connection may be forgotten. A new handshake shows that while
            // the write is still unsent, and can go to the next node (limping.md K11).
            asked.stream()
                    .filter(lastAnswers::isQuiet)
                    .filter(channels::isConnected)
                    .forEach(channels::forget);
        }
        Connecting connecting = new Connecting(channels, asked, timeout);
        List<RpcFailure> failures = new ArrayList<>();
        boolean answered = false;
        for (Channels.Route route = connecting.next(true); route != null; route = connecting.next(!answered)) {
            try {
                return callOne(route, connecting, effect, call);
            } catch (RpcFailure failure) {
                Endpoint endpoint = route.endpoint();
                if (failure.withoutTls() && endpoint.credentials().fallBackToPlaintext(endpoint)) {
                    channels.forget(endpoint);
                    return call(asked, effect, call);
                }
                failures.add(failure);
                if (!failure.nothingDone()) {
                    throw RpcFailure.summary(failures, effect, whenUnreachable);
                }
                answered |= failure.answered();
            }
        }
        failures.addAll(connecting.failures());
        throw RpcFailure.summary(failures, effect, whenUnreachable);
    }

    private <T> T callOne(Channels.Route route, Connecting connecting, Effect effect, Call<T> call) throws RpcFailure {
        Endpoint endpoint = route.endpoint();
        boolean connected = route.channel().getState(false) == ConnectivityState.READY;
        ExpectedNode expected = endpoint.expected();
        if (connected && expected != null && !expected.known() && !identified.contains(endpoint)) {
            AnsweringNode answering = identify(endpoint, connecting.remaining());
            if (!answering.is(expected)) {
                throw RpcFailure.anotherCluster(endpoint, answering.cluster());
            }
            identified.add(endpoint);
        }
        try {
            T answer = call.on(new Stubs(route.channel(), connecting.deadline()));
            lastAnswers.answered(endpoint);
            return answer;
        } catch (StatusRuntimeException e) {
            RpcFailure failure = RpcFailure.of(endpoint, e, timeout, connected, effect);
            if (failure.answered()) {
                lastAnswers.answered(endpoint);
            }
            if (failure.ofAnotherCluster() && expected != null && expected.data() != null) {
                throw RpcFailure.anotherCluster(
                        endpoint, identify(endpoint, connecting.remaining()).cluster());
            }
            throw failure;
        }
    }

    private static AnsweringNode identify(Endpoint endpoint, Duration patience) throws RpcFailure {
        try {
            return AnsweringNode.at(endpoint, patience);
        } catch (CommandFailure silent) {
            if (silent.exitCode() == ExitCode.DENIED) {
                throw silent;
            }
            throw RpcFailure.unidentified(endpoint, silent);
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
