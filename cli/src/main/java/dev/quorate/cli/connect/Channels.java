package dev.quorate.cli.connect;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.stub.MetadataUtils;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The open channels of one command, one for each address of a host name, so that a dead address does not hide the others. It resolves names itself, because
 * gRPC refuses underscores and would use the machine's web proxy.
 */
final class Channels implements AutoCloseable {
    /** Names the cluster that a call is for. Nodes of other clusters refuse the call before they do anything. */
    static final Metadata.Key<String> EXPECTED_CLUSTER =
            Metadata.Key.of("quorate-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private static final int LARGEST_ANSWER_BYTES = 64 << 20;
    /** Longer than calls take: the time limit of the call gives the better error. */
    private static final int CONNECT_MILLIS = 120_000;

    private static volatile boolean classesLoaded;

    private final Names names;
    private final Map<String, CompletableFuture<InetAddress[]>> resolving = new HashMap<>();
    private final Map<Endpoint, List<Route>> open = new HashMap<>();
    private final Set<Route> late = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Resolves a host name. This can take longer than the time limit of the call, and cannot be interrupted. */
    interface Names {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    Channels(Names names) {
        this.names = names;
        loadClasses();
    }

    /** So that this does not use up the time limit of the first call. */
    private static void loadClasses() {
        if (!classesLoaded) {
            Endpoint nobody = new Endpoint("127.0.0.1", 1);
            channel(nobody, InetAddress.getLoopbackAddress()).shutdownNow();
            classesLoaded = true;
        }
    }

    /** A channel to one address of an endpoint. */
    record Route(Endpoint endpoint, ManagedChannel channel) {}

    /** Whether an earlier call began to resolve its name, and there is no result yet. */
    boolean isLate(Endpoint endpoint) {
        CompletableFuture<InetAddress[]> addresses = resolving.get(endpoint.host());
        return addresses != null && !addresses.isDone();
    }

    /** Completes when the host name is resolved or known to be wrong, so that {@link #to} does not block. */
    CompletableFuture<InetAddress[]> resolved(Endpoint endpoint) {
        return resolving.computeIfAbsent(endpoint.host(), this::resolve);
    }

    /** @throws RpcFailure if the host is unknown */
    List<Route> to(Endpoint endpoint) throws RpcFailure {
        List<Route> known = open.get(endpoint);
        if (known == null) {
            known = new ArrayList<>();
            for (InetAddress address : addresses(endpoint)) {
                known.add(new Route(endpoint, channel(endpoint, address)));
            }
            open.put(endpoint, known);
        }
        return known;
    }

    boolean isConnected(Endpoint endpoint) {
        return open.getOrDefault(endpoint, List.of()).stream()
                .anyMatch(route -> route.channel().getState(false) == ConnectivityState.READY);
    }

    /** The next call to the endpoint opens new channels. */
    void forget(Endpoint endpoint) {
        List<Route> routes = open.remove(endpoint);
        if (routes != null) {
            routes.forEach(route -> route.channel().shutdownNow());
        }
    }

    /** Whether an earlier call waited in vain for this connection. */
    boolean isLate(Route route) {
        return late.contains(route);
    }

    void late(Route route, boolean is) {
        if (is) {
            late.add(route);
        } else {
            late.remove(route);
        }
    }

    private InetAddress[] addresses(Endpoint endpoint) throws RpcFailure {
        try {
            return resolved(endpoint).join();
        } catch (CompletionException failed) {
            // The next call tries again.
            resolving.remove(endpoint.host());
            throw failed.getCause() instanceof UnknownHostException
                    ? RpcFailure.notConnected(endpoint, "connect: unknown host " + endpoint.host(), null, failed)
                    : RpcFailure.notConnected(endpoint, "connect: " + failed.getCause(), null, failed);
        }
    }

    private CompletableFuture<InetAddress[]> resolve(String host) {
        CompletableFuture<InetAddress[]> addresses = new CompletableFuture<>();
        Runnable lookUp = () -> {
            try {
                addresses.complete(names.addresses(host));
            } catch (UnknownHostException | RuntimeException e) {
                addresses.completeExceptionally(e);
            }
        };
        if (host.indexOf(':') >= 0 || host.matches("[0-9.]+")) {
            lookUp.run();
        } else {
            Thread resolver = new Thread(lookUp, "resolver");
            resolver.setDaemon(true);
            resolver.start();
        }
        return addresses;
    }

    private static ManagedChannel channel(Endpoint endpoint, InetAddress address) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(nameless(address, endpoint.port()))
                .overrideAuthority(endpoint.authority())
                .proxyDetector(target -> null)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .eventLoopGroup(NetworkThread.loop())
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .maxInboundMessageSize(LARGEST_ANSWER_BYTES);
        endpoint.credentials().configure(builder, endpoint);
        ExpectedNode expected = endpoint.expected();
        if (expected != null) {
            Metadata headers = new Metadata();
            headers.put(EXPECTED_CLUSTER, expected.clusterId());
            builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        }
        return builder.build();
    }

    /** Without a host name: the builder would make a URI of it, and getting the name could need DNS. */
    private static InetSocketAddress nameless(InetAddress address, int port) {
        try {
            return new InetSocketAddress(
                    address instanceof Inet6Address six && six.getScopeId() != 0
                            ? Inet6Address.getByAddress(null, six.getAddress(), six.getScopeId())
                            : InetAddress.getByAddress(address.getAddress()),
                    port);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("an address of the wrong length: " + address, impossible);
        }
    }

    @Override
    public void close() {
        open.values().forEach(routes -> routes.forEach(route -> route.channel().shutdownNow()));
    }
}
