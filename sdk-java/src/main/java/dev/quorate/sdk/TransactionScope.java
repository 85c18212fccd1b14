package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import dev.quorate.sdk.routing.Ring;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the function of {@link QuorateClient#transact} reads and changes in one run. Its changes are sent when the function has ended, and take effect only if
 * each key that it has read still has the same version. Thread-safe.
 *
 * <p>A put or a delete replaces the earlier change of its key, and increments add up. Any other combination on one key, such as a get after an increment,
 * fails with {@code REQUEST_INVALID}. So do options with a condition: read the key, and decide in the function.
 *
 * <p>Such a refusal fails the call even if the function catches the error. So does a failed read, unless a later get has read that key. The function must
 * wait for all its gets.
 */
public final class TransactionScope {
    private final Engine engine;
    private final Waiting waiting;
    private final long deadlineNanos;
    private final Map<Item<?>, KeyUse> uses = new LinkedHashMap<>();
    private boolean ended;

    /** The first change that was refused. */
    private @Nullable QuorateException mistake;

    TransactionScope(Engine engine, long deadlineNanos) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.deadlineNanos = deadlineNanos;
    }

    public <T> Optional<T> get(Bucket<T> bucket, String key) {
        return get(Item.of(bucket, key));
    }

    /** The first get of a key reads it. Later ones give the same value, or what the function has put or deleted. It is empty for an absent key. */
    public <T> Optional<T> get(Item<T> item) {
        waiting.refuseLoopThread();
        return decoded(item, waiting.await(bytesOf(item, true), timeLeft(), false));
    }

    public <T> CompletableFuture<Optional<T>> getAsync(Bucket<T> bucket, String key) {
        return getAsync(Item.of(bucket, key));
    }

    /** As {@link #get(Item)}. Several keys can be read at the same time, also in a function that blocks. */
    public <T> CompletableFuture<Optional<T>> getAsync(Item<T> item) {
        return CallFuture.composed(
                bytesOf(item, false), bytes -> CompletableFuture.completedFuture(decoded(item, bytes)), engine);
    }

    /** Each get decodes anew, so a program that changes the object changes no later answer. */
    private static <T> Optional<T> decoded(Item<T> item, Optional<ByteString> bytes) {
        return bytes.map(value -> item.shape.decode(value.toByteArray()));
    }

    private CompletableFuture<Optional<ByteString>> bytesOf(Item<?> item, boolean wait) {
        CompletableFuture<Versioned<?>> first = new CompletableFuture<>();
        CompletableFuture<Optional<ByteString>> bytes;
        boolean reads;
        synchronized (this) {
            KeyUse use = useOf(item);
            reads = use.beginsRead(first);
            bytes = use.value();
        }
        // Outside the lock: this may wait for room in the client, while callbacks on its loop use the scope.
        if (reads) {
            var unused = new KeyCalls<>(engine, waiting, item.shape)
                    .read(item.key(), ReadOptions.DEFAULT.withTimeout(timeLeft()), TypeDemand.TRANSACTION, wait)
                    .whenComplete((read, failure) -> {
                        if (failure == null) {
                            first.complete(read);
                        } else {
                            first.completeExceptionally(failure);
                        }
                    });
        }
        return bytes;
    }

    public <T> void put(Bucket<T> bucket, String key, T value) {
        put(Item.of(bucket, key), value, ActionOptions.DEFAULT);
    }

    public <T> void put(Bucket<T> bucket, String key, T value, ActionOptions options) {
        put(Item.of(bucket, key), value, options);
    }

    public <T> void put(Item<T> item, T value) {
        put(item, value, ActionOptions.DEFAULT);
    }

    /** A key that the function has read keeps its expiry, unless the options have {@code withTtl} or {@code withKeepTtl}. Its JSON also keeps what the codec does not know, as in an update. */
    public <T> void put(Item<T> item, T value, ActionOptions options) {
        Action.Builder put = requireNonNull(options, "options").toAction();
        replace(item, put.setPut(requireNonNull(item, "item").encode(value, basisOf(item))), !options.namesExpiry);
    }

    private synchronized List<ByteString> basisOf(Item<?> item) {
        KeyUse use = uses.get(item);
        return use == null ? List.of() : use.basis();
    }

    public void delete(Bucket<?> bucket, String key) {
        delete(Item.of(bucket, key));
    }

    public void delete(Item<?> item) {
        replace(item, Action.newBuilder().setDelete(true), false);
    }

    private void replace(Item<?> item, Action.Builder change, boolean keepsExpiryIfRead) {
        note(item, use -> use.replace(change.build(), keepsExpiryIfRead));
    }

    public void increment(Bucket<?> bucket, String key, long amount) {
        increment(Item.of(bucket, key), amount, ActionOptions.DEFAULT);
    }

    public void increment(Bucket<?> bucket, String key, long amount, ActionOptions options) {
        increment(Item.of(bucket, key), amount, options);
    }

    public void increment(Item<?> item, long amount) {
        increment(item, amount, ActionOptions.DEFAULT);
    }

    /**
     * Adds to the decimal number of the key without reading it, so other writers of that key cause no further run. The bounds of all its increments apply to
     * their sum.
     */
    public void increment(Item<?> item, long amount, ActionOptions options) {
        Action increment = requireNonNull(options, "options")
                .toAction()
                .setIncrement(amount)
                .build();
        note(item, use -> use.increment(increment));
    }

    /** As {@link Transaction#whileHeld}. */
    public void whileHeld(Lease lease) {
        note(requireNonNull(lease, "lease").item(), use -> use.hold(lease));
    }

    private synchronized void note(Item<?> item, Consumer<KeyUse> change) {
        try {
            change.accept(useOf(item));
        } catch (QuorateException refused) {
            if (mistake == null) {
                mistake = refused;
            }
            throw refused;
        }
    }

    private KeyUse useOf(Item<?> item) {
        requireNonNull(item, "item");
        if (ended) {
            throw new IllegalStateException("the function of this transaction has ended, so " + item
                    + " is no part of it; use the scope only until the function returns, or its future completes");
        }
        return uses.computeIfAbsent(item, KeyUse::new);
    }

    private Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, deadlineNanos - engine.nanos()));
    }

    /** Ends a run of which nothing is committed or checked. */
    synchronized void abandon() {
        ended = true;
    }

    /**
     * Ends the run, and gives what is to be committed. That is empty if one read is all, which was of one moment by itself. It throws if the commit would lack
     * a read or a change that the function has asked for.
     *
     * @param returned false to drop the changes, and only check what the function's exception rests on
     */
    synchronized Transaction end(boolean returned) {
        ended = true;
        long reading = uses.values().stream().filter(KeyUse::isBeingRead).count();
        if (returned && reading > 0) {
            throw QuorateException.local(
                    QuorateException.Reason.REQUEST_INVALID,
                    "the function has returned while " + reading
                            + " of its gets were under way; nothing was written; let it wait for their futures",
                    null);
        }
        if (mistake != null) {
            throw mistake;
        }
        uses.values().forEach(KeyUse::throwIfReadFailed);
        Ring ring = engine.ring();
        boolean nodesKeepTtl = ring != null && ring.level() >= TransactWriteCall.LEVEL_OF_VALUE_CONDITIONS;
        Transaction transaction = new Transaction(engine);
        boolean needed = uses.values().stream().anyMatch(use -> use.needsCommit(returned))
                || uses.values().stream().filter(KeyUse::wasRead).count() > 1;
        if (needed) {
            uses.values().forEach(use -> use.addTo(transaction, returned, nodesKeepTtl));
        }
        return transaction;
    }
}
