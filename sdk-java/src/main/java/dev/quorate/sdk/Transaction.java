package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Up to 128 actions, each on another key of a linearizable bucket. Nothing is sent before {@link #commit}, which applies all of them at one moment, or none.
 * Not thread-safe.
 *
 * <pre>{@code
 * client.transaction()
 *         .put(users, "17", "Ann")
 *         .put(emails, "ann@example.com", "17", ActionOptions.ifAbsent())
 *         .commit();
 * }</pre>
 */
public final class Transaction {
    private final Engine engine;
    private final TransactWriteRequest.Builder request = TransactWriteRequest.newBuilder();
    private @Nullable Duration timeout;

    Transaction(Engine engine) {
        this.engine = engine;
    }

    public <T> Transaction put(Bucket<T> bucket, String key, T value) {
        return put(itemOf(bucket, key), value, ActionOptions.DEFAULT);
    }

    public <T> Transaction put(Bucket<T> bucket, String key, T value, ActionOptions options) {
        return put(itemOf(bucket, key), value, options);
    }

    public <T> Transaction put(Item<T> item, T value) {
        return put(item, value, ActionOptions.DEFAULT);
    }

    public <T> Transaction put(Item<T> item, T value, ActionOptions options) {
        return add(actionOn(item, requireNonNull(options, "options"))
                .setPut(ByteString.copyFrom(item.shape.encode(requireNonNull(value, "value")))));
    }

    public Transaction delete(Bucket<?> bucket, String key) {
        return delete(itemOf(bucket, key), ActionOptions.DEFAULT);
    }

    public Transaction delete(Bucket<?> bucket, String key, ActionOptions options) {
        return delete(itemOf(bucket, key), options);
    }

    public Transaction delete(Item<?> item) {
        return delete(item, ActionOptions.DEFAULT);
    }

    public Transaction delete(Item<?> item, ActionOptions options) {
        return add(actionOn(item, requireNonNull(options, "options")).setDelete(true));
    }

    public Transaction increment(Bucket<?> bucket, String key, long amount) {
        return increment(itemOf(bucket, key), amount, ActionOptions.DEFAULT);
    }

    public Transaction increment(Bucket<?> bucket, String key, long amount, ActionOptions options) {
        return increment(itemOf(bucket, key), amount, options);
    }

    public Transaction increment(Item<?> item, long amount) {
        return increment(item, amount, ActionOptions.DEFAULT);
    }

    /** Adds to the decimal number that the key holds. An absent key counts as 0. */
    public Transaction increment(Item<?> item, long amount, ActionOptions options) {
        return add(actionOn(item, requireNonNull(options, "options")).setIncrement(amount));
    }

    public Transaction check(Bucket<?> bucket, String key, ActionOptions condition) {
        return check(itemOf(bucket, key), condition);
    }

    /** A condition on a key that the transaction does not change. */
    public Transaction check(Item<?> item, ActionOptions condition) {
        return add(actionOn(item, requireNonNull(condition, "condition")));
    }

    private static <T> Item<T> itemOf(Bucket<T> bucket, String key) {
        return requireNonNull(bucket, "bucket").item(key);
    }

    private static Action.Builder actionOn(Item<?> item, ActionOptions options) {
        return options.toAction(requireNonNull(item, "item"));
    }

    private Transaction add(Action.Builder action) {
        request.addActions(action);
        return this;
    }

    /** The deadline of a commit, retries included; null for the client's. */
    public Transaction timeout(@Nullable Duration timeout) {
        Options.checkTimeout(timeout);
        this.timeout = timeout;
        return this;
    }

    /**
     * Up to 64 bytes that name this transaction among those of the same user. For five minutes, a commit with the same id and actions then returns the first
     * one's outcome, also in another process. Without an id, each commit is a new transaction.
     */
    public Transaction requestId(String id) {
        if (requireNonNull(id, "id").isEmpty()) {
            throw new IllegalArgumentException(
                    "the request id is empty; give one that no other transaction has, or none");
        }
        request.setRequestId(ByteString.copyFrom(Utf8.encode("id", id)));
        return this;
    }

    /**
     * Returns the results in the order of the actions.
     *
     * @throws QuorateException with {@code PRECONDITION_FAILED} if a condition does not hold. Its details name the {@code action} by index. Nothing was written,
     *     unless {@link QuorateException#outcomeUnknown()} is true
     */
    public List<ActionResult> commit() {
        Waiting waiting = new Waiting(engine);
        waiting.refuseLoopThread();
        return waiting.await(TransactWriteCall.start(engine, request.build(), timeout, true), timeout, true);
    }

    public CompletableFuture<List<ActionResult>> commitAsync() {
        return TransactWriteCall.start(engine, request.build(), timeout, false);
    }
}
