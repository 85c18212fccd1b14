package dev.quorate.integration.redis;

import dev.quorate.gateway.server.Capacity;
import dev.quorate.gateway.server.GatewayServer;
import dev.quorate.gateway.server.Log;
import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.gateway.store.SdkStore;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.server.Gateway;
import dev.quorate.redis.server.GatewaySettings;
import dev.quorate.redis.steps.SdkListings;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/** A gateway for Redis clients inside the test's JVM, on a free port. */
public final class InProcessGateway implements AutoCloseable {
    private final Log log = new Log(System.out::println);
    private final GatewayServer server;

    public InProcessGateway(QuorateClient client, String bucket, boolean independentKeys) throws IOException {
        Duration deadline = ProxiedGateway.LONG_DEADLINE;
        SdkStore store = new SdkStore(client, bucket, "probe");
        store.connect();
        ServerSettings settings = new ServerSettings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                deadline,
                null,
                Capacity.ofHeap(512 << 20));
        server = Gateway.start(
                new GatewaySettings(settings, List.of(bucket), independentKeys, null),
                store,
                new SdkListings(store, deadline),
                Interpreter::open,
                log);
    }

    public int port() {
        return server.port();
    }

    Jedis connect() {
        return connect(port());
    }

    static Jedis connect(int port) {
        return new Jedis(
                "127.0.0.1",
                port,
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .timeoutMillis((int) Patience.LIMIT.toMillis())
                        .build());
    }

    @Override
    public void close() {
        server.close();
        log.close();
    }
}
