package dev.quorate.redis.server;

import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The open connections of a gateway, and the clock of their time limits. One timer serves all, so none keeps a closed connection in memory, and a pause of the
 * gateway counts as one second against its clients. Confined to the loop.
 */
final class Connections {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Services services;
    private final Runnable afterClose;
    private final Set<Connection> open = new HashSet<>();

    Connections(Services services, Runnable afterClose) {
        this.services = services;
        this.afterClose = afterClose;
        services.loop().after(SECOND_NANOS, this::secondPassed);
    }

    void add(DuplexChannel channel) {
        Connection connection = new Connection(services, channel);
        channel.pipeline().addLast(connection);
        open.add(connection);
        var unused = channel.closeFuture().addListener(closed -> {
            open.remove(connection);
            afterClose.run();
        });
    }

    int size() {
        return open.size();
    }

    void stop() {
        open.forEach(Connection::stop);
    }

    private void secondPassed() {
        services.loop().after(SECOND_NANOS, this::secondPassed);
        // A connection that closes leaves the set at once.
        List.copyOf(open).forEach(Connection::secondPassed);
    }
}
