package dev.quorate.simulation.workload;

import dev.quorate.core.Router;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of a bucket: takes a cursor, scans, and follows the feed at random nodes. It begins again when its cursor has expired.
 *
 * <ul>
 *   <li>I41: a complete page has brought every write that was acknowledged before its call, and no later page takes one back
 *   <li>I42: a cursor expires only after the retention, because a log is full, or because all clocks were wrong
 * </ul>
 */
final class FeedConsumer {
    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String SUM = "sum";

    /** For the difference between clocks, and for their rounding to seconds. */
    private static final int TOLERANCE_SECONDS = 2;

    private final Stage stage;
    private final SimCluster cluster;
    private final Bucket bucket;
    private final int retentionSeconds;
    private final SimRandom random;
    private final long longestPauseNanos;

    private Bytes cursor = Bytes.EMPTY;
    // Null until the scan has ended.
    private @Nullable SortedMap<String, List<String>> copy;
    // The lasting writes that were sent under the present cursor, in the order of their answers.
    private List<String> acknowledged = new ArrayList<>();
    private int promised;
    private long horizonNanos;
    private long calls;
    private boolean asleep;
    private boolean comparing;
    private boolean stopped;
    private Optional<String> difference = Optional.of("no page is complete");
    private @Nullable Failure lastFailure;

