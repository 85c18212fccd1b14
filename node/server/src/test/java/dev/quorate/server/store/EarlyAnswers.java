package dev.quorate.server.store;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A server on loopback that answers each request after its head, as a full store or a proxy does. The server of the JDK would ask for the body first. */
final class EarlyAnswers implements AutoCloseable {
    final List<String> heads = new CopyOnWriteArrayList<>();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));

    /** @param status gives the status and any further headers for the head of a request */
    EarlyAnswers(UnaryOperator<String> status, String body) throws IOException {
        Thread server = new Thread(() -> {
            while (!listener.isClosed()) {
                try (Socket connection = listener.accept()) {
                    answer(connection, status, body);
                } catch (IOException closed) {
                    // The client reports a broken connection, and the loop ends with the listener.
                }
            }
        });
        server.setDaemon(true);
        server.start();
    }

    private void answer(Socket connection, UnaryOperator<String> status, String body) throws IOException {
        String head = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
        heads.add(head);
        connection
                .getOutputStream()
                .write(("HTTP/1.1 " + status.apply(head) + "\r\nConnection: close\r\nContent-Length: " + body.length()
                                + "\r\n\r\n" + body)
                        .getBytes(StandardCharsets.UTF_8));
    }

    int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
