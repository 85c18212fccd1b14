package dev.quorate.simulation.workload;

import dev.quorate.core.Router;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.Watched;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends the requests of clients to random nodes of a cluster. A callback runs only if the request is answered. */
public final class ApiCalls {
    static final Duration TIMEOUT = Duration.ofMillis(500);

    private final SimWorld world;
    private final SimMetrics metrics;
    private final SimRandom random;
    private final Set<String> unanswered = new TreeSet<>();
    private long operations;

    public ApiCalls(Fleet fleet) {
        this.world = fleet.world();
        this.metrics = fleet.metrics();
        this.random = world.random("calls", 0);
    }

    SimWorld world() {
        return world;
    }

    /** The number of requests of all workloads, without retries. */
    public long operations() {
        return operations;
    }

    void countOperation() {
        operations++;
    }

    /** Sends a read that a healed cluster must answer before {@link #awaitReadsAtRest} ends. */
    void getAtRest(SimCluster cluster, String bucket, String key, Consumer<ClientAnswer> then) {
        String place = bucket + "/" + key + " in " + cluster;
        unanswered.add(place);
        ClientGet get = getOf(bucket, key, null);
        call(sureOfTheirTime(cluster), router -> router.get(get, TIMEOUT), answer -> {
            unanswered.remove(place);
            then.accept(answer);
        });
    }

    /** Clocks that disagree make a node doubt its time also at rest, and the SDKs then ask another one (clocks.md Z6). */
    static List<SimProcess> sureOfTheirTime(SimCluster cluster) {
        List<SimProcess> sure = cluster.serving().stream()
                .filter(process ->
                        !process.anyShard(shard -> shard.replica().node().time().isBehind()))
                .toList();
        return sure.isEmpty() ? cluster.serving() : sure;
    }

    public void awaitReadsAtRest(Findings findings) {
        world.pass(TIMEOUT.toNanos());
        unanswered.forEach(place -> findings.violated(Violation.AVAILABILITY, place, "is not read after healing"));
    }

    void get(SimCluster cluster, String bucket, String key, @Nullable Duration touch, Consumer<ClientAnswer> then) {
        ClientGet get = getOf(bucket, key, touch);
        call(cluster, router -> router.get(get, TIMEOUT), then);
    }

    private static ClientGet getOf(String bucket, String key, @Nullable Duration touch) {
        return new ClientGet(
                bucket, Bytes.utf8(key), Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null, touch);
    }

    void write(SimCluster cluster, ClientWrite write, Consumer<ClientAnswer> then) {
        call(cluster, router -> router.write(write, TIMEOUT), then);
    }

    /** @param value null deletes */
    static ClientWrite request(
            String bucket,
            String key,
            @Nullable String value,
            Bytes context,
            boolean conditional,
            @Nullable Duration expireAfter) {
        return new ClientWrite(
                bucket,
                Bytes.utf8(key),
                value == null ? null : Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                conditional && context.isEmpty(),
                Bytes.EMPTY,
                1,
                null,
                conditional && !context.isEmpty(),
                expireAfter);
    }

    /** The same put with a time of expiry in place of its TTL. */
    static ClientWrite until(ClientWrite put, long unixMillis) {
        return new ClientWrite(
                put.bucket(),
                put.key(),
                put.value(),
                put.contextToken(),
                put.consistency(),
                put.w(),
                put.pw(),
                put.returnSiblings(),
                put.ifAbsent(),
                put.requestId(),
                put.attempt(),
                put.mode(),
                put.ifCurrent(),
                null,
                put.carried(),
                null,
                new FixedExpiry(unixMillis, false));
    }

    <A> void call(SimCluster cluster, Function<Router, CompletionStage<Result<A>>> operation, Consumer<A> then) {
        call(cluster.serving(), operation, then);
    }

    <A> void call(List<SimProcess> serving, Function<Router, CompletionStage<Result<A>>> operation, Consumer<A> then) {
        countOperation();
        if (serving.isEmpty()) {
            return;
        }
        SimProcess process = random.pick(serving);
        process.loop()
                .run(() -> Watched.whenComplete(
                        operation.apply(process.core().router()), process.loop(), (result, failure) -> {
                            if (result instanceof Result.Answered<A> answered) {
                                later(0, () -> then.accept(answered.answer()));
                            }
                        }));
    }

    void later(long delayNanos, Runnable task) {
        world.after(delayNanos, SimWorld.CLIENT_LANES, SimWorld.EventKind.CLIENT, task);
    }

    /** Counts a situation that a sweep of seeds must have met. */
    void met(String situation) {
        metrics.met(situation);
    }
}