    FeedConsumer(Stage stage, Bucket bucket, int retentionSeconds) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.bucket = bucket;
        this.retentionSeconds = retentionSeconds;
        this.random = stage.world().random("feed consumer", bucket.id());
        this.longestPauseNanos = random.betweenByMagnitude(100, 2000) * MILLI;
    }

    Bucket bucket() {
        return bucket;
    }

    void start() {
        nextLater();
    }

    boolean follows() {
        return copy != null;
    }

    void sleep(boolean sleeps) {
        asleep = sleeps;
    }

    /** From now on it scans after each complete page, and stops when the copy is equal. */
    void compareUntilEqual() {
        comparing = true;
    }

    Optional<String> difference() {
        return difference.map(text -> this + ": " + text);
    }

    void stop() {
        stopped = true;
    }

    /** Makes a write that nothing undoes: an increment of the sum, or a key of its own. */
    void writeLasting(String name) {
        String key = stage.key(sums() ? SUM : name);
        ClientWrite put = ApiCalls.request(bucket.name(), key, name, Bytes.EMPTY, false, null);
        ClientWrite write = sums()
                ? put.with(new Mutation.Increment(1))
                : bucket.type() == BucketType.SET
                        ? put.with(new Mutation.SetUpdate(List.of(Bytes.utf8(name)), List.of()))
                        : put;
        List<String> underThisCursor = acknowledged;
        if (bucket.type() == BucketType.LINEARIZABLE && name.hashCode() % 2 == 0) {
            var action = new ClientTransaction.KeyAction(
                    bucket.name(), write.key(), ClientTransaction.KeyCondition.NONE, write);
            ClientTransaction transaction = new ClientTransaction(List.of(action), false, "", Bytes.EMPTY, 0);
            stage.calls()
                    .call(cluster, router -> router.transact(transaction, TIMEOUT), answer -> underThisCursor.add(key));
        } else {
            stage.calls().write(cluster, write, answer -> underThisCursor.add(key));
        }
    }

    private boolean sums() {
        return bucket.type() == BucketType.COUNTER || bucket.type() == BucketType.LINEARIZABLE;
    }

    private void nextLater() {
        stage.calls().later(random.between(0, follows() && !comparing ? longestPauseNanos : 300 * MILLI), this::next);
    }

    private void next() {
        if (stopped) {
            return;
        }
        if (asleep) {
            nextLater();
        } else if (copy == null && !cursor.isEmpty()) {
            scan(Bytes.EMPTY, new TreeMap<>(), scanned -> copy = scanned);
        } else {
            ClientChanges request = new ClientChanges(
                    bucket.name(),
                    Bytes.EMPTY,
                    KeyHash.LOWEST,
                    KeyHash.HIGHEST,
                    cursor,
                    Duration.ofMillis(random.chance(0.2) ? 150 : 0));
            int before = acknowledged.size();
            long beganNanos = stage.world().now();
            call(router -> router.changes(request, TIMEOUT), page -> take(page, before, beganNanos));
        }
    }

    private void take(ChangesAnswer page, int acknowledgedBefore, long beganNanos) {
        cursor = page.cursor();
        SortedMap<String, List<String>> kept = copy;
        if (kept == null) {
            acknowledged = new ArrayList<>();
            promised = 0;
            horizonNanos = beganNanos;
            next();
            return;
        }
        apply(page.keys(), kept);
        if (page.complete()) {
            promised = acknowledgedBefore;
            horizonNanos = beganNanos;
        }
        stage.calls().met(page.complete() ? "feed_pages_complete" : "feed_pages_incomplete");
        boolean hasAll = sums()
                ? Long.parseLong(kept.getOrDefault(stage.key(SUM), List.of("0")).get(0)) >= promised
                : kept.keySet().containsAll(acknowledged.subList(0, promised));
        if (!hasAll) {
            stage.findings()
                    .violated(
                            "I41",
                            bucket.name(),
                            kept + " lacks one of the writes " + acknowledged.subList(0, promised));
        }
        if (comparing && page.complete()) {
            scan(Bytes.EMPTY, new TreeMap<>(), scanned -> {
                difference = scanned.equals(kept)
                        ? Optional.empty()
                        : Optional.of("the copy is " + kept + ", and a scan " + scanned);
                stopped |= difference.isEmpty();
            });
        } else {
            nextLater();
        }
    }

    private static void apply(List<ClientScan.ScannedKey> keys, Map<String, List<String>> to) {
        for (ClientScan.ScannedKey key : keys) {
            if (key.siblings().isEmpty()) {
                to.remove(key.key().utf8());
            } else {
                to.put(
                        key.key().utf8(),
                        key.siblings().stream()
                                .map(sibling -> sibling.value().utf8())
                                .sorted()
                                .toList());
            }
        }
    }

    private void scan(
            Bytes token, SortedMap<String, List<String>> found, Consumer<SortedMap<String, List<String>>> done) {
        ClientScan scan = new ClientScan(
                bucket.name(),
                Bytes.EMPTY,
                ClientScan.Detail.ALL_VALUES,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                0,
                token,
                comparing && bucket.type() != BucketType.LINEARIZABLE ? Consistency.ALL : Consistency.DEFAULT,
                OptionalInt.empty());
        call(router -> router.scan(scan, TIMEOUT), page -> {
            apply(page.keys(), found);
            if (page.nextPageToken().isEmpty()) {
                done.accept(found);
                nextLater();
            } else {
                scan(page.nextPageToken(), found, done);
            }
        });
    }

    /** After a failure, or without an answer, the consumer goes on with its next step. */
    private <A> void call(Function<Router, CompletionStage<Result<A>>> operation, Consumer<A> then) {
        long call = ++calls;
        Consumer<Result<A>> end = result -> {
            if (call != calls) {
                return;
            }
            calls++;
            if (result instanceof Result.Answered<A> answered) {
                then.accept(answered.answer());
            } else if (result instanceof Result.Failed<A> failed) {
                failed(failed.failure());
            }
        };
        stage.calls().later(TIMEOUT.toNanos(), () -> end.accept(Result.failed(Failure.of(Failure.Kind.DEADLINE))));
        stage.calls().call(cluster, router -> operation.apply(router).thenApply(Result::of), end);
    }

    private void failed(Failure failure) {
        lastFailure = failure;
        if (failure.kind() == Failure.Kind.CURSOR_EXPIRED && !stopped) {
            long ageMillis = (stage.world().now() - horizonNanos) / MILLI;
            if (ageMillis < 1000L * (retentionSeconds - TOLERANCE_SECONDS)
                    && cluster.keepsTime()
                    && cluster.settings().spec().tuning().maxChangeLogBytes() == 0) {
                stage.findings().violated("I42", bucket.name(), failure + " after " + ageMillis + " ms");
            }
            cursor = Bytes.EMPTY;
            copy = null;
        }
        nextLater();
    }

    @Override
    public String toString() {
        return "the consumer of " + bucket.name() + " (last failure: " + lastFailure + ")";
    }
}
