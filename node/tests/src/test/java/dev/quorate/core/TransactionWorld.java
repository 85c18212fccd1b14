package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConsensusWorld} whose keys x and y hold 10 each. A, B and C own all keys and records, so each step of a transaction at D or E is a message that a test
 * can park.
 */
final class TransactionWorld {
    static final Duration WINDOW = Duration.ofSeconds(10);

    /** Longer than a record lives. */
    static final Duration AGE = Duration.ofSeconds(35);

    static final KeyAction[] TRANSFER = {increment("x", -1), increment("y", 1)};

    private static final Duration MOMENT = Duration.ofMillis(600);
    private static final Duration SECOND = Duration.ofSeconds(1);

    final ConsensusWorld nodes;
    private final Map<String, Long> startMillisById = new HashMap<>();

    TransactionWorld() {
        this(Feature.LATEST_LEVEL);
    }

    TransactionWorld(int level) {
        nodes = new ConsensusWorld(
                3,
                new LifecycleConfig(
                        WINDOW.multipliedBy(2),
                        Duration.ofHours(1),
                        SECOND,
                        Duration.ofSeconds(8),
                        Duration.ofDays(1),
                        SECOND.multipliedBy(2)),
                level);
        write(put("x", "10"));
        write(put("y", "10"));
    }

    static KeyAction put(String key, String value) {
        return put(key, value, null);
    }

    static KeyAction put(String key, String value, @Nullable Duration life) {
        return action(key, ClientTransaction.write("", Bytes.utf8(key), Bytes.utf8(value), null, life, null));
    }

    static KeyAction delete(String key) {
        return action(key, ClientTransaction.write("", Bytes.utf8(key), null, null, null, null));
    }

    static KeyAction increment(String key, long amount) {
        return action(
                key, ClientTransaction.write("", Bytes.utf8(key), null, new Mutation.Increment(amount), null, null));
    }

    static KeyAction look(String key) {
        return action(key, null);
    }

    static KeyAction onlyIf(KeyCondition condition, KeyAction action) {
        return new KeyAction(action.bucket(), action.key(), condition, action.write(), action.keepsExpiry());
    }

    static KeyAction keepingExpiry(KeyAction put) {
        return new KeyAction(put.bucket(), put.key(), put.condition(), put.write(), true);
    }

    private static KeyAction action(String key, @Nullable ClientWrite write) {
        return new KeyAction("", Bytes.utf8(key), KeyCondition.NONE, write);
    }

    /** Calls with the same id are attempts of one request. */
    CompletableFuture<Result<TransactionAnswer>> commit(int node, String id, KeyAction... actions) {
        return afterAMoment(send(node, id, ConsensusWorld.TIMEOUT, actions));
    }

    /** As {@link #commit}, for a call whose answer does not matter. */
    void start(int node, String id, KeyAction... actions) {
        ClientCalls.begun(commit(node, id, actions));
    }

    /** As {@link #start}, but far less than a lock timeout passes. */
    void startJustNow(int node, String id, KeyAction... actions) {
        ClientCalls.begun(send(node, id, ConsensusWorld.TIMEOUT, actions));
        nodes.pass(Duration.ofMillis(10));
    }

    /** The next attempts with this id belong to a new call, which has begun so long ago. */
    void startAgain(String id, Duration ago) {
        startMillisById.put(id, replica(ConsensusWorld.A).lifetimes().nowMillis() - ago.toMillis());
    }

    /** No time passes. */
    CompletableFuture<Result<TransactionAnswer>> send(int node, String id, Duration timeout, KeyAction... actions) {
        long startMillis = startMillisById.computeIfAbsent(
                id, first -> replica(node).lifetimes().nowMillis());
        return nodes.router(node)
                .transact(new ClientTransaction(List.of(actions), false, "", Bytes.utf8(id), startMillis), timeout)
                .toCompletableFuture();
    }

    CompletableFuture<Result<TransactionAnswer>> read(int node, KeyAction... keys) {
        return afterAMoment(nodes.router(node)
                .transact(ClientTransaction.reading(List.of(keys)), ConsensusWorld.TIMEOUT)
                .toCompletableFuture());
    }

    /** As a plain call. */
    void write(KeyAction action) {
        answerOf(afterAMoment(nodes.router(ConsensusWorld.A)
                .write(Objects.requireNonNull(action.write()), null)
                .toCompletableFuture()));
    }

    CompletableFuture<Result<ClientAnswer>> sendGet(String key, Duration timeout) {
        return sendGet(ConsensusWorld.A, key, timeout);
    }

    CompletableFuture<Result<ClientAnswer>> sendGet(int node, String key, Duration timeout) {
        ClientGet get = new ClientGet(
                "", Bytes.utf8(key), Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null, null);
        return nodes.router(node).get(get, timeout).toCompletableFuture();
    }

    /** The values, with spaces between them, and a dash for an absent key. */
    String get(String... keys) {
        return textOf(Stream.of(keys)
                .map(key -> answerOf(afterAMoment(sendGet(key, ConsensusWorld.TIMEOUT))))
                .toList());
    }

    static String textOf(List<ClientAnswer> answers) {
        return answers.stream()
                .map(answer -> answer.siblings().isEmpty()
                        ? "-"
                        : ClientCalls.texts(answer).get(0))
                .collect(Collectors.joining(" "));
    }

    List<String> scan() {
        var page = afterAMoment(sendScan(ConsensusWorld.A));
        return textsOf(Result.of(answerOf(page)));
    }

    CompletableFuture<Result<ClientScan.ScanAnswer>> sendScan(int node) {
        return nodes.router(node)
                .scan(ConsensusWorld.scanOf(Consistency.DEFAULT, Bytes.EMPTY), ConsensusWorld.TIMEOUT)
                .toCompletableFuture();
    }

