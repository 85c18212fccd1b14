package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.runtime.Watched;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Clients that choose their own quorums, and also ask nodes that the cluster has given up. Each value is written once, and perhaps deleted later. */
final class FallbackClients {
    /** Sets and counters have so many keys each. The other types get a key for each value. */
    private static final int SHARED_KEYS = 8;

    /** One acknowledged value, item or increment, and what the clients know of its end. */
    static final class Fact {
        final Bucket bucket;
        final Key key;
        final Bytes value;
        final ClientAnswer written;
        boolean deleteSent;

        @Nullable
        ClientAnswer deleted;

        Fact(Bucket bucket, Key key, Bytes value, ClientAnswer written) {
            this.bucket = bucket;
            this.key = key;
            this.value = value;
            this.written = written;
        }
    }

    private final Stage stage;
    private final FallbackWorkload plan;
    private final List<Bucket> buckets;
    private final SimRandom random;
    private final List<Fact> facts = new ArrayList<>();
    private final long fallBackAtNanos;
    private final long fallBackAtMillis;
    private int values;

    FallbackClients(Stage stage, FallbackWorkload plan, List<Bucket> buckets) {
        this.stage = stage;
        this.plan = plan;
        this.buckets = buckets;
        this.random = stage.world().random("fallback clients", 0);
        this.fallBackAtNanos = stage.world().now() + plan.calmNanos();
        this.fallBackAtMillis = stage.fleet().first().nowMillis(plan.favourite()) + plan.calmNanos() / 1_000_000;
    }

    List<Fact> facts() {
        return facts;
    }

    /** No write asks for a single node before this time of the favourite's clock. */
    long fallBackAtMillis() {
        return fallBackAtMillis;
    }

    void act() {
        if (!facts.isEmpty() && random.chance(0.3)) {
            delete(random.pick(facts));
        } else {
            write(random.pick(buckets));
        }
    }

    private void write(Bucket bucket) {
        Bytes value = Bytes.utf8("v" + ++values);
        Mutation mutation = bucket.type() == BucketType.SET
                ? new Mutation.SetUpdate(List.of(value), List.of())
                : bucket.type() == BucketType.COUNTER ? new Mutation.Increment(1) : null;
        Key key = new Key(
                bucket.id(), Bytes.utf8(stage.key("f" + (mutation == null ? values : random.nextInt(SHARED_KEYS)))));
        send(
                mutation == null
                        ? request(bucket, key, value, Bytes.EMPTY)
                        : request(bucket, key, Bytes.EMPTY, Bytes.EMPTY).with(mutation),
                answer -> facts.add(new Fact(bucket, key, value, answer)));
    }

    private void delete(Fact fact) {
        if (fact.deleteSent || fact.bucket.type() == BucketType.COUNTER) {
            return;
        }
        fact.deleteSent = true;
        if (fact.bucket.type() == BucketType.SET) {
            // A removal takes only what its replicas have seen, so its answer promises nothing here.
            send(
                    request(fact.bucket, fact.key, Bytes.EMPTY, Bytes.EMPTY)
                            .with(new Mutation.SetUpdate(List.of(), List.of(fact.value))),
                    answer -> {});
        } else {
            send(request(fact.bucket, fact.key, null, fact.written.contextToken()), answer -> fact.deleted = answer);
        }
    }

    private ClientWrite request(Bucket bucket, Key key, @Nullable Bytes value, Bytes context) {
        return new ClientWrite(
                bucket.name(),
                key.bytes(),
                value,
                context,
                stage.world().now() < fallBackAtNanos ? Consistency.DEFAULT : random.pick(plan.levels()),
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    private void send(ClientWrite write, Consumer<ClientAnswer> acknowledged) {
        SimCluster cluster = stage.fleet().first();
        SimProcess process =
                cluster.process(random.chance(0.5) ? plan.favourite() : 1 + random.nextInt(cluster.machineCount()));
        stage.calls().countOperation();
        if (process != null) {
            process.loop()
                    .run(() -> Watched.whenComplete(
                            process.core().router().write(write, ApiCalls.TIMEOUT),
                            process.loop(),
                            (result, failure) -> {
                                if (result instanceof Result.Answered<ClientAnswer> answered) {
                                    acknowledged.accept(answered.answer());
                                }
                            }));
        }
    }
}
