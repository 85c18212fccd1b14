package dev.quorate.server.app;

import dev.quorate.core.runtime.EventLoop;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.Listening;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The node's state in gRPC's health service, the same on all its ports. Load balancers ask for the usual names, which say whether the node serves.
 * {@link #READY} also requires that the node answers reads of all its slots. A rolling restart waits for that before it stops the next node, since too few
 * replicas may be left otherwise. A node that is not ready still takes writes and coordinates reads, so load balancers must not ask for {@link #READY}.
 */
final class NodeHealth {
    static final String READY = Listening.READY;

    private static final List<String> SERVICES = List.of(
            HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
            KvServiceGrpc.SERVICE_NAME,
            TopologyServiceGrpc.SERVICE_NAME,
            ReplicaServiceGrpc.SERVICE_NAME,
            MembershipServiceGrpc.SERVICE_NAME);

    /** A node recovers one slot after the other. This is the longest delay before its new state is reported. */
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private final HealthStatusManager statuses = new HealthStatusManager();
    private final EventLoop loop;
    private final BooleanSupplier serves;
    private final BooleanSupplier answersAllReads;
    private volatile boolean stopping;

    /** The state is NOT_SERVING until the first {@link #look}. Both suppliers are called on the loop. */
    NodeHealth(EventLoop loop, BooleanSupplier serves, BooleanSupplier answersAllReads) {
        this.loop = loop;
        this.serves = serves;
        this.answersAllReads = answersAllReads;
        say(false, false);
    }

    /** The state of {@link #READY}, for probes on the monitoring port. Call on the loop. */
    boolean isReady() {
        return !stopping && serves.getAsBoolean() && answersAllReads.getAsBoolean();
    }

    BindableService service() {
        return statuses.getHealthService();
    }

    /** Updates the state from now on. Call on the loop. */
    void look() {
        boolean serving = serves.getAsBoolean();
        say(serving, serving && answersAllReads.getAsBoolean());
        var unused = loop.after(LOOK_AGAIN, this::look);
    }

    private void say(boolean serving, boolean ready) {
        SERVICES.forEach(name -> say(name, serving));
        say(READY, ready);
    }

    private void say(String name, boolean yes) {
        statuses.setStatus(name, yes ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    /** The node stops: from now on the state is NOT_SERVING, whatever {@link #look} finds. */
    void stops() {
        stopping = true;
        statuses.enterTerminalState();
    }
}