    static List<String> textsOf(Result<ClientScan.ScanAnswer> page) {
        return answerOf(CompletableFuture.completedFuture(page)).keys().stream()
                .map(key -> key.siblings().get(0).value().utf8())
                .toList();
    }

    /** At any owner. It does not end the intent, as a get would. */
    boolean isLocked(String key) {
        return answerOf(afterAMoment(nodes.router(ConsensusWorld.A)
                        .inspect("", Bytes.utf8(key), null)
                        .toCompletableFuture()))
                .stream()
                .anyMatch(owner -> owner.intent() != null);
    }

    /** Begins so many transfers in each of so many milliseconds, while a message takes about one. Returns how many of them commit within their timeout. */
    long commitsOfTransfers(int perMilli, int millis, Duration timeout) {
        nodes.messagesTake(Duration.ofNanos(100_000), Duration.ofMillis(2));
        List<CompletableFuture<Result<TransactionAnswer>>> calls = new ArrayList<>();
        for (int now = 0; now < millis + timeout.toMillis(); now++) {
            while (now < millis && calls.size() < (now + 1) * perMilli) {
                calls.add(transferTwice(ConsensusWorld.D + now % 2, "transfer " + calls.size(), timeout));
            }
            nodes.pass(Duration.ofMillis(1));
        }
        return calls.stream()
                .filter(call -> call.getNow(null) instanceof Result.Answered)
                .count();
    }

    /** As an SDK, it uses the rest of its time for a second attempt. */
    private CompletableFuture<Result<TransactionAnswer>> transferTwice(int node, String id, Duration timeout) {
        NodeContext context = replica(node).node();
        long deadlineNanos = context.clock().nanos() + timeout.toNanos();
        return send(node, id, timeout, TRANSFER)
                .thenCompose(first -> first instanceof Result.Answered
                                || context.timeUntil(deadlineNanos).isZero()
                        ? CompletableFuture.completedFuture(first)
                        : send(node, id, context.timeUntil(deadlineNanos), TRANSFER));
    }

    /** Running the result delivers those steps of the node, and lets later ones pass. */
    Runnable park(int from, Class<? extends TransactionStep> kind) {
        return park(from, take -> kind.isInstance(take.step()));
    }

    Runnable park(int from, Class<? extends TransactionStep> kind, String key) {
        return park(
                from,
                take -> kind.isInstance(take.step())
                        && take.key().bytes().utf8().equals(key));
    }

    /** As {@link #park}, for the second reads of an atomic read. */
    Runnable parkSecondRead(int from, String key) {

        return park(
                from,
                take -> take.step() instanceof TransactionStep.ReadKey read
                        && !read.reads()
                        && take.key().bytes().utf8().equals(key));
    }

    private Runnable park(int from, Predicate<PeerRequest.TakeStep> which) {
        return nodes.park(message -> message.isRequest()
                && message.from().number() == from
                && message.request() instanceof PeerRequest.TakeStep take
                && which.test(take));
    }

    void changeBuckets(UnaryOperator<BucketCatalog> change) {
        BucketCatalog now = replica(ConsensusWorld.A)
                .node()
                .ring()
                .state()
                .buckets()
                .or(replica(ConsensusWorld.A).keyspace().buckets());
        nodes.change(edit -> edit.buckets(change.apply(now)), 1, 2, 3, 4, 5);
    }

    /** Only these nodes learn of it. */
    void raiseLevel(int... informed) {
        nodes.change(edit -> edit.level(Feature.LATEST_LEVEL), informed);
    }

    /** The later attempts of a request then have a run of their own. */
    void changeRing() {
        nodes.change(edit -> edit, 1, 2, 3, 4, 5);
    }

    void turnFeedOn() {
        LocalReplica owner = replica(ConsensusWorld.A);
        changeBuckets(all -> {
            Bucket bucket = all.named(Bucket.DEFAULT_NAME);
            return all.with(bucket.withFeed(bucket.feed()
                    .withRetention(1000, owner.node().ring().state().version(), owner.nowSeconds())));
        });
        nodes.pass(Duration.ofSeconds(3));
    }

    /** Lets all records expire, and has them collected. */
    void collectRecords() {
        nodes.pass(AGE.plus(WINDOW.multipliedBy(2)));
        IntStream.range(0, 3).forEach(run -> nodes.collect());
        assertThat(nodes.records()).as("x and y on three owners").isEqualTo(6);
    }

    /** Lets the outcome of that id expire, and gives the id to another transaction. */
    void reuseLater(String id) {
        nodes.moveClocks(AGE);
        startAgain(id, Duration.ZERO);
        answerOf(commit(ConsensusWorld.E, id, put("z", "1")));
    }

    Duration wallTime() {
        return Duration.ofMillis(replica(ConsensusWorld.A).lifetimes().nowMillis());
    }

    boolean isVoteOnRecord(SimMessage message) {
        return message.request() instanceof PeerRequest.Vote vote
                && replica(ConsensusWorld.A).keyspace().isTransactionRecord(vote.key());
    }

    LocalReplica replica(int node) {
        return nodes.node(node).core().shard().replica();
    }

    <T> CompletableFuture<T> afterAMoment(CompletableFuture<T> call) {
        nodes.pass(MOMENT);
        return call;
    }

    static <T> T answerOf(CompletableFuture<Result<T>> call) {
        assertThat(call.getNow(null)).isInstanceOf(Result.Answered.class);
        return ((Result.Answered<T>) call.join()).answer();
    }

    static <T> Failure failureOf(CompletableFuture<Result<T>> call) {
        assertThat(call.getNow(null)).isInstanceOf(Result.Failed.class);
        return ((Result.Failed<T>) call.join()).failure();
    }
}
