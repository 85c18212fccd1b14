package dev.quorate.integration.sdk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer or NAT gateway for TCP on this machine. New connections go to the port that the test has chosen last, and open ones stay where they are.
 * Thread-safe.
 */
final class Balancer implements AutoCloseable {
    /** What becomes of a client's bytes on a forgotten connection. Those of the node are always dropped. */
    enum Forgetting {
        RESET,
        SWALLOW
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();
    private final Map<Socket, Forgetting> forgotten = new ConcurrentHashMap<>();
    private final @Nullable SlowLine line;
    private final Runnable arrivedAtNode;
    private volatile int target;

    Balancer(int target) throws IOException {
        this(target, null, () -> {});
    }

    /** @param arrivedAtNode runs after each part of a client's bytes has left the line */
    Balancer(int target, @Nullable SlowLine line, Runnable arrivedAtNode) throws IOException {
        this.target = target;
        this.line = line;
        this.arrivedAtNode = arrivedAtNode;
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void leadTo(int port) {
        target = port;
    }

    /** Forgets the open connections, and tells neither side. New ones work. */
    synchronized void forget(Forgetting how) {
        sockets.forEach(socket -> forgotten.put(socket, how));
    }

    private void accept() {
        try {
            while (true) {
                connect(listener.accept());
            }
        } catch (IOException closed) {
            threads.shutdown();
        }
    }

    private synchronized void connect(Socket client) throws IOException {
        if (listener.isClosed()) {
            client.close();
            return;
        }
        sockets.add(client);
        Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
        sockets.add(node);
        threads.execute(() -> copy(client, node, true));
        threads.execute(() -> copy(node, client, false));
    }

    private void copy(Socket from, Socket to, boolean fromClient) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[8192];
            int count;
            CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);
            while ((count = from.getInputStream().read(bytes)) >= 0) {
                Forgetting how = forgotten.get(from);
                if (line != null) {
                    byte[] part = Arrays.copyOf(bytes, count);
                    CompletableFuture<Void> arrived = (fromClient ? line.toNodes : line.toClients).carry(count);
                    delivered = delivered.runAfterBothAsync(arrived, () -> deliver(part, to, fromClient), threads);
                } else if (how == null) {
                    to.getOutputStream().write(bytes, 0, count);
                } else if (how == Forgetting.RESET && fromClient) {
                    from.setSoLinger(true, 0);
                    return;
                }
            }
        } catch (IOException endedAtEitherSide) {
            // Both sockets are closed, which is all that a load balancer does then.
        }
    }

    private void deliver(byte[] part, Socket to, boolean fromClient) {
        try {
            to.getOutputStream().write(part);
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
        if (fromClient) {
            arrivedAtNode.run();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
