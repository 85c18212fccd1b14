package dev.quorate.simulation.workload;

import dev.quorate.core.model.Key;
import dev.quorate.core.ring.BucketType;
import dev.quorate.sdk.attempts.AttemptWindows;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.attempts.Downloads;
import dev.quorate.sdk.attempts.RetryBudget;
import dev.quorate.sdk.attempts.RetryPolicy;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A client that knows the ring, and chooses among a key's owners as the SDKs do. Its calls run the state machine and the retry budget of the Java SDK. */
final class RoutedClient {
    private static final long ATTEMPT_NANOS = 500_000_000;
    private static final long TICK_NANOS = 5_000_000;

    private static final long TIMEOUT_NANOS = 2_000_000_000;

    /** Of a request or an answer without a value. */
    static final int SMALL_BYTES = 100;

    // Used by all calls.
    final ClientLine line;
    final Downloads downloads = new Downloads();
    final long timeoutNanos;
    final SimWorld world;
    final SimCluster cluster;
    final ClientChannel channel;
    final ApiCalls counts;
    final SimRandom pauses;
    final Attempts.Limits limits;
    final boolean replacesConnections;
    final Standstills standstills = new Standstills();

    private final List<NodeWatch> nodes = new ArrayList<>();
    private final List<RoutedCall> open = new ArrayList<>();
    private final List<RoutedCall> ended = new ArrayList<>();
    private final Map<Key, Integer> valueBytes = new HashMap<>();
    private long requestBytes;
    private int overloadedNode;
    private boolean ticking;
    private Runnable onIdle = () -> {};

    RoutedClient(Stage stage, int number, int retryReserve, boolean replacesConnections) {
        this(stage, number, retryReserve, replacesConnections, ClientLine.Speed.LOOPBACK, TIMEOUT_NANOS);
    }

    RoutedClient(
            Stage stage,
            int number,
            int retryReserve,
            boolean replacesConnections,
            ClientLine.Speed speed,
            long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
        this.replacesConnections = replacesConnections;
        this.limits = new Attempts.Limits(new RetryBudget(retryReserve), ATTEMPT_NANOS, RetryPolicy.MAX_ATTEMPTS);
        this.world = stage.world();
        this.cluster = stage.fleet().first();
        this.channel = new ClientChannel(stage.fleet(), number);
        this.counts = stage.calls();
        this.line = new ClientLine(speed, channel);
        this.pauses = world.random("retry pauses", number);
        for (int node = 1; node <= cluster.machineCount(); node++) {
            nodes.add(new NodeWatch(this, node));
        }
    }

    NodeWatch watchOf(int node) {
        return nodes.get(node - 1);
    }

    /** The line takes the key's values to be of this size. The nodes get short ones, which spares their simulated disks. */
    void weigh(Key key, int bytes) {
        valueBytes.put(key, bytes);
    }

    int valueBytes(Key key) {
        return valueBytes.getOrDefault(key, SMALL_BYTES);
    }

    /** From now on, this node's queue refuses all operations of the client. */
    void overload(int node) {
        overloadedNode = node;
    }

    boolean isOverloaded(int node) {
        return node == overloadedNode;
    }

    long transferMillis(long messageBytes) {
        return AttemptWindows.transferMillis(messageBytes, requestBytes, nodes.size());
    }

    /** {@code then} runs once, at the latest soon after the timeout. */
    void call(Key key, CallKind kind, RoutedCall.Request request, Consumer<RoutedCall> then) {
        counts.countOperation();
        if (!ticking) {
            ticking = true;
            nodes.forEach(NodeWatch::receiveShare);
            channel.after(TICK_NANOS, this::tick);
        }
        RoutedCall call = new RoutedCall(this, key, kind, request, over -> {
            open.remove(over);
            requestBytes -= over.requestBytes();
            ended.add(over);
            then.accept(over);
        });
        open.add(call);
        requestBytes += call.requestBytes();
        limits.budget().requestStarted();
        call.dispatch();
    }

    private void tick() {
        nodes.forEach(NodeWatch::receiveShare);
        List.copyOf(open).forEach(RoutedCall::tick);
        ticking = !open.isEmpty();
        if (ticking) {
            channel.after(TICK_NANOS, this::tick);
        } else {
            onIdle.run();
        }
    }

    /** Runs the task each time that the last open call has ended. */
    void whenIdle(Runnable task) {
        onIdle = task;
    }

    boolean isLinearizable(Key key) {
        return cluster.settings().buckets().stream()
                .anyMatch(bucket -> bucket.id() == key.bucketId() && bucket.type() == BucketType.LINEARIZABLE);
    }

    /** Lets time pass until no call is open. */
    List<RoutedCall> awaitAll() {
        while (!open.isEmpty()) {
            world.pass(TICK_NANOS);
        }
        return ended;
    }

    /** Reads each key a last time, and judges the histories. */
    void readAndCheck(List<MergingSession> merging, List<RegisterSession> registers, Findings findings) {
        awaitAll();
        merging.forEach(MergingSession::read);
        registers.forEach(register -> register.read(answer -> {}));
        awaitAll();
        Duration clockDifference = Duration.ofMillis(2 * cluster.setup().skewMillis());
        registers.forEach(register -> register.check(findings, clockDifference));
    }
}
