package dev.quorate.sdk.transport;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Makes a connection end at one event loop of a node, which gives it to loop {@code source port / 2 % loops}. */
final class SourcePort extends NettyChannelBuilder.LocalSocketPicker {
    /** Ports from here on are preferred, since no service is registered for them. */
    private static final int FIRST_DYNAMIC = 49_152;

    /** The system proposes each port, so that its range and its reserved ports are respected. One search in 100,000 finds none. */
    private static final int ATTEMPTS_PER_LOOP = 12;

    private final int loop;
    private final int loops;

    SourcePort(int loop, int loops) {
        this.loop = loop;
        this.loops = loops;
    }

    /** Null leaves the choice to the system; the node's greeting then tells where the connection has ended. */
    @Override
    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
        int targetPort = remote instanceof InetSocketAddress target ? target.getPort() : 0;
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
            if (port / 2 % loops == loop && port != targetPort) {
                found = new InetSocketAddress(port);
                if (port >= FIRST_DYNAMIC) {
                    break;
                }
            }
        }
        return found;
    }
}
