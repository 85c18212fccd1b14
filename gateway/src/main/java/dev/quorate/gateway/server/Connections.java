package dev.quorate.gateway.server;

import dev.quorate.gateway.steps.Loop;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The open connections of a gateway, and the clock of their time limits. One timer serves all, so none keeps a closed connection in memory, and a pause of the
 * gateway counts as one second against its clients. Confined to the loop.
 */
public final class Connections {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Frontend frontend;
    private final Loop loop;
    private final Runnable afterClose;
    private final Set<ClientConnection> open = new HashSet<>();
    private long accepted;

    public Connections(Frontend frontend, Runnable afterClose) {
        this.frontend = frontend;
        this.loop = frontend.resources().loop();
        this.afterClose = afterClose;
        loop.after(SECOND_NANOS, this::secondPassed);
    }

    public void add(DuplexChannel channel) {
        // Otherwise the end of a client's input would close the socket, and drop the requests that wait.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        ClientConnection connection = frontend.connect(channel, ++accepted);
        channel.pipeline().addLast(connection);
        open.add(connection);
        var unused = channel.closeFuture().addListener(closed -> {
            open.remove(connection);
            afterClose.run();
        });
    }

    public int size() {
        return open.size();
    }

    long accepted() {
        return accepted;
    }

    public void stop() {
        List.copyOf(open).forEach(ClientConnection::stop);
    }

    private void secondPassed() {
        loop.after(SECOND_NANOS, this::secondPassed);
        // A connection that closes leaves the set at once.
        List.copyOf(open).forEach(ClientConnection::secondPassed);
    }
}
