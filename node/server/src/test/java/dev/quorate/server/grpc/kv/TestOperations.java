package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.NodeCore;
import dev.quorate.core.SingleNode;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientTurns;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.ClientConnections;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import dev.quorate.server.system.SocketBuffers;
import java.time.Duration;

/** Operations on a single node whose timers never run. */
final class TestOperations {
    private TestOperations() {}

    /** Of a node that serves. */
    static ClientOperations of(ServerContext context, ClientTurns turns, Storage storage) {
        Metrics metrics = context.metrics();
        Here loop = new Here();
        Capacity capacity = context.capacity();
        NodeCore core =
                new NodeCore(SingleNode.CONFIG, SingleNode.ports(context.clock(), loop, storage, metrics, capacity));
        assertThat(core.start().toCompletableFuture()).isCompleted();
        ClientConnections connections =
                new ClientConnections(capacity, turns, new SocketBuffers(none -> {}), loop, metrics);
        Admission admission = new Admission(capacity, connections, metrics);
        return new ClientOperations(
                context,
                core,
                admission,
                new HotKeys(core.shard()),
                new SlowRequests(core.shard(), Duration.ofHours(1)));
    }

    private static final class Here implements EventLoop {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            return () -> {};
        }
    }
}
