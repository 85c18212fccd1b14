package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.ring.Index;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.RegisterCall.Verb;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The clients of an {@link IndexWorkload}. They write with retries and in transactions, query, and have the history of each key checked at the end. */
final class IndexClients implements Workload.Clients {
    private static final long MILLI = 1_000_000;
    private static final int CLIENT = 60;
    private static final int KEYS_IN_USE = 3;
    private static final int STEPS_AFTER_RESTORE = 12;

    /** No call of a calm run may end before its writes have, since a failed write can leave an entry. */
    private static final Duration CALM_TIMEOUT = Duration.ofMillis(2_500);

    private enum Use {
        GET,
        PUT,
        CREATE,
        DELETE,
        TRANSACTION,
        QUERY
    }

    private final Stage stage;
    private final SimCluster cluster;
    private final IndexWorkload workload;
    private final SimRandom random;
    private final ClientChannel channel;
    private final TransactionCalls transactions;
    private final IndexOperator operator;
    private final List<IndexedKey> keys;
    private final List<Use> uses = new ArrayList<>(List.of(Use.PUT, Use.PUT, Use.QUERY, Use.QUERY));
    private final double expiring;

    /** @param inherited the keys of the cluster from which this one is restored */
    IndexClients(Stage stage, IndexWorkload workload, List<IndexedKey> inherited) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.workload = workload;
        this.random = stage.world().random("indexes", 0);
        this.channel = new ClientChannel(stage.fleet(), CLIENT);
        this.transactions = workload.calm()
                ? new TransactionCalls(stage, "documents", CALM_TIMEOUT)
                : new TransactionCalls(stage, "documents");
        this.operator = new IndexOperator(stage, random);
        this.keys = new ArrayList<>(inherited);
        // Collection within seconds needs clocks that agree on an expiry.
        this.expiring = cluster.deployment().lifecycle() == Deployment.Lifecycle.COLLECTING
                ? 0
                : random.pick(List.of(0.0, 0.2, 0.6));
        for (Use use : Use.values()) {
            uses.addAll(Collections.nCopies(random.pick(List.of(0, 1, 1, 2)), use));
        }
        uses.removeIf(use -> use == Use.QUERY && workload.calm());
    }

    void step() {
        if (random.chance(workload.changeShare())) {
            operator.change();
        } else if (operator.indexes().isEmpty() && random.chance(0.3)) {
            operator.create(IndexWorkload.BY_TAG);
        }
        long spreadNanos = random.betweenByMagnitude(MILLI / 10, 50 * MILLI);
        for (long left = random.between(1, 4); left > 0; left--) {
            stage.calls().later(random.between(0, spreadNanos), this::use);
        }
    }

    private List<IndexedKey> keysInUse() {
        while (keys.stream().filter(IndexedKey::takesWrites).count() < KEYS_IN_USE) {
            keys.add(new IndexedKey(
                    stage.key("document" + keys.size()),
                    new IndexedValues(stage.world().seed(), keys.size())));
        }
        return keys.stream().filter(IndexedKey::takesWrites).toList();
    }

    private void use() {
        List<IndexedKey> inUse = keysInUse();
        IndexedKey key = random.pick(inUse);
        switch (random.pick(uses)) {
            case GET -> send(key, begin(key, Verb.GET).living(lifeOrNull()));
            case PUT -> send(key, begin(key, Verb.PUT).living(lifeOrNull()));
            case CREATE -> send(key, begin(key, Verb.PUT).ifAbsent());
            case DELETE -> send(key, begin(key, Verb.DELETE));
            case TRANSACTION -> transact(inUse.subList(random.nextInt(2), KEYS_IN_USE));
            case QUERY -> {
                List<Index> indexes = operator.indexes().all();
                if (!indexes.isEmpty()) {
                    random.pick(IndexQuery.ofAll(stage, random, keys, random.pick(indexes)))
                            .begin();
                }
            }
        }
    }

    private RegisterCall begin(IndexedKey key, Verb verb) {
        return key.history().begin(verb, stage.world().now());
    }

    private @Nullable Duration lifeOrNull() {
        return random.chance(expiring) ? Duration.ofMillis(random.between(500, 2_500)) : null;
    }

    private void send(IndexedKey key, RegisterCall call) {
        stage.calls().countOperation();
        attempt(key, call, call.isWrite() && !workload.calm() ? random.nextInt(3) : 0);
    }

    private void attempt(IndexedKey key, RegisterCall call, int retries) {
        Duration timeout = workload.calm()
                ? CALM_TIMEOUT
                : Duration.ofMillis(retries == 0 ? random.between(300, 2_500) : random.betweenByMagnitude(20, 600));
        var request = call.nextAttempt(IndexWorkload.BUCKET, key.name(), timeout);
        channel.call(
                cluster,
                1 + random.nextInt(cluster.machineCount()),
                timeout.toNanos(),
                process -> request.apply(process.router()),
                call.isWrite(),
                reply -> {
                    reply.end(call, stage.world().now());
                    if (call.ending() == RegisterCall.Ending.UNKNOWN && retries > 0) {
                        attempt(key, call, retries - 1);
                    }
                });
    }

    /** In some, the condition of one key fails while the others are locked. */
    private void transact(List<IndexedKey> written) {
        IndexedKey refusing = random.chance(0.3) ? random.pick(written) : null;
        List<RegisterCall> calls = new ArrayList<>();
        List<ClientTransaction.KeyAction> actions = new ArrayList<>();
        for (IndexedKey key : written) {
            boolean puts = random.chance(0.8);
            Duration life = puts ? lifeOrNull() : null;
            RegisterCall call = begin(key, puts ? Verb.PUT : Verb.DELETE).living(life);
            Bytes name = Bytes.utf8(key.name());
            calls.add(call);
            actions.add(new ClientTransaction.KeyAction(
                    IndexWorkload.BUCKET,
                    name,
                    key.equals(refusing)
                            ? new ClientTransaction.KeyCondition(Long.MAX_VALUE)
                            : ClientTransaction.KeyCondition.NONE,
                    ClientTransaction.write(IndexWorkload.BUCKET, name, call.valueToPut(), null, life, null)));
        }
        transactions.write(actions, result -> {
            for (int action = 0; action < calls.size(); action++) {
                calls.get(action).endedAsAction(result, action, stage.world().now());
            }
        });
    }

    @Override
    public void afterHealing() {
        operator.awaitBuilds();
    }

    @Override
    public void probe() {
        operator.awaitBuilds();
        IndexAudit audit =
                new IndexAudit(stage, random, keys, operator.indexes().all());
        if (workload.calm()) {
            audit.withoutQueries();
        } else {
            audit.afterQueries();
        }
        Duration clockDifference =
                cluster.deployment().expires() ? Duration.ofMillis(2 * Deployment.SKEW_MILLIS) : Duration.ofDays(7);
        for (IndexedKey key : keys) {
            key.history()
                    .problem(0, clockDifference)
                    .ifPresent(text -> stage.findings().violated(RegisterHistory.LINEARIZABLE, key.name(), text));
        }
    }

    /** The first queries come before any write or repair. */
    @Override
    public Optional<Workload.Clients> continuedIn(Stage restored, SnapshotTimes times) {
        IndexClients later = new IndexClients(
                restored,
                workload,
                keys.stream().map(key -> key.restored(times)).toList());
        later.operator.indexes().all().stream()
                .flatMap(index -> IndexQuery.ofAll(restored, later.random, later.keys, index).stream())
                .forEach(IndexQuery::begin);
        restored.schedule(
                Moment.scatter(
                        later.random, STEPS_AFTER_RESTORE, later.cluster.setup().chaosNanos()),
                later::step);
        return Optional.of(later);
    }
}
