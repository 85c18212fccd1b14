package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.ExchangeResponse;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** How a node finds its peers, whatever their addresses are. */
@Isolated("it sets the proxy of the JVM")
class PeerRouteTest {
    /** Nothing listens there: the connection is refused at once. */
    private static final String CLOSED = "127.0.0.1:" + FreePorts.next();

    private static final PeerProof.Location THERE =
            new PeerProof.Location("a disk", new NodeAddresses("c:1", "c:2", "c:3"));

    private final LinkedBlockingQueue<Throwable> defects = new LinkedBlockingQueue<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", defects::add);
    private final PeerFixture.Told told = new PeerFixture.Told();
    private final PeerGrpcTransport transport =
            new PeerGrpcTransport(TestContext.of(loop, new LoopMetrics()), new PeerLimits(1 << 20, 8 << 20));
    private Server server;
    private String open = "";

    @BeforeEach
    void start() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Greeter())
                .build()
                .start();
        open = "127.0.0.1:" + server.getPort();
    }

    @AfterEach
    void stop() throws Exception {
        onLoop(() -> {
            transport.stop();
            return true;
        });
        server.shutdownNow();
        loop.stop();
        assertThat(defects).as("what would have ended the node").isEmpty();
    }

    @Test
    void aBadAddressEndsOnlyItsOwnLink() throws Exception {
        Map<String, String> bad = Map.of(
                "10.0.0.256:7401", "is not a valid IPv4 address",
                "kv 4:7401", "characters other than",
                "", "is not host:port",
                "::1:7401", "write IPv6 as",
                "[fe80::1%nowhere0]:7401", "has no known address",
                "no_such_host.invalid:7401", "host 'no_such_host.invalid' has no known address");
        TreeMap<NodeId, PeerRoute> peers = new TreeMap<>();
        TreeMap<NodeId, String> reasons = new TreeMap<>();
        bad.forEach((address, reason) -> {
            NodeId peer = new NodeId(3 + peers.size());
            peers.put(peer, new PeerRoute(List.of(address), false));
            reasons.put(peer, reason);
        });
        peers.put(N2, new PeerRoute(List.of(open), false));
        begin(peers, List.of());

        await().until(() -> onLoop(() -> transport.reachable(N2) && transport.untriedPeers() == 0));
        for (NodeId peer : reasons.keySet()) {
            assertThat(onLoop(() -> transport.reachable(peer))).isFalse();
            assertThat(onLoop(() -> transport.unreachableBecause(peer))).contains(reasons.get(peer));
        }
    }

    @Test
    void allAddressesAreTriedAndAllReasonsReported() throws Exception {
        begin(peer(false, CLOSED, "10.0.0.256:1"), List.of());
        await().until(() -> onLoop(() -> transport.unreachableBecause(N2))
                .matches(CLOSED + " refused the connection.*; the address '10.0.0.256:1' is not a valid IPv4.*"));
        onLoop(() -> {
            transport.meet(peer(false, CLOSED, "10.0.0.256:1", open));
            return true;
        });
        await().until(() -> onLoop(() -> transport.reachable(N2)));
    }

    @Test
    void aPeerIsFoundAtTheAddressThatItReports() throws Exception {
        begin(peer(false, CLOSED), List.of());
        await().until(() -> onLoop(() -> transport.untriedPeers() == 0));
        onLoop(() -> {
            transport.heardFrom(N2, open);
            return true;
        });
        await().until(() -> onLoop(() -> transport.reachable(N2)));
        assertThat(told.events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(THERE);
    }

    @Test
    void aPeerBehindAProxyIsReachedOnlyThroughIt() throws Exception {
        begin(peer(true, CLOSED), List.of(open));
        onLoop(() -> {
            transport.heardFrom(N2, open);
            return true;
        });
        await().until(() -> onLoop(() -> transport.untriedPeers() == 0));
        assertThat(onLoop(() -> transport.unreachableBecause(N2)))
                .startsWith(CLOSED)
                .doesNotContain(open);
    }

    @Test
    void aNodeThatReachesNoPeerAsksItsSeeds() throws Exception {
        begin(peer(false, CLOSED), List.of(CLOSED, open));
        await().until(() -> onLoop(() -> transport.reachable(N2)));
    }

    @Test
    void aWebProxyIsNotUsedBetweenNodes() throws Exception {
        Map<String, String> proxy = Map.of(
                "https.proxyHost",
                "127.0.0.1",
                "https.proxyPort",
                String.valueOf(FreePorts.next()),
                "http.nonProxyHosts",
                "none");
        proxy.forEach(System::setProperty);
        try {
            begin(peer(false, open), List.of());
            await().until(() -> onLoop(() -> transport.reachable(N2)));
        } finally {
            proxy.keySet().forEach(System::clearProperty);
        }
    }

    private static TreeMap<NodeId, PeerRoute> peer(boolean only, String... addresses) {
        return new TreeMap<>(Map.of(N2, new PeerRoute(List.of(addresses), only)));
    }

    private void begin(TreeMap<NodeId, PeerRoute> peers, List<String> seeds) throws Exception {
        onLoop(() -> {
            transport.start(PeerFixture.identity(N1), told, peers, seeds);
            return true;
        });
    }

    private <T> T onLoop(Supplier<T> task) throws Exception {
        return loop.ask(Patience.LIMIT, task);
    }

    /** n2, as far as greeting goes. */
    private static final class Greeter extends ReplicaServiceGrpc.ReplicaServiceImplBase {
        @Override
        public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> observer) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ExchangeRequest message) {
                    ExchangeResponse.Builder answer = ExchangeResponse.newBuilder();
                    if (message.hasGreeting()) {
                        answer.setGreeting(PeerFixture.identity(N2, THERE).answerTo(message.getGreeting()));
                    }
                    observer.onNext(answer.build());
                }

                @Override
                public void onError(Throwable thrown) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
