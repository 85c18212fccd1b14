package dev.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Ports for the servers of tests. They lie below the range that the kernel uses for outgoing connections. Otherwise, a connection to a killed peer could
 * itself take the port on which that peer has to listen again.
 *
 * <p>A port looks free while its node is down, so test JVMs must not share any. Each reserves whole blocks by listening on their first port until it ends.
 * That separates modules, forks and checkouts without any configuration.
 */
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int BLOCKS = 200;
    static final int PORTS_OF_A_BLOCK = 100;

    /** Referenced so that the garbage collector does not close them. */
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private static int next;
    private static int endExclusive;

    private FreePorts() {}

    public static int next() {
        return firstOf(1);
    }

    /** The first of so many free ports in a row. No port is given twice, neither in this JVM nor in another that runs at the same time. */
    public static synchronized int firstOf(int count) {
        if (count < 1 || count >= PORTS_OF_A_BLOCK) {
            throw new IllegalArgumentException("a row has 1 to " + (PORTS_OF_A_BLOCK - 1) + " ports, not " + count);
        }
        while (true) {
            if (next + count > endExclusive) {
                reserveBlock();
            }
            int first = next;
            next += count;
            if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private static void reserveBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (start + i) % BLOCKS * PORTS_OF_A_BLOCK;
            try {
                RESERVATIONS.add(listenOn(first));
                next = first + 1;
                endExclusive = first + PORTS_OF_A_BLOCK;
                return;
            } catch (SocketException taken) {
                // This JVM or another has the block.
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        throw new IllegalStateException("all " + BLOCKS + " blocks of ports from " + FIRST + " on are reserved");
    }

    /** On macOS, a server may listen on the loopback address beside one that has the same port on all addresses, so this also tries to connect. */
    static boolean isFree(int port) {
        try (Socket client = new Socket(Proxy.NO_PROXY)) {
            listenOn(port).close();
            client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return false;
        } catch (ConnectException nobodyListens) {
            return true;
        } catch (SocketException taken) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static ServerSocket listenOn(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
