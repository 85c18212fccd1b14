package dev.quorate.sdk.transport;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Makes a connection end at one event loop of a node, which gives it to loop {@code source port / 2 % loops}. */
final class SourcePort extends NettyChannelBuilder.LocalSocketPicker {
    /** Within the range that Linux, macOS and Windows give to outgoing connections. */
    private static final int FIRST = 49_152;

    private static final int END = 61_000;
    private static final int ATTEMPTS = 8;

    private final int loop;
    private final int loops;

    SourcePort(int loop, int loops) {
        this.loop = loop;
        this.loops = loops;
    }

    /** Null leaves the choice to the system; the node's greeting then tells where the connection has ended. */
    @Override
    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
        int step = 2 * loops;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int round = ThreadLocalRandom.current().nextInt(FIRST / step + 1, END / step);
            InetSocketAddress source = new InetSocketAddress(round * step + 2 * loop + attempt % 2);
            try (Socket probe = new Socket()) {
                probe.bind(source);
                return source;
            } catch (IOException taken) {
                continue;
            }
        }
        return null;
    }
}
