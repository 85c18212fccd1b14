package dev.quorate.benchmarks.compare;

import com.datastax.driver.core.BoundStatement;
import com.datastax.driver.core.Cluster;
import com.datastax.driver.core.ConsistencyLevel;
import com.datastax.driver.core.PoolingOptions;
import com.datastax.driver.core.PreparedStatement;
import com.datastax.driver.core.QueryOptions;
import com.datastax.driver.core.ResultSetFuture;
import com.datastax.driver.core.Session;
import com.datastax.driver.core.exceptions.DriverException;
import dev.quorate.benchmarks.load.Target;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Cassandra through its own driver: prepared statements, sent to an owner of the key, at QUORUM of three replicas. */
final class CassandraTarget implements Target {
    private final Cluster cluster;
    private final Session session;
    private final PreparedStatement get;
    private final PreparedStatement put;
    private final PreparedStatement delete;
    private final UnaryOperator<byte[]> values;

    /** Creates the table. */
    CassandraTarget(InetSocketAddress contactPoint, UnaryOperator<byte[]> values) {
        this.values = values;
        cluster = Cluster.builder()
                .addContactPointsWithPorts(List.of(contactPoint))
                .withPort(contactPoint.getPort())
                .withQueryOptions(new QueryOptions().setConsistencyLevel(ConsistencyLevel.QUORUM))
                // Paused nodes answer no heartbeat, and the driver would mark them down.
                .withPoolingOptions(new PoolingOptions().setHeartbeatIntervalSeconds(0))
                .withoutMetrics()
                .build();
        session = cluster.connect();
        session.execute(
                "CREATE KEYSPACE bench WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        session.execute("CREATE TABLE bench.kv (k blob PRIMARY KEY, v blob)");
        get = session.prepare("SELECT v FROM bench.kv WHERE k = ?");
        put = session.prepare("INSERT INTO bench.kv (k, v) VALUES (?, ?)");
        delete = session.prepare("DELETE FROM bench.kv WHERE k = ?");
    }

    String release() {
        return session.execute("SELECT release_version FROM system.local").one().getString(0);
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        BoundStatement statement = switch (operation) {
            case GET -> get.bind(ByteBuffer.wrap(key));
            case PUT -> put.bind(ByteBuffer.wrap(key), ByteBuffer.wrap(values.apply(key)));
            case DELETE -> delete.bind(ByteBuffer.wrap(key));
        };
        ResultSetFuture answer = session.executeAsync(statement);
        answer.addListener(() -> completion.completed(problem(operation, answer)), Runnable::run);
    }

    private static @Nullable String problem(Operation operation, ResultSetFuture answer) {
        try {
            return answer.getUninterruptibly().one() == null && operation == Operation.GET ? "MISSING" : null;
        } catch (DriverException failure) {
            return failure.getClass().getSimpleName();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
