package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads, writes or deletes many keys of one bucket at the same time. Each key has a call of its own, so each succeeds or fails alone. */
final class ManyKeys<T> {
    private final Engine engine;
    private final Waiting waiting;
    private final KeyCalls<T> calls;

    ManyKeys(Engine engine, Waiting waiting, KeyCalls<T> calls) {
        this.engine = engine;
        this.waiting = waiting;
        this.calls = calls;
    }

    <K> Map<K, Outcome<T>> get(Collection<K> keys, Function<K, byte[]> encoding, ReadOptions options) {
        requireNonNull(options, "options");
        return outcomes(
                encoded("keys", keys, encoding),
                (key, bytes, wait) -> calls.read(bytes, options, wait),
                options.timeout(),
                false);
    }

    <K> Map<K, Outcome<T>> put(Map<K, T> values, Function<K, byte[]> encoding, WriteOptions options) {
        requireNonNull(options, "options");
        // A copy: other threads may change the map meanwhile, and a value that is gone would delete.
        Map<K, T> checked = new LinkedHashMap<>(requireNonNull(values, "values"));
        checked.values().forEach(value -> requireNonNull(value, "a value of values"));
        return outcomes(
                encoded("values", checked.keySet(), encoding),
                (key, bytes, wait) -> calls.write(bytes, checked.get(key), null, options, wait),
                options.timeout(),
                true);
    }

    <K> Map<K, Outcome<T>> delete(Collection<K> keys, Function<K, byte[]> encoding, WriteOptions options) {
        requireNonNull(options, "options");
        return outcomes(
                encoded("keys", keys, encoding),
                (key, bytes, wait) -> calls.write(bytes, null, null, options, wait),
                options.timeout(),
                true);
    }

    /** Encodes all keys before any is sent, so that an invalid one stops the whole call. */
    private static <K> List<Map.Entry<K, byte[]>> encoded(
            String parameter, Collection<K> keys, Function<K, byte[]> encoding) {
        List<Map.Entry<K, byte[]>> encoded = new ArrayList<>();
        String eachKey = "a key of " + parameter;
        for (K key : requireNonNull(keys, parameter)) {
            encoded.add(Map.entry(requireNonNull(key, eachKey), encoding.apply(key)));
        }
        return encoded;
    }

    static byte[] remaining(ByteBuffer key) {
        byte[] bytes = new byte[key.remaining()];
        key.get(key.position(), bytes);
        return bytes;
    }

    /** Starts the call of a key, and may wait for room. */
    interface Starter<K, T> {
        CompletableFuture<Versioned<T>> start(K key, byte[] bytes, boolean wait);
    }

    /** Starts the calls of all keys, and waits until all have ended. */
    <K> Map<K, Outcome<T>> outcomes(
            List<Map.Entry<K, byte[]>> keys, Starter<K, T> call, @Nullable Duration timeout, boolean mayHaveWritten) {
        waiting.refuseLoopThread();
        Map<K, CompletableFuture<Versioned<T>>> pending = new LinkedHashMap<>();
        if (mayHaveWritten && keys.size() > 1) {
            engine.startBatch(() -> startAll(keys, call, pending));
        } else {
            startAll(keys, call, pending);
        }
        long giveUpAtNanos = waiting.giveUpAtNanos(timeout);
        Map<K, Outcome<T>> outcomes = new LinkedHashMap<>();
        pending.forEach((key, future) -> {
            try {
                outcomes.put(key, new Outcome.Ok<>(waiting.await(future, giveUpAtNanos, mayHaveWritten)));
            } catch (QuorateException failure) {
                outcomes.put(key, new Outcome.Failed<>(failure));
            }
        });
        return outcomes;
    }

    private <K> void startAll(
            List<Map.Entry<K, byte[]>> keys, Starter<K, T> call, Map<K, CompletableFuture<Versioned<T>>> pending) {
        // Where one has waited in vain for room and no other call has started meanwhile, the client is stuck: ten
        // thousand others must not wait one after the other.
        boolean wait = true;
        for (Map.Entry<K, byte[]> key : keys) {
            if (pending.containsKey(key.getKey())) {
                continue;
            }
            long requestsBefore = engine.requests();
            CompletableFuture<Versioned<T>> started = call.start(key.getKey(), key.getValue(), wait);
            pending.put(key.getKey(), started);
            wait &= !waiting.isOverloaded(started) || engine.requests() != requestsBefore;
        }
    }
}
