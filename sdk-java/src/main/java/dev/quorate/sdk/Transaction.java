package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Up to 1,024 actions, each on another key of a linearizable bucket. Nothing is sent before {@link #commit}, which applies all of them at one moment, or none.
 * A change that depends on what keys hold is easier with {@link QuorateClient#transact}. Not thread-safe.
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
    private final List<Item<?>> items = new ArrayList<>();
    private final Map<Integer, Lease> leases = new HashMap<>();
    private @Nullable String requestId;
    private @Nullable Duration timeout;

    Transaction(Engine engine) {
        this.engine = engine;
    }

    public <T> Transaction put(Bucket<T> bucket, String key, T value) {
        return put(Item.of(bucket, key), value, ActionOptions.DEFAULT);
    }

    public <T> Transaction put(Bucket<T> bucket, String key, T value, ActionOptions options) {
        return put(Item.of(bucket, key), value, options);
    }

    public <T> Transaction put(Item<T> item, T value) {
        return put(item, value, ActionOptions.DEFAULT);
    }

    public <T> Transaction put(Item<T> item, T value, ActionOptions options) {
        return add(item, actionOf(options).setPut(requireNonNull(item, "item").encode(value)));
    }

    public Transaction delete(Bucket<?> bucket, String key) {
        return delete(Item.of(bucket, key), ActionOptions.DEFAULT);
    }

    public Transaction delete(Bucket<?> bucket, String key, ActionOptions options) {
        return delete(Item.of(bucket, key), options);
    }

    public Transaction delete(Item<?> item) {
        return delete(item, ActionOptions.DEFAULT);
    }

    public Transaction delete(Item<?> item, ActionOptions options) {
        return add(item, actionOf(options).setDelete(true));
    }

    public Transaction increment(Bucket<?> bucket, String key, long amount) {
        return increment(Item.of(bucket, key), amount, ActionOptions.DEFAULT);
    }

    public Transaction increment(Bucket<?> bucket, String key, long amount, ActionOptions options) {
        return increment(Item.of(bucket, key), amount, options);
    }

    public Transaction increment(Item<?> item, long amount) {
        return increment(item, amount, ActionOptions.DEFAULT);
    }

    /** Adds to the decimal number that the key holds. An absent key counts as 0. */
    public Transaction increment(Item<?> item, long amount, ActionOptions options) {
        return add(item, actionOf(options).setIncrement(amount));
    }

    public Transaction check(Bucket<?> bucket, String key, ActionOptions condition) {
        return check(Item.of(bucket, key), condition);
    }

    /** A condition on a key that the transaction does not change. */
    public Transaction check(Item<?> item, ActionOptions condition) {
        return add(item, requireNonNull(condition, "condition").toAction());
    }

    /**
     * Lets the transaction commit only while the lease's key has its holder's value, and fail with a {@link LeaseLostException} otherwise. So a holder that
     * was suspended writes nothing after its successor has begun. This counts as an action, and needs cluster level 12.
     */
    public Transaction whileHeld(Lease lease) {
        leases.put(items.size(), requireNonNull(lease, "lease"));
        return check(lease.item(), lease.ownership());
    }

    private static Action.Builder actionOf(ActionOptions options) {
        return requireNonNull(options, "options").toAction();
    }

    Transaction add(Item<?> item, Action.Builder action) {
        request.addActions(
                action.setBucket(requireNonNull(item, "item").bucket()).setKey(item.key));
        items.add(item);
        return this;
    }

    boolean isEmpty() {
        return items.isEmpty();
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
        Utf8.check("id", id);
        requestId = id;
        return this;
    }

    /**
     * Returns the results in the order of the actions. Without actions, nothing is sent.
     *
     * @throws QuorateException with {@code PRECONDITION_FAILED} if conditions do not hold, which {@link QuorateException#failed()} lists. Nothing was written,
     *     unless {@link QuorateException#outcomeUnknown()} is true. Then a commit with {@link QuorateException#requestId()} tells the outcome
     */
    public List<ActionResult> commit() {
        Waiting waiting = new Waiting(engine);
        waiting.refuseLoopThread();
        String id = idOfCommit();
        try {
            return waiting.await(start(id, true), timeout, true);
        } catch (QuorateException failure) {
            throw errorsOf(id).complete(failure);
        }
    }

    public CompletableFuture<List<ActionResult>> commitAsync() {
        String id = idOfCommit();
        return CallFuture.failingAs(start(id, false), errorsOf(id)::complete, engine);
    }

    /** A drawn id is a text too, so that a program can log it and give it back. */
    private String idOfCommit() {
        return requestId != null
                ? requestId
                : HexFormat.of().formatHex(engine.newRequestId().toByteArray());
    }

    private TransactionErrors errorsOf(String id) {
        return new TransactionErrors(List.copyOf(items), Map.copyOf(leases), id);
    }

    private CompletableFuture<List<ActionResult>> start(String id, boolean wait) {
        return isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : new TransactWriteCall(
                                engine,
                                request.setRequestId(ByteString.copyFromUtf8(id))
                                        .build(),
                                timeout)
                        .submit(wait);
    }
}
