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
import dev.quorate.benchmarks.load.KeyGroups;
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
    private final @Nullable KeyGroups groups;

    /**
     * Creates the table.
     *
     * @param groups null for single keys. Otherwise each group is a partition, and a get reads its newest rows
     */
    CassandraTarget(InetSocketAddress contactPoint, UnaryOperator<byte[]> values, @Nullable KeyGroups groups) {
        this.values = values;
        this.groups = groups;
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
        if (groups == null) {
            session.execute("CREATE TABLE bench.kv (k blob PRIMARY KEY, v blob)");
            get = session.prepare("SELECT v FROM bench.kv WHERE k = ?");
            put = session.prepare("INSERT INTO bench.kv (k, v) VALUES (?, ?)");
            delete = session.prepare("DELETE FROM bench.kv WHERE k = ?");
        } else {
            // The order on disk is that of the reads, which is Cassandra's fastest.
            session.execute("CREATE TABLE bench.kv (k blob, s blob, v blob, PRIMARY KEY (k, s))"
                    + " WITH CLUSTERING ORDER BY (s DESC)");
            get = session.prepare("SELECT s, v FROM bench.kv WHERE k = ? LIMIT " + KeyGroups.NEWEST);
            put = session.prepare("INSERT INTO bench.kv (k, s, v) VALUES (?, ?, ?)");
            delete = session.prepare("DELETE FROM bench.kv WHERE k = ? AND s = ?");
        }
    }

    String release() {
        return session.execute("SELECT release_version FROM system.local").one().getString(0);
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        BoundStatement statement = switch (operation) {
            case GET -> get.bind();
            case PUT -> put.bind().setBytes("v", ByteBuffer.wrap(values.apply(key)));
            case DELETE -> delete.bind();
        };
        statement.setBytes(0, ByteBuffer.wrap(groups == null ? key : groups.prefix(key)));
        if (groups != null && operation != Operation.GET) {
            statement.setBytes(1, ByteBuffer.wrap(groups.sortKey(key)));
        }
        ResultSetFuture answer = session.executeAsync(statement);
        answer.addListener(() -> completion.completed(problem(operation, answer)), Runnable::run);
    }

    private @Nullable String problem(Operation operation, ResultSetFuture answer) {
        try {
            int rows = answer.getUninterruptibly().all().size();
            return operation == Operation.GET && rows < (groups == null ? 1 : KeyGroups.NEWEST) ? "MISSING" : null;
        } catch (DriverException failure) {
            return failure.getClass().getSimpleName();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
