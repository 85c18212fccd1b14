package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.Lifetimes;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.check.TransactionCall;
import dev.quorate.simulation.check.TransactionCall.Access;
import dev.quorate.simulation.check.TransactionCall.Change;
import dev.quorate.simulation.check.TransactionHistory;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes transactions, atomic reads, plain calls and scans on the same keys, and has their history checked at the end. */
final class TransactionClients implements Workload.Clients {
    static final List<String> BUCKETS = List.of("ledger", "ledger-index");

    private static final long MILLI = 1_000_000;
    private static final String PREFIX = "entry";

    // With so many, the clients go on with other keys.
    private static final int USUAL_WRITES = 20;
    private static final int USUAL_OPEN_WRITES = 3;

    private static final List<Change> CHANGES =
            List.of(Change.NONE, Change.PUT, Change.PUT, Change.INCREMENT, Change.INCREMENT, Change.DELETE);

    private enum Use {
        GET,
        SCAN,
        PLAIN_WRITE,
        ATOMIC_READ,
        BLIND_TRANSACTION,
        READ_AND_TRANSACTION
    }

    private final Stage stage;
    private final SimCluster cluster;
    private final SimRandom random;
    private final TransactionCalls transactions;
    private final List<Use> uses = new ArrayList<>(List.of(Use.GET, Use.ATOMIC_READ, Use.BLIND_TRANSACTION));
    private final double expiring;
    private final List<KeySet> sets = new ArrayList<>();

