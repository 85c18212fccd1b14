package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.QuorateException.Reason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one would-be holder for the key of a lease. Its value is a random word, followed by a space and the holder's name if there is one. The
 * requests bypass the client's admission and lanes, so that a busy client does not lose its leases. Thread-safe.
 */
final class LeaseKey {
    /** Nodes keep the value this much longer than its holder relies on it, because their clocks differ. */
    private static final Duration SKEW_MARGIN = Duration.ofSeconds(1);

    private static final Duration SHORTEST_TTL = Duration.ofSeconds(1);
    private static final int MAX_ROUNDS = 5;

    final Engine engine;
    final Duration ttl;
    final Duration storedTtl;
    final @Nullable Duration timeout;

    private final ValueShape<byte[]> shape;
    private final byte[] key;
    private final byte[] ownValue;
    private final @Nullable RequestListener listener;

    /** Of the own value, as it was last written or read; empty if the key is not known to have it. */
    private volatile Context context = Context.EMPTY;

    LeaseKey(Engine engine, String bucket, byte[] key, Duration ttl, LeaseOptions options) {
        Sizes.checkKey(key);
        if (ttl.compareTo(SHORTEST_TTL) < 0) {
            throw new IllegalArgumentException("ttl is " + ttl + ", but a lease lasts at least 1 s");
        }
        Options.checkLifetime("ttl", ttl);
        this.engine = engine;
        this.shape = new ValueShape<>(bucket, Codec.bytes(), null);
        this.key = key;
        this.ttl = ttl;
        this.storedTtl = Options.cappedLifetime(ttl.plus(SKEW_MARGIN));
        this.timeout = options.timeout();
        String name = options.holder().isEmpty() ? "" : " " + options.holder();
        this.ownValue = (UUID.randomUUID() + name).getBytes(StandardCharsets.UTF_8);
        this.listener = engine.listenerForCall();
    }

    /** The name in the value of a lease; empty text for a holder without one. */
    static Optional<String> holderIn(Versioned<?> read) {
        return read.stored().stream().findFirst().map(sibling -> {
            String value = sibling.getValue().toStringUtf8();
            int space = value.indexOf(' ');
            return space < 0 ? "" : value.substring(space + 1);
        });
    }

    /** Whether a future has failed with such an error. */
    static boolean failedWith(@Nullable Throwable failure, Predicate<QuorateException> kind) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof QuorateException known && kind.test(known);
    }

    /** Whether the same step may succeed later. */
    static boolean mayPass(QuorateException failure) {
        return failure.retryable()
                || failure.reason() == Reason.PRECONDITION_FAILED
                || failure.reason() == Reason.OUTCOME_UNKNOWN;
    }

    String bucket() {
        return shape.bucket();
    }

    Item<byte[]> item() {
        return new Item<>(shape, ByteString.copyFrom(key));
    }

    ActionOptions ownership() {
        return ActionOptions.ifValue(ownValue);
    }

    /** For requests that begin now. */
    long deadlineNanos() {
        return engine.deadlineNanos(engine.nanos(), timeout);
    }

    /** @param expected is empty if the key must be absent */
    CompletableFuture<Versioned<byte[]>> put(Context expected, long deadlineNanos) {
        return write(ownValue, expected, deadlineNanos).thenApply(written -> {
            context = written.context();
            return written;
        });
    }

    CompletableFuture<Boolean> delete(Context expected, long deadlineNanos) {
        return write(null, expected, deadlineNanos).thenApply(deleted -> {
            context = Context.EMPTY;
            return true;
        });
    }

    private CompletableFuture<Versioned<byte[]>> write(byte @Nullable [] value, Context expected, long deadlineNanos) {
        WriteOptions options = WriteOptions.DEFAULT
                .withExpireAfter(storedTtl)
                .withIfAbsent(expected.isEmpty())
                .withIfCurrent(!expected.isEmpty());
        return submit(new WriteCall<>(
                engine,
                shape,
                key,
                new WriteCall.Change<>(value, expected),
                options,
                false,
                engine.nanos(),
                deadlineNanos));
    }

    /** A compare-and-set of the key, which gives false if it came too late. */
    interface Write {
        CompletableFuture<Boolean> send(Context expected, long deadlineNanos);
    }

    /** Makes the write if the key has this holder's value, within one timeout. Gives false if it has not. */
    CompletableFuture<Boolean> whileOwn(Write write) {
        Context known = context;
        return known.isEmpty() ? afterRead(write, deadlineNanos(), 1) : attempt(write, known, deadlineNanos(), 1);
    }

    // A refusal does not prove the loss: a renewal of this holder, concurrent or unanswered, changes the version too.
    private CompletableFuture<Boolean> attempt(Write write, Context expected, long deadlineNanos, int round) {
        return write.send(expected, deadlineNanos).exceptionallyCompose(failure -> {
            boolean unclear = failedWith(failure, LeaseKey::isUnclear);
            return unclear && round < MAX_ROUNDS && engine.nanos() - deadlineNanos < 0
                    ? afterRead(write, deadlineNanos, round + 1)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<Boolean> afterRead(Write write, long deadlineNanos, int round) {
        return readOwn(deadlineNanos)
                .thenCompose(own -> own.isPresent()
                        ? attempt(write, own.get(), deadlineNanos, round)
                        : CompletableFuture.completedFuture(false));
    }

    private static boolean isUnclear(QuorateException failure) {
        return failure.outcomeUnknown()
                || failure.reason() == Reason.PRECONDITION_FAILED
                || failure.reason() == Reason.CONTEXT_INVALID;
    }

    /** Gives the key's context if it has this holder's value. */
    CompletableFuture<Optional<Context>> readOwn(long deadlineNanos) {
        return read(deadlineNanos).thenApply(read -> {
            boolean own = Arrays.equals(read.valueOrNull(), ownValue);
            context = own ? read.context() : Context.EMPTY;
            return own ? Optional.of(read.context()) : Optional.empty();
        });
    }

    CompletableFuture<Versioned<byte[]>> read(long deadlineNanos) {
        return submit(new ReadCall<>(engine, shape, key, ReadOptions.DEFAULT, engine.nanos(), deadlineNanos));
    }

    private <A> CompletableFuture<A> submit(Call<A> call) {
        call.demand = TypeDemand.LEASE;
        call.attempts.persist();
        engine.submitAdmitted(call, listener);
        return call.result;
    }

    @Override
    public String toString() {
        return "the lease '" + new String(key, StandardCharsets.UTF_8) + "' in bucket " + bucket();
    }
}
