package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.sdk.routing.BucketType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One {@code putIfAbsent}: a put with that condition, which succeeds only if its value is known to be the only one. A contested value is
 * withdrawn, and the put is made again, because the rival may have withdrawn too. Holds the key's lane throughout, so that no later write of
 * this client continues a value that is about to be withdrawn. In a linearizable bucket the first put decides.
 */
final class Creation<T> {
    private static final int MAX_ROUNDS = 5;

    /** The bound of the random pause before the second round. It doubles with each round. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private final Engine engine;
    private final @Nullable RequestListener listener;
    private final ValueShape<T> shape;
    private final WriteOptions options;

    // One step runs at a time, each started by the end of the one before.
    private volatile WriteCall<T> put;

    Creation(Engine engine, ValueShape<T> shape, byte[] key, T value, WriteOptions options, long startNanos) {
        this.engine = engine;
        this.listener = engine.listenerForCall();
        this.shape = shape;
        if (options.ifCurrent()) {
            engine.warnOnce(
                    "putIfAbsent ignores ifCurrent, and writes only if the key is absent; to replace a value that you have read, call putIfCurrent");
        }
        if (options.returnSiblings()) {
            engine.warnOnce("putIfAbsent ignores returnSiblings, because it succeeds only if there are none");
        }
        // With returnSiblings the answer's context would cover the other writer's value, and the withdrawal delete it.
        this.options = options.withIfCurrent(false).withIfAbsent(false).withReturnSiblings(false);
        this.put = new WriteCall<>(
                engine,
                shape,
                key,
                new WriteCall.Change<>(value, null),
                this.options.withIfAbsent(true),
                false,
                startNanos,
                engine.deadlineNanos(startNanos, options.timeout()));
    }

    /** The future is the creation's own: the program gets a copy, since the lane is left only by way of this one. */
    CompletableFuture<Versioned<T>> run(boolean waitForAdmission) {
        LaneCall entry = new LaneCall(engine, shape.bucket(), put.keyBytes, put.startNanos, put.deadlineNanos);
        engine.submit(entry, put.requestBytes(), waitForAdmission);
        return entry.result.thenCompose(
                lane -> round(1, lane).whenComplete((answer, failure) -> engine.release(entry)));
    }

    private CompletableFuture<Versioned<T>> round(int number, WriteLanes.Lane lane) {
        return submit(put, lane)
                .exceptionallyCompose(failure -> refused(failure, number))
                .thenCompose(written -> judge(written, number, lane));
    }

    private CompletableFuture<Versioned<T>> refused(Throwable failure, int round) {
        boolean rivalStayed = round > 1
                && failure instanceof QuorateException known
                && known.reason() == QuorateException.Reason.PRECONDITION_FAILED
                && !known.outcomeUnknown();
        return CompletableFuture.failedFuture(rivalStayed ? conflict(null) : failure);
    }

    private CompletableFuture<Versioned<T>> judge(Versioned<T> written, int round, WriteLanes.Lane lane) {
        if (put.type() == BucketType.LINEARIZABLE) {
            return CompletableFuture.completedFuture(written);
        }
        Report report = written.report();
        if (report.contested()) {
            return withdraw(written, round, lane);
        }
        if (report.alone()) {
            return CompletableFuture.completedFuture(written);
        }
        return readMajority()
                .handle((read, failure) -> {
                    if (failure != null) {
                        throw unconfirmed("the read to check that failed: " + failure.getMessage(), failure);
                    }
                    return read;
                })
                .thenCompose(read -> confirm(written, read, round, lane));
    }

    private CompletableFuture<Versioned<T>> readMajority() {
        ReadOptions majority = ReadOptions.DEFAULT
                .withConsistency(put.isLocalQuorum() ? Consistency.LOCAL_QUORUM : Consistency.QUORUM)
                .withMode(Mode.STRICT);
        ReadCall<T> read = new ReadCall<>(engine, shape, put.keyBytes, majority, engine.nanos(), put.deadlineNanos);
        engine.submitAdmitted(read, listener);
        return read.result;
    }

