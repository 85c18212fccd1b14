package dev.quorate.sdk;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One {@code putIfAbsent}: a put with that condition, and the deletion of its value if an owner held another one. Holds the key's lane for
 * both, so that no later write of this client continues a value that is about to be withdrawn.
 */
final class Creation<T> {
    private final Engine engine;
    private final ValueShape<T> shape;
    private final WriteOptions options;
    private final WriteCall<T> put;

    Creation(Engine engine, ValueShape<T> shape, byte[] key, T value, WriteOptions options, long startNanos) {
        this.engine = engine;
        this.shape = shape;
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
        engine.submit(entry, put.keyBytes.length + put.valueBytes(), waitForAdmission);
        return entry.result.thenCompose(lane -> submit(put, lane)
                .thenCompose(answer -> answer.report().contested()
                        ? withdraw(answer, lane)
                        : CompletableFuture.completedFuture(answer))
                .whenComplete((answer, failure) -> engine.release(entry)));
    }

    private CompletableFuture<Versioned<T>> submit(WriteCall<T> write, WriteLanes.Lane lane) {
        if (options.carryContext()) {
            write.lane = lane;
        }
        engine.submitAdmitted(write);
        return write.result;
    }

    // The deletion has a deadline of its own, since the put may have used up its time. It may go to any node: two
    // deletions of one value leave what one leaves.
    private CompletableFuture<Versioned<T>> withdraw(Versioned<T> written, WriteLanes.Lane lane) {
        long nowNanos = System.nanoTime();
        WriteCall<T> delete = new WriteCall<>(
                engine,
                shape,
                put.keyBytes,
                new WriteCall.Change<>(null, written.context()),
                options.withAllowDuplicates(true),
                false,
                nowNanos,
                engine.deadlineNanos(nowNanos, options.timeout()));
        delete.persistent = true;
        return submit(delete, lane).handle((deleted, failure) -> {
            throw conflict(failure);
        });
    }

    /** @param failure of the deletion, null if it succeeded */
    private QuorateException conflict(@Nullable Throwable failure) {
        // An earlier attempt at another coordinator has a version of its own, which the deletion does not cover.
        boolean duplicate = put.uncertain != null && options.allowDuplicates();
        return new QuorateException(
                QuorateException.Reason.PRECONDITION_FAILED,
                "the key '" + put.key.toStringUtf8() + "' got another value at the same time; "
                        + (failure == null
                                ? "this client has deleted its own value again"
                                : "this client could not delete its own value, which may stay as a sibling: "
                                        + failure.getMessage()),
                false,
                failure != null || duplicate,
                List.of(),
                Map.of("condition", "if_absent", "contested", "true"),
                failure);
    }
}