    TransactionClients(Stage stage) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random("transactions", 0);
        this.transactions = new TransactionCalls(stage, "ledger");
        // Collection within seconds needs clocks that agree on an expiry.
        this.expiring = cluster.deployment().lifecycle() == Deployment.Lifecycle.COLLECTING
                ? 0
                : random.pick(List.of(0.0, 0.3));
        for (Use use : Use.values()) {
            uses.addAll(Collections.nCopies(random.pick(List.of(0, 1, 1, 3)), use));
        }
        sets.add(new KeySet(0));
    }

    void step() {
        if (sets.get(sets.size() - 1).hasUsedUp(1)) {
            sets.add(new KeySet(sets.size()));
        }
        KeySet set = random.chance(0.2) ? random.pick(sets) : sets.get(sets.size() - 1);
        long spreadNanos = random.betweenByMagnitude(MILLI / 10, 100 * MILLI);
        for (long left = random.between(1, 4); left > 0; left--) {
            stage.calls().later(random.between(0, spreadNanos), set::use);
        }
    }

    /** Whatever crashed coordinators have left must be gone without the help of clients, and then all keys must be served. */
    @Override
    public void probe() {
        if (cluster.deployment().collects() && cluster.keepsTime()) {
            stage.await(
                    "the sweep of all intents and commits",
                    () -> cluster.serving().stream().noneMatch(TransactionClients::hasUnsettled),
                    () -> {});
        }
        for (KeySet set : sets) {
            stage.await(
                    "an atomic read after healing",
                    () -> set.readAtRest,
                    () -> set.readAtomically(set.allKeys(), values -> set.readAtRest = true));
        }
        Duration clockDifference =
                cluster.deployment().expires() ? Duration.ofMillis(2 * Deployment.SKEW_MILLIS) : Duration.ofDays(7);
        for (KeySet set : sets) {
            set.history
                    .problem(clockDifference)
                    .ifPresent(text -> stage.findings().violated(TransactionHistory.SERIALIZABLE, set.nameOf(0), text));
        }
    }

    private static boolean hasUnsettled(SimProcess process) {
        RecordCodec codec = new RecordCodec();
        Lifetimes lifetimes = process.core().shard().replica().lifetimes();
        return process.storage().content(Table.DATA).values().stream()
                .map(codec::decode)
                .anyMatch(lifetimes::isUnsettled);
    }

    static long valueIn(List<Sibling> siblings) {
        return siblings.isEmpty() ? 0 : Decimal.parse(siblings.get(0).value()).orElseThrow();
    }

    /** The keys of one history. */
    private final class KeySet {
        private final int number;
        private final TransactionHistory history = new TransactionHistory();

        // By key and value. Only used for look-ups: its order is never visible.
        private final Map<List<Long>, Long> versions = new HashMap<>();
        private boolean readAtRest;

        KeySet(int number) {
            this.number = number;
        }

        boolean hasUsedUp(int shares) {
            return history.writes() >= shares * USUAL_WRITES
                    || history.openWrites() >= (long) shares * USUAL_OPEN_WRITES;
        }

        String nameOf(int key) {
            return stage.key(PREFIX + (number * TransactionHistory.KEYS + key));
        }

        private static String bucketOf(int key) {
            return BUCKETS.get(key % BUCKETS.size());
        }

        List<Integer> allKeys() {
            return IntStream.range(0, TransactionHistory.KEYS).boxed().toList();
        }

        void use() {
            List<Integer> keys = new ArrayList<>(allKeys());
            for (int unused = random.nextInt(TransactionHistory.KEYS - 1); unused > 0; unused--) {
                keys.remove(random.nextInt(keys.size()));
            }
            switch (hasUsedUp(2) ? Use.ATOMIC_READ : random.pick(uses)) {
                case GET -> getInTurn(keys);
                case SCAN -> scan(random.nextInt(BUCKETS.size()));
                case PLAIN_WRITE -> writePlainly(random.pick(keys));
                case ATOMIC_READ -> readAtomically(keys, values -> {});
                case BLIND_TRANSACTION -> transact(keys, List.of());
                case READ_AND_TRANSACTION ->
                    readAtomically(keys, values -> {
                        if (!hasUsedUp(2)) {
                            transact(keys, values);
                        }
                    });
            }
        }

        private TransactionCall beginRead(List<Integer> keys) {
            return history.begin(
                    keys.stream()
                            .map(key -> new Access(key, TransactionCall.ANY, Change.NONE, null))
                            .toList(),
                    stage.world().now());
        }

        private void getInTurn(List<Integer> keys) {
            int key = keys.get(0);
            TransactionCall call = beginRead(List.of(key));
            stage.calls().get(cluster, bucketOf(key), nameOf(key), null, answer -> {
                call.succeeded(
                        List.of(shown(key, valueIn(answer.siblings()), answer.version())),
                        stage.world().now());
                if (keys.size() > 1) {
                    getInTurn(keys.subList(1, keys.size()));
                }
            });
        }

        /** It reads each key at a moment of its own. */
        private void scan(int bucket) {
            SortedMap<Integer, TransactionCall> reads = new TreeMap<>();
            allKeys().stream()
                    .filter(key -> key % BUCKETS.size() == bucket)
                    .forEach(key -> reads.put(key, beginRead(List.of(key))));
            ClientScan scan = new ClientScan(
                    BUCKETS.get(bucket),
                    Bytes.EMPTY,
                    ClientScan.Detail.ALL_VALUES,
                    KeyHash.LOWEST,
                    KeyHash.HIGHEST,
                    0,
                    Bytes.EMPTY,
                    Consistency.DEFAULT,
                    OptionalInt.empty());
            stage.calls()
                    .call(
                            cluster,
                            router -> router.scan(scan, ApiCalls.TIMEOUT),
                            page -> reads.forEach((key, read) -> {
                                Optional<ClientScan.ScannedKey> found = page.keys().stream()
                                        .filter(each -> each.key().utf8().equals(nameOf(key)))
                                        .findFirst();
                                if (found.isPresent() || page.nextPageToken().isEmpty()) {
                                    read.succeeded(
                                            List.of(found.map(each -> valueIn(each.siblings()))
                                                    .orElse(0L)),
                                            stage.world().now());
                                }
                            }));
        }

        private void writePlainly(int key) {
            Access access = access(key, random.pick(CHANGES.subList(1, CHANGES.size())));
            TransactionCall call = history.begin(List.of(access), stage.world().now());
            stage.calls()
                    .write(
                            cluster,
                            Objects.requireNonNull(writeOf(access, call)),
                            answer -> call.succeeded(
                                    List.of(
                                            access.change() == Change.INCREMENT
                                                    ? answer.number() - call.bit()
                                                    : TransactionCall.ANY),
                                    stage.world().now()));
        }

        void readAtomically(List<Integer> keys, Consumer<List<ClientAnswer>> then) {
            TransactionCall call = beginRead(keys);
            List<KeyAction> items = keys.stream()
                    .map(key -> new KeyAction(bucketOf(key), Bytes.utf8(nameOf(key)), KeyCondition.NONE, null))
                    .toList();
            transactions.read(items, result -> {
                if (result instanceof Result.Answered<TransactionAnswer> answered) {
                    List<ClientAnswer> values = answered.answer().values();
                    call.succeeded(
                            IntStream.range(0, keys.size())
                                    .mapToObj(i -> shown(
                                            keys.get(i),
                                            valueIn(values.get(i).siblings()),
                                            values.get(i).version()))
                                    .toList(),
                            stage.world().now());
                    then.accept(values);
                }
            });
        }

        /** @param read empty unless the conditions are to name versions or values */
        private void transact(List<Integer> keys, List<ClientAnswer> read) {
            DrawnTransaction drawn = new DrawnTransaction(
                    random, cluster.ring().latest().allows(Feature.TRANSACTION_OPTIONS), history.writes());
            boolean onlyChecks = random.chance(0.1);
            for (int i = 0; i < keys.size(); i++) {
                Change change =
                        onlyChecks ? Change.NONE : random.pick(i == 0 ? CHANGES.subList(1, CHANGES.size()) : CHANGES);
                drawn.add(access(keys.get(i), change), read.isEmpty() ? null : read.get(i));
            }
            TransactionCall call = history.begin(drawn.accesses(), stage.world().now());
            transactions.write(
                    IntStream.range(0, keys.size())
                            .mapToObj(i -> drawn.action(
                                    i,
                                    bucketOf(keys.get(i)),
                                    Bytes.utf8(nameOf(keys.get(i))),
                                    writeOf(call.accesses().get(i), call),
                                    call.bit()))
                            .toList(),
                    result -> ended(call, result));
        }

        private void ended(TransactionCall call, Result<TransactionAnswer> result) {
            if (result instanceof Result.Answered<TransactionAnswer> answered) {
                List<ActionResult> results = answered.answer().results();
                call.succeeded(
                        IntStream.range(0, results.size())
                                .mapToObj(i -> before(call, call.accesses().get(i), results.get(i)))
                                .toList(),
                        stage.world().now());
            } else if (result instanceof Result.Failed<TransactionAnswer> failed) {
                Failure failure = failed.failure();
                if (failure.kind() == Failure.Kind.PRECONDITION_FAILED) {
                    history.refused(
                            call,
                            DrawnTransaction.objectionsIn(failure),
                            stage.world().now());
                } else if (failure.kind().nothingWritten()) {
                    call.wroteNothing();
                }
            }
        }

        private long before(TransactionCall call, Access access, ActionResult result) {
            if (access.change() == Change.INCREMENT) {
                return shown(access.key(), result.number().orElseThrow(), result.version()) - call.bit();
            }
            if (access.change() == Change.PUT) {
                shown(access.key(), call.bit(), result.version());
            }
            return result.existed() ? TransactionCall.PRESENT : 0;
        }

        /** Returns the value, which must have one version in all answers. */
        private long shown(int key, long value, long version) {
            long known = versions.computeIfAbsent(List.of((long) key, value), first -> version);
            if (known != version || (value == 0) != (version == 0)) {
                stage.findings()
                        .violated(
                                TransactionHistory.SERIALIZABLE,
                                nameOf(key),
                                "the value " + value + " has the versions " + known + " and " + version);
            }
            return value;
        }

        private Access access(int key, Change change) {
            boolean expires = (change == Change.PUT || change == Change.INCREMENT) && random.chance(expiring);
            return new Access(
                    key, TransactionCall.ANY, change, expires ? Duration.ofMillis(random.between(500, 2_500)) : null);
        }

        private @Nullable ClientWrite writeOf(Access access, TransactionCall call) {
            return access.change() == Change.NONE
                    ? null
                    : ClientTransaction.write(
                            bucketOf(access.key()),
                            Bytes.utf8(nameOf(access.key())),
                            access.change() == Change.PUT ? Decimal.text(call.bit()) : null,
                            access.change() == Change.INCREMENT ? new Mutation.Increment(call.bit()) : null,
                            access.life(),
                            null);
        }
    }
}