    // Of two writers that each write to a majority and then read one, at least one sees the other's value.
    private CompletableFuture<Versioned<T>> confirm(
            Versioned<T> written, Versioned<T> read, int round, WriteLanes.Lane lane) {
        List<Sibling> values = read.stored().stream().filter(Sibling::hasValue).toList();
        if (read.isPartial()
                || values.size() > 1
                || values.stream().anyMatch(value -> !put.hasValue(value.getValue()))) {
            return withdraw(written, round, lane);
        }
        int owners = written.report().primaries();
        int majority = read.report().required();
        if (owners < majority) {
            throw unconfirmed(
                    "%s of the %s owners that make a majority acknowledged it".formatted(owners, majority), null);
        }
        if (values.isEmpty()) {
            throw unconfirmed("a read of a majority no longer showed it", null);
        }
        return CompletableFuture.completedFuture(written);
    }

    private CompletableFuture<Versioned<T>> submit(WriteCall<T> write, WriteLanes.Lane lane) {
        if (options.carryContext()) {
            write.lane = lane;
        }
        engine.submitAdmitted(write, listener);
        return write.result;
    }

    // The deletion has a deadline of its own, since the put may have used up its time. It may go to any node: two
    // deletions of one value leave what one leaves.
    private CompletableFuture<Versioned<T>> withdraw(Versioned<T> written, int round, WriteLanes.Lane lane) {
        long nowNanos = engine.nanos();
        WriteCall<T> delete = new WriteCall<>(
                engine,
                shape,
                put.keyBytes,
                new WriteCall.Change<>(null, written.context()),
                options.withAllowDuplicates(true),
                false,
                nowNanos,
                engine.deadlineNanos(nowNanos, options.timeout()));
        delete.attempts.persist();
        return submit(delete, lane)
                .handle((deleted, failure) -> {
                    long pauseNanos = ThreadLocalRandom.current().nextLong(FIRST_PAUSE_NANOS << (round - 1));
                    // A round that runs into the deadline would turn a clear refusal into an unknown outcome.
                    long endedNanos = engine.nanos();
                    boolean inTime = pauseNanos + (endedNanos - put.startNanos) < put.deadlineNanos - endedNanos;
                    if (failure != null || mayBeDuplicated() || round == MAX_ROUNDS || !inTime) {
                        throw conflict(failure);
                    }
                    put = put.againAfter(pauseNanos);
                    return round + 1;
                })
                .thenCompose(next -> round(next, lane));
    }

    /** An earlier attempt at another coordinator has a version of its own, which the deletion does not cover. */
    private boolean mayBeDuplicated() {
        return put.history().isUncertain() && options.allowDuplicates();
    }

    private QuorateException unconfirmed(String why, @Nullable Throwable cause) {
        return new QuorateException(
                QuorateException.Reason.QUORUM_NOT_MET,
                "the value of the key '" + put.key.toStringUtf8() + "' was stored, but may not be the only one: " + why
                        + ". Read the key when a majority of its owners is reachable",
                true,
                true,
                List.of(),
                Map.of("condition", "if_absent"),
                cause);
    }

    /** @param failure of the deletion, null if it succeeded */
    private QuorateException conflict(@Nullable Throwable failure) {
        return new QuorateException(
                QuorateException.Reason.PRECONDITION_FAILED,
                "the key '" + put.key.toStringUtf8() + "' got another value at the same time; "
                        + (failure == null
                                ? "this client has deleted its own value again"
                                : "this client could not delete its own value, which may stay as a sibling: "
                                        + failure.getMessage()),
                false,
                failure != null || mayBeDuplicated(),
                List.of(),
                Map.of("condition", "if_absent", "contested", "true"),
                failure);
    }
}
