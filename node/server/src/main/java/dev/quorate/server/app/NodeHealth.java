package dev.quorate.server.app;

import dev.quorate.core.NodeCore;
import dev.quorate.core.node.Loops;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.calls.Listening;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The node's state in gRPC's health service, the same on all its ports. Load balancers ask for the usual names, which say whether the node serves.
 * {@link #READY} also requires that the node listens on all its ports, answers reads of all its slots, and is no voter that is still recovering its votes. A rolling restart waits for that before it stops the next node,
 * since too few replicas or voters may be left otherwise. A node that is not ready still takes writes and coordinates reads, so load balancers must not ask for {@link #READY}.
 * Clients that spread their calls over the nodes watch {@link Listening#FIT}.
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

    private record State(boolean serving, boolean ready, boolean fit) {}

    // By loop, since each writes to the calls that watch there.
    private final List<HealthStatusManager> statuses;
    private final Loops loops;
    private final NodeCore core;
    private final BooleanSupplier serves;
    private boolean portsAreOpen;
    private boolean answersAllReads;
    private State published = new State(/* serving= */ false, /* ready= */ false, /* fit= */ false);
    private boolean stopping;

    /** The state is NOT_SERVING until {@link #start}. All other methods but {@link #service} are called on the first loop. */
    NodeHealth(Loops loops, NodeCore core, BooleanSupplier serves) {
        this.loops = loops;
        this.core = core;
        this.serves = serves;
        this.statuses =
                Stream.generate(HealthStatusManager::new).limit(loops.count()).toList();
        statuses.forEach(each -> say(each, published));
    }

    /** The state of {@link #READY}, for probes on the monitoring port. */
    boolean isReady() {
        return isServing() && portsAreOpen && answersAllReads && !core.recoversVotes();
    }

    boolean isServing() {
        return !stopping && serves.getAsBoolean();
    }

    /** Whether a load balancer should prefer this node. A limp changes no other state, because the last node that is left must still get calls. */
    boolean isFit() {
        // The share answers this on a healthy node, without a report on its peers.
        return isServing()
                && (core.shard().monitor().share() > 0 || core.shard().fitness().isFit());
    }

    BindableService service(int loop) {
        return statuses.get(loop).getHealthService();
    }

    /** Updates the state from now on. Completes when all loops have the first one. */
    CompletionStage<Void> start() {
        CompletableFuture<Void> said = new CompletableFuture<>();
        look(() -> said.complete(null));
        return said;
    }

    /** The ports open one after the other, and a caller that finds the node ready at one may use any other. Completes when all loops know it. */
    CompletionStage<Void> portsOpened() {
        portsAreOpen = true;
        CompletableFuture<Void> said = new CompletableFuture<>();
        publish(() -> said.complete(null));
        return said;
    }

    private void look(Runnable then) {
        core.ask(shard -> shard.replica().recovering().count() == 0, readable -> {
            answersAllReads = !readable.contains(false);
            publish(then);
            var unused = core.shard().replica().node().loop().after(LOOK_AGAIN, () -> look(() -> {}));
        });
    }

    private void publish(Runnable then) {
        State state = new State(isServing(), isReady(), isFit());
        if (stopping || state.equals(published)) {
            then.run();
            return;
        }
        published = state;
        loops.ask(
                loop -> {
                    say(statuses.get(loop), state);
                    return true;
                },
                all -> then.run());
    }

    private static void say(HealthStatusManager status, State state) {
        SERVICES.forEach(name -> status.setStatus(name, statusOf(state.serving())));
        status.setStatus(READY, statusOf(state.ready()));
        status.setStatus(Listening.FIT, statusOf(state.fit()));
    }

    private static ServingStatus statusOf(boolean yes) {
        return yes ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    /** The node stops: from now on the state is NOT_SERVING, whatever {@link #look} finds. */
    void stops() {
        stopping = true;
        for (int loop = 0; loop < loops.count(); loop++) {
            loops.send(loop, statuses.get(loop)::enterTerminalState);
        }
    }
}
