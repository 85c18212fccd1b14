package dev.quorate.cli.backup;

import dev.quorate.cli.connect.RotatingConnection;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Keeps one connection for each thread that works at the same time, so that no handshake falls into a pause of transactions. Threads may share it. */
final class ConnectionPool implements AutoCloseable {
    private final Supplier<RotatingConnection> connect;
    private final Queue<RotatingConnection> idle = new ConcurrentLinkedQueue<>();

    interface PooledWork<T> {
        T over(RotatingConnection cluster) throws IOException, InterruptedException;
    }

    ConnectionPool(Supplier<RotatingConnection> connect) {
        this.connect = connect;
    }

    <T> T use(PooledWork<T> work) throws IOException, InterruptedException {
        RotatingConnection known = idle.poll();
        RotatingConnection cluster = known == null ? connect.get() : known;
        try {
            return work.over(cluster);
        } finally {
            idle.add(cluster);
        }
    }

    @Override
    public void close() {
        idle.forEach(RotatingConnection::close);
    }
}
