package dev.quorate.integration.sdk;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A load balancer for TCP on this machine. New connections go to the port that the test has chosen last, and open ones stay where they are. Thread-safe. */
final class Balancer implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();
    private volatile int target;

    Balancer(int target) throws IOException {
        this.target = target;
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void leadTo(int port) {
        target = port;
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
        threads.execute(() -> copy(client, node));
        threads.execute(() -> copy(node, client));
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException endedAtEitherSide) {
            // Both sockets are closed, which is all that a load balancer does then.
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
