package dev.quorate.sdk;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Passes each connection to the next of its nodes, without health checks. While it has no nodes, it accepts connections and stays silent. */
final class TcpBalancer implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile List<Socket> forgotten = List.of();
    private volatile List<FakeNode> nodes;

    TcpBalancer(List<FakeNode> nodes) throws IOException {
        this.nodes = nodes;
        var unused = threads.submit(this::acceptUntilClosed);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Breaks the present connections. */
    void switchTo(List<FakeNode> others) throws IOException {
        nodes = others;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** The present connections stay open, and swallow all bytes. */
    void forgetConnections() {
        forgotten = List.copyOf(sockets);
    }

    private Void acceptUntilClosed() throws IOException {
        for (int turn = 0; ; turn++) {
            Socket client = listener.accept();
            sockets.add(client);
            List<FakeNode> targets = nodes;
            if (!targets.isEmpty()) {
                FakeNode target = targets.get(turn % targets.size());
                var unused = threads.submit(() -> forward(client, target));
            }
        }
    }

    private Void forward(Socket client, FakeNode target) throws IOException {
        try (client;
                Socket node = new Socket("127.0.0.1", target.port())) {
            var unused = threads.submit(() -> copy(client, node));
            return copy(node, client);
        }
    }

    private Void copy(Socket from, Socket to) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] bytes = new byte[8192];
            for (int count = 0; count >= 0; count = from.getInputStream().read(bytes)) {
                if (!forgotten.contains(from) && !forgotten.contains(to)) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        switchTo(List.of());
        threads.shutdown();
    }
}
