package dev.quorate.server.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** The source port of a connection chooses the event loop at which it ends, before its first byte. The Java SDK follows the same rule. */
public final class SourcePorts {
    /** Ports from here on are preferred, since no service is registered for them. */
    private static final int FIRST_DYNAMIC = 49_152;

    /** The system proposes each port, so that its range and its reserved ports are respected. One search in 100,000 finds none. */
    private static final int ATTEMPTS_PER_LOOP = 12;

    private SourcePorts() {}

    /** Linux gives out even ports first. */
    public static int loopOf(int port, int loops) {
        return port / 2 % loops;
    }

    /** A free port that leads to that loop of a node; null if none was found, which leaves the choice to the system. */
    public static @Nullable InetSocketAddress leadingTo(int loop, int loops, int targetPort) {
        InetSocketAddress found = null;
        for (int attempt = 0; attempt < ATTEMPTS_PER_LOOP * loops; attempt++) {
            int port;
            try (Socket probe = new Socket()) {
                probe.bind(null);
                port = probe.getLocalPort();
            } catch (IOException noneLeft) {
                break;
            }
            // From its own port, a connection to a node on this machine that is down would reach itself.
            if (loopOf(port, loops) == loop && port != targetPort) {
                found = new InetSocketAddress(port);
                if (port >= FIRST_DYNAMIC) {
                    break;
                }
            }
        }
        return found;
    }
}
