package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.server.Capacity;
import dev.quorate.gateway.server.GatewayServer;
import dev.quorate.gateway.server.Log;
import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.gateway.server.ServerTls;
import dev.quorate.redis.MemoryListings;
import dev.quorate.redis.RespClient;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.scripts.UntimedLua;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** A gateway on loopback over a {@link MemoryStore}, with the clients that a test has opened. */
final class TestGateway implements AutoCloseable {

    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final MemoryStore store = new MemoryStore(System::currentTimeMillis);

    /** Each line of the log waits for it. */
    volatile CompletableFuture<Boolean> logReader = CompletableFuture.completedFuture(true);

    boolean independentKeys;
    Duration deadline = Patience.LIMIT;
    Passwords passwords;
    ServerTls tls;
    Capacity capacity = Capacity.ofHeap(512 << 20);
    Supplier<Interpreter> interpreters = UntimedLua::open;

    private final List<RespClient> clients = new ArrayList<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Log log = new Log(line -> {
        lines.add(line);
        logReader.join();
    });
    private GatewayServer gateway;

    /** It starts at the first call, with the settings as they are then. */
    GatewayServer running() throws IOException {
        if (gateway == null) {
            ServerSettings server = new ServerSettings(ANY_PORT, ANY_PORT, deadline, tls, capacity);
            gateway = Gateway.start(
                    new GatewaySettings(server, MemoryListings.BUCKETS, independentKeys, passwords),
                    store,
                    new MemoryListings(store),
                    interpreters,
                    log);
        }
        return gateway;
    }

    RespClient client() throws IOException {
        clients.add(RespClient.at(running().port()));
        return clients.get(clients.size() - 1);
    }

    /** All lines so far. */
    List<String> log() {
        String marker = "marker " + lines.size();
        log.accept(marker);
        await().until(() -> lines.stream().anyMatch(line -> line.endsWith(marker)));
        return lines.stream().filter(line -> !line.contains(" marker ")).toList();
    }

    String http(String path) throws IOException {
        return http(running().metricsPort(), path);
    }

    long metric(String name) throws IOException {
        return metric(running().metricsPort(), name);
    }

    void awaitMetric(String name, LongPredicate condition) throws IOException {
        awaitMetric(running().metricsPort(), name, condition);
    }

    static void awaitMetric(int port, String name, LongPredicate condition) {
        await(name).pollInSameThread().until(() -> condition.test(metric(port, name)));
    }

    private static long metric(int port, String name) {
        String start = "quorate_redis_" + name + " ";
        return http(port, "/metrics")
                .lines()
                .filter(line -> line.startsWith(start))
                .mapToLong(line -> Long.parseLong(line.substring(start.length())))
                .findFirst()
                .orElseThrow();
    }

    /** The gateway closes such a connection after ten seconds, so after a stall of either side the answer needs a new one. */
    private static String http(int port, String path) {
        return await(path)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(SocketException.class)
                .until(() -> httpOnce(port, path), answer -> !answer.isEmpty());
    }

    private static String httpOnce(int port, String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: gateway\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Every test also checks that closed connections give all their memory back. */
    @Override
    public void close() throws IOException {
        for (RespClient client : clients) {
            client.close();
        }
        if (store.network instanceof HeldNetwork held) {
            held.open();
        }
        if (gateway != null) {
            try (GatewayServer ending = gateway) {
                awaitIdle(ending.metricsPort());
            }
        }
        logReader.complete(true);
        log.close();
    }

    /** For a test that has stopped the gateway itself. */
    void forget() {
        gateway = null;
    }

    static void awaitIdle(int metricsPort) {
        for (String name : List.of("connections", "steps_running", "request_bytes", "reply_bytes", "value_bytes")) {
            awaitMetric(metricsPort, name, value -> value == 0);
        }
    }
}
