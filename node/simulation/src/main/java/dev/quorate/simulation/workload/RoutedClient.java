package dev.quorate.simulation.workload;

import dev.quorate.core.model.Key;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A client that knows the ring, and chooses among a key's owners as the SDKs do. It has no retry budget. */
final class RoutedClient {
    /** Above the numbers of all other clients. */
    private static final int NUMBER = 70;

    private static final long TICK_NANOS = 5_000_000;

    // Used by all calls.
    final SimWorld world;
    final SimCluster cluster;
    final ClientChannel channel;
    final ApiCalls counts;
    final Standstills standstills = new Standstills();

    private final List<NodeWatch> nodes = new ArrayList<>();
    private final List<RoutedCall> open = new ArrayList<>();
    private final List<RoutedCall> ended = new ArrayList<>();
    private boolean ticking;

    RoutedClient(Stage stage) {
        this.world = stage.world();
        this.cluster = stage.fleet().first();
        this.channel = new ClientChannel(stage.fleet(), NUMBER);
        this.counts = stage.calls();
        for (int node = 1; node <= cluster.machineCount(); node++) {
            nodes.add(new NodeWatch(world, cluster, channel, node));
        }
    }

    NodeWatch watchOf(int node) {
        return nodes.get(node - 1);
    }

    /** {@code then} runs once, at the latest soon after {@link RoutedCall#TIMEOUT_NANOS}. */
    void call(Key key, CallKind kind, RoutedCall.Request request, Consumer<RoutedCall> then) {
        counts.countOperation();
        if (!ticking) {
            ticking = true;
            nodes.forEach(NodeWatch::receiveShare);
            channel.after(TICK_NANOS, this::tick);
        }
        RoutedCall call = new RoutedCall(this, key, kind, request, over -> {
            open.remove(over);
            ended.add(over);
            then.accept(over);
        });
        open.add(call);
        call.proceed();
    }

    private void tick() {
        nodes.forEach(NodeWatch::receiveShare);
        List.copyOf(open).forEach(RoutedCall::look);
        ticking = !open.isEmpty();
        if (ticking) {
            channel.after(TICK_NANOS, this::tick);
        }
    }

    /** Lets time pass until no call is open. */
    List<RoutedCall> awaitAll() {
        while (!open.isEmpty()) {
            world.pass(TICK_NANOS);
        }
        return ended;
    }
}
