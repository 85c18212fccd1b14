package dev.quorate.sdk;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one would-be holder for the key of a lease. They bypass the client's admission and lanes, so that a busy client does not lose its leases.
 * Thread-safe.
 */
final class LeaseKey {
    final Engine engine;
    final Duration ttl;
    final @Nullable Duration timeout;

    private final ValueShape<byte[]> shape;
    private final byte[] key;
    private final byte[] ownValue = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
    private final @Nullable RequestListener listener;

    LeaseKey(Engine engine, String bucket, byte[] key, Duration ttl, @Nullable Duration timeout) {
        Sizes.checkKey(key);
        Options.checkLifetime("ttl", ttl);
        Options.checkTimeout(timeout);
        this.engine = engine;
        this.shape = new ValueShape<>(bucket, Codec.bytes(), null);
        this.key = key;
        this.ttl = ttl;
        this.timeout = timeout;
        this.listener = engine.listenerForCall();
    }

    String bucket() {
        return shape.bucket();
    }

    /** For requests that begin now. */
    long deadlineNanos() {
        return engine.deadlineNanos(System.nanoTime(), timeout);
    }

    /** @param expected is empty if the key must be absent */
    CompletableFuture<Versioned<byte[]>> put(Context expected, long deadlineNanos) {
        return write(ownValue, expected, deadlineNanos);
    }

    CompletableFuture<Versioned<byte[]>> delete(Context expected, long deadlineNanos) {
        return write(null, expected, deadlineNanos);
    }

    private CompletableFuture<Versioned<byte[]>> write(byte @Nullable [] value, Context expected, long deadlineNanos) {
        WriteOptions options = WriteOptions.DEFAULT
                .withExpireAfter(Options.nearestLifetime(ttl))
                .withIfAbsent(expected.isEmpty())
                .withIfCurrent(!expected.isEmpty());
        return submit(new WriteCall<>(
                engine,
                shape,
                key,
                new WriteCall.Change<>(value, expected),
                options,
                false,
                System.nanoTime(),
                deadlineNanos));
    }

    /** Gives the key's context if it has this holder's value. */
    CompletableFuture<Optional<Context>> readOwn(long deadlineNanos) {
        return submit(new ReadCall<>(engine, shape, key, ReadOptions.DEFAULT, System.nanoTime(), deadlineNanos))
                .thenApply(read ->
                        Arrays.equals(read.valueOrNull(), ownValue) ? Optional.of(read.context()) : Optional.empty());
    }

    private <A> CompletableFuture<A> submit(Call<A> call) {
        call.demand = TypeDemand.LEASE;
        call.persistent = true;
        engine.submitAdmitted(call, listener);
        return call.result;
    }

    @Override
    public String toString() {
        return "the lease '" + new String(key, StandardCharsets.UTF_8) + "' in bucket " + bucket();
    }
}
