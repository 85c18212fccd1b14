package dev.quorate.server.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The source port of a connection chooses the event loop at which it ends, before its first byte. The Java SDK follows the same rule. */
public final class SourcePorts {
    /** Within the range that Linux, macOS and Windows give to outgoing connections. */
    private static final int FIRST = 49_152;

    private static final int END = 61_000;
    private static final int ATTEMPTS = 8;

    private SourcePorts() {}

    /** Linux gives out even ports first. */
    public static int loopOf(int port, int loops) {
        return port / 2 % loops;
    }

    /** A free port that leads to that loop of a node; null if none was found, which leaves the choice to the system. */
    public static @Nullable InetSocketAddress leadingTo(int loop, int loops, int targetPort) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int any = ThreadLocalRandom.current().nextInt(FIRST, END - 2 * loops);
            int port = any + 2 * Math.floorMod(loop - loopOf(any, loops), loops);
            // From its own port, a connection to a node on this machine that is down would reach itself.
            if (port != targetPort && isFree(port)) {
                return new InetSocketAddress(port);
            }
        }
        return null;
    }

    private static boolean isFree(int port) {
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
