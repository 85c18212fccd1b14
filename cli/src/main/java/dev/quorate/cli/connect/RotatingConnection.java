package dev.quorate.cli.connect;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.kv.v1.ChangesRequest;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.PauseTransactionsRequest;
import dev.quorate.proto.kv.v1.PauseTransactionsResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The connection of one thread. Each one prefers another node, so that all coordinate a share; and after a failure the next node is preferred, because the
 * one that failed may hang.
 */
public final class RotatingConnection implements AutoCloseable {
    private static final AtomicInteger TURN = new AtomicInteger();

    private final List<Endpoint> endpoints;
    private final Duration timeout;
    private final Pace pace;
    private ClusterConnection connection;

    /** Requests that are safe to repeat. */
    public interface Work<T> {
        T over(ClusterConnection connection) throws InterruptedException;
    }

    public RotatingConnection(List<Endpoint> endpoints, Duration timeout, Pace pace) {
        this.endpoints = new ArrayList<>(endpoints);
        this.timeout = timeout;
        this.pace = pace;
        Collections.rotate(this.endpoints, TURN.getAndIncrement());
        connection = new ClusterConnection(this.endpoints, timeout);
    }

    public <T> T patiently(Work<T> work) throws InterruptedException {
        return pace.patiently(() -> {
            try {
                return work.over(connection);
            } catch (CommandFailure failure) {
                connection.close();
                Collections.rotate(endpoints, -1);
                connection = new ClusterConnection(endpoints, timeout);
                throw failure;
            }
        });
    }

    public ScanResponse scan(ScanRequest request) throws InterruptedException {
        return patiently(cluster -> cluster.call(Effect.READS, stubs -> stubs.scan(request)));
    }

    public QueryResponse query(QueryRequest request) throws InterruptedException {
        return patiently(
                cluster -> cluster.call(Effect.READS, stubs -> stubs.kv().query(request)));
    }

    public ChangesResponse changes(ChangesRequest request) throws InterruptedException {
        return patiently(
                cluster -> cluster.call(Effect.READS, stubs -> stubs.kv().changes(request)));
    }

    public PauseTransactionsResponse pauseTransactions(PauseTransactionsRequest request) throws InterruptedException {
        return patiently(
                cluster -> cluster.call(Effect.READS, stubs -> stubs.kv().pauseTransactions(request)));
    }

    @Override
    public void close() {
        connection.close();
    }
}
