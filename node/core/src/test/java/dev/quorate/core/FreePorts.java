package dev.quorate.core;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Ports for the nodes of the server's tests and of the integration tests. They lie below the range that the kernel uses for outgoing connections.
 * Otherwise, a connection to a killed peer could itself take the port on which that peer has to listen again.
 */
public final class FreePorts {
    /** The most JVMs that a build runs at once. */
    private static final int FORKS = 3;

    /** Which JVM of the build this is. Each has its own ports, since a port is free while its node is down. */
    private static final int FORK = Integer.getInteger("fork", 0) % FORKS;

    private static final int PORTS_OF_A_FORK = 20_000 / FORKS;
    private static final int FROM = 12_000 + PORTS_OF_A_FORK * FORK;
    private static final int TO_EXCLUSIVE = FROM + PORTS_OF_A_FORK;
    private static final int TRIES = 1_000;

    private static final BitSet GIVEN = new BitSet();

    private FreePorts() {}

    public static int next() {
        return firstOf(1);
    }

    /** The first of so many free ports in a row. No port is given twice in this JVM. */
    public static synchronized int firstOf(int count) {
        for (int i = 0; i < TRIES; i++) {
            int first = ThreadLocalRandom.current().nextInt(FROM, TO_EXCLUSIVE - count + 1);
            if (IntStream.range(first, first + count).allMatch(port -> !GIVEN.get(port) && isFree(port))) {
                GIVEN.set(first, first + count);
                return first;
            }
        }
        throw new IllegalStateException(
                "found no " + count + " free ports in a row from " + FROM + " to " + TO_EXCLUSIVE);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
