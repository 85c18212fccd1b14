package dev.quorate.integration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports below the range that the kernel uses for outgoing connections. Otherwise, a connection to a killed peer could itself take the port on
 * which that peer has to listen again.
 */
final class FreePorts {
    /** Which of the two JVMs of the build this is: 0 or 1. Each has its own ports, since a port is free while its node is down. */
    static final int FORK = Integer.getInteger("fork", 0) % 2;

    private static final int FROM = 20_000 + 6_000 * FORK;
    private static final int TO_EXCLUSIVE = FROM + 6_000;
    private static final int TRIES = 1_000;

    private static final Set<Integer> TAKEN = new HashSet<>();

    private FreePorts() {}

    /** Never the same one twice in this JVM. */
    static synchronized int next() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FROM, TO_EXCLUSIVE);
            if (!TAKEN.contains(port) && isFree(port)) {
                TAKEN.add(port);
                return port;
            }
        }
        throw new IllegalStateException("no free port from " + FROM + " to " + TO_EXCLUSIVE);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (java.net.BindException taken) {
            return false;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
