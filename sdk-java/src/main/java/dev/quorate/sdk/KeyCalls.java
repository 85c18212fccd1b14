package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Starts the gets, puts and deletes of single keys in one bucket. With {@code wait}, a method blocks while the client has no room for another call. A call
 * that cannot be sent gives a failed future.
 */
final class KeyCalls<T> {
    private final Engine engine;
    private final Waiting waiting;
    private final ValueShape<T> shape;

    KeyCalls(Engine engine, Waiting waiting, ValueShape<T> shape) {
        this.engine = engine;
        this.waiting = waiting;
        this.shape = shape;
    }

    CompletableFuture<Versioned<T>> read(byte[] key, ReadOptions options, boolean wait) {
        return read(key, options, null, wait);
    }

    CompletableFuture<Versioned<T>> read(byte[] key, ReadOptions options, @Nullable TypeDemand demand, boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(options, "options");
        long nowNanos = startNanos(wait);
        try {
            Sizes.checkKey(key);
        } catch (QuorateException tooLarge) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        ReadCall<T> call = new ReadCall<>(
                engine, shape, key.clone(), options, nowNanos, engine.deadlineNanos(nowNanos, options.timeout()));
        if (demand != null) {
            call.demand = demand;
        }
        engine.submit(call, key.length, wait);
        return call.result;
    }

    CompletableFuture<Versioned<T>> write(
            byte[] key, @Nullable T value, @Nullable Context seen, WriteOptions options, boolean wait) {
        return write(key, new WriteCall.Change<>(value, seen), options, wait);
    }

    CompletableFuture<Versioned<T>> write(byte[] key, WriteCall.Change<T> change, WriteOptions options, boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(options, "options");
        long nowNanos = startNanos(wait);
        WriteCall<T> call;
        try {
            boolean usesLane = change.explicitContext() != null || options.carryContext();
            long deadlineNanos = engine.deadlineNanos(nowNanos, options.timeout());
            call = new WriteCall<>(engine, shape, key.clone(), change, options, usesLane, nowNanos, deadlineNanos);
        } catch (QuorateException cannotBeSent) {
            return CompletableFuture.failedFuture(cannotBeSent);
        }
        engine.submit(call, call.requestBytes(), wait);
        return call.result;
    }

    long startNanos(boolean wait) {
        if (wait) {
            waiting.refuseLoopThread();
        }
        return engine.nanos();
    }
}
