package dev.quorate.server.app;

import dev.quorate.certificates.Authority;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.config.Address;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.grpc.warmup.WarmUpClient;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.Port;
import io.grpc.ChannelCredentials;
import io.grpc.StatusException;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Three small nodes in this process, on loopback. They share only code with the real node. Their authority is their own, and they require it from the first
 * connection, so no other program can use them. For one thread.
 */
final class ScratchCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final int PORTS_OF_A_NODE = 3;
    private static final long POLL_MILLIS = 200;
    private static final long START_GRACE_SECONDS = 5;

    private final Path folder;
    private final int loops;
    private final FatalErrors fatal;
    private final List<Integer> ports = freePorts(NODES * PORTS_OF_A_NODE);
    private final String token = UUID.randomUUID().toString();
    private final ChannelCredentials admin;
    private final NettyEventLoop clientLoop;
    private final ExecutorService starters =
            Executors.newFixedThreadPool(NODES, task -> Daemons.thread("warm-up-start", task));
    private final Map<Integer, Future<NodeProcess>> nodes = new TreeMap<>();
    private final Map<Integer, WarmUpClient> clients = new TreeMap<>();

    /** @param folder is created here, and removed by the caller */
    ScratchCluster(Path folder, int loops, FatalErrors fatal) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.loops = loops;
        this.fatal = fatal;
        Authority authority = Authority.create(Instant.now());
        DurableFiles.replace(folder.resolve("ca.pem"), authority.pem().getBytes(StandardCharsets.UTF_8));
        this.admin = TlsChannelCredentials.newBuilder()
                .trustManager(authority.trustManager())
                .keyManager(authority
                        .issueAdmin("warm-up", Instant.now())
                        .keyManagers()
                        .getKeyManagers())
                .build();
        this.clientLoop =
                new NettyEventLoop("warm-up-client", thrown -> fatal.stopProcess("its client failed", thrown));
    }

    static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Returns when the nodes serve, or are no longer wanted. */
    void found(BooleanSupplier wanted) throws InterruptedException, ExecutionException {
        for (int node = 0; node < NODES; node++) {
            start(node);
        }
        boolean founded = false;
        while (wanted.getAsBoolean()) {
            Thread.sleep(POLL_MILLIS);
            int serving = 0;
            for (int node = 0; node < NODES; node++) {
                serving += serves(node) ? 1 : 0;
            }
            try (WarmUpClient operator = new WarmUpClient(address(0, Port.ADMIN), admin, token, clientLoop)) {
                if (serving == NODES) {
                    operator.addUser();
                    return;
                } else if (!founded) {
                    operator.found(NODES);
                    founded = true;
                }
            } catch (StatusException notYet) {
                // The nodes have not met yet.
            }
        }
    }

    /** Does not wait for the node. */
    void start(int node) {
        String yaml = String.format(
                Locale.ROOT,
                """
            tls: {ca: ca.pem}
            storage: {dir: n%1$d, reserve: 0B, reservePercent: 0, logSegment: 4MiB, logQueue: 1MiB, memoryTable: 2MiB, map: 64MiB}
            handoff: {settle: 0s, jitter: 0s}
            warmUp: 0s
            loops: %2$d
            listen: {client: '%3$s', peer: '%4$s', admin: '%5$s'}
            join: {host: h%1$d, seeds: ['%6$s']}
            """,
                node,
                loops,
                address(node, Port.CLIENT),
                address(node, Port.PEER),
                address(node, Port.ADMIN),
                address(0, Port.PEER));
        nodes.put(node, starters.submit(() -> {
            Path file = Files.writeString(folder.resolve("n" + node + ".yaml"), yaml);
            return NodeProcess.start(ConfigFile.read(file, Map.of(), warning -> {}), fatal);
        }));
    }

    void stop(int node) throws IOException, InterruptedException, ExecutionException {
        WarmUpClient client = clients.remove(node);
        try (client) {
            Objects.requireNonNull(nodes.remove(node)).get().close();
        }
    }

    /** @throws ExecutionException if its start has failed */
    private boolean serves(int node) throws InterruptedException, ExecutionException {
        Future<NodeProcess> started = nodes.get(node);
        return started != null && started.isDone() && started.get() != null;
    }

    /** Sends a few operations to each node that serves, and returns how many succeeded. */
    int exchange() throws InterruptedException, ExecutionException {
        int succeeded = 0;
        for (int node = 0; node < NODES; node++) {
            if (serves(node)) {
                succeeded += clients.computeIfAbsent(
                                node, to -> new WarmUpClient(address(to, Port.CLIENT), admin, token, clientLoop))
                        .exchange();
            }
        }
        return succeeded;
    }

    private Address address(int node, Port port) {
        return new Address("127.0.0.1", ports.get(node * PORTS_OF_A_NODE + port.ordinal()));
    }

    @Override
    public void close() throws InterruptedException {
        // An interrupt closes the files that a start is writing, so starts get time to pass that stage.
        starters.shutdown();
        var unused = starters.awaitTermination(START_GRACE_SECONDS, TimeUnit.SECONDS);
        // Interrupts the nodes that still wait for the founding.
        starters.shutdownNow().forEach(queued -> ((Future<?>) queued).cancel(false));
        for (int node : List.copyOf(nodes.keySet())) {
            try {
                stop(node);
            } catch (IOException | ExecutionException | RuntimeException failed) {
                // Its data is of no value, and the other nodes must still stop.
            }
        }
        clientLoop.stop();
    }
}
