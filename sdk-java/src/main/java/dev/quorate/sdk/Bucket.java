package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one bucket, with values of one type. Thread-safe; cheap to make and to drop.
 *
 * <h2>Bucket types</h2>
 *
 * <p>The type that the bucket was created with decides what becomes of concurrent writes. A call that it cannot serve fails with {@code WRONG_BUCKET_TYPE}.
 *
 * <ul>
 *   <li>{@code siblings} keeps all concurrent values, as the next section describes.
 *   <li>{@code latest} keeps the last write. It has no conditions and no {@code update}.
 *   <li>{@code linearizable} makes {@code putIfAbsent}, {@code update} and {@code increment} atomic, and has leases. Each write with a {@code Versioned} is a
 *       compare-and-set.
 *   <li>{@code counter} adds up concurrent calls of {@code increment}.
 *   <li>{@code set} merges concurrent calls of {@code add} and {@code remove}.
 * </ul>
 *
 * <h2>What a write supersedes</h2>
 *
 * <ul>
 *   <li>{@code put(key, versioned)} and {@code delete(key, versioned)} supersede exactly what the answer they come from held: after a get,
 *       all its siblings, whether the resolver or the program made one of them. Values written meanwhile stay as siblings. If the answer held
 *       nothing, nothing is superseded.
 *   <li>{@code put(key, value)} and {@code delete(key)} are <i>plain</i> writes. With the bucket's default policy, {@code overwrite-seen}, they
 *       supersede every write that a majority of the owners had acknowledged before the call, whichever client made it. That needs a
 *       majority as W, and {@link Report#overwrote()} confirms it. Without a majority of the owners, a delete is refused, and a sloppy put may
 *       leave an earlier value as a sibling. So may a write that overlaps this one.
 *   <li>Under every policy, a write without a {@code Versioned} supersedes this client's own last answered write of the key, whose context the
 *       client remembers for up to {@link QuorateClient.Builder#maxCarriedContexts} keys. With the policies {@code sibling} and
 *       {@code reject}, it supersedes nothing that others wrote since, unless {@code returnSiblings} has shown that.
 *   <li>{@code update} reads, resolves, changes and writes; it supersedes exactly what it read.
 * </ul>
 *
 * <p>Writes of one key through one client are sent one after the other, in the order of the calls, so a client's own sequence of writes
 * never conflicts with itself. Two exceptions: a write whose outcome is unknown may show up later as a sibling; and a write with a
 * {@code Versioned} that is older than the client's own last write leaves that write as a sibling, as it says it has not seen it.
 *
 * <h2>Cluster level</h2>
 *
 * <p>All calls need cluster level 11. Below that, a call fails with {@code NOT_BUILT} and is not sent.
 *
 * <h2>Threads</h2>
 *
 * <p>Futures complete on the client's event loop: what is chained to them without an executor must not block. The blocking methods refuse
 * to be called from there, and so do the futures that have no answer yet, and those derived from them. A program may cancel, complete or time out its futures; the calls
 * behind them go on all the same, until their own deadlines.
 */
public final class Bucket<T> {
    private final Engine engine;
    private final Waiting waiting;
    private final ValueShape<T> shape;
    private final KeyCalls<T> calls;
    private final ManyKeys<T> many;

    Bucket(Engine engine, ValueShape<T> shape) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.shape = shape;
        this.calls = new KeyCalls<>(engine, waiting, shape);
        this.many = new ManyKeys<>(engine, waiting, calls);
    }

    public String name() {
        return shape.bucket();
    }

    ValueShape<T> shape() {
        return shape;
    }

    /**
     * This bucket, with a check before each get, query, put, delete, update and increment: the call fails with {@code WRONG_BUCKET_TYPE}, and is not sent, unless the
     * client knows the bucket as linearizable. Use it where another type would accept your conditions, but not check them atomically.
     */
    public Bucket<T> requiringLinearizable() {
        return new Bucket<>(engine, new ValueShape<>(name(), shape.codec(), shape.resolver(), TypeDemand.LINEARIZABLE));
    }

    /** A key of this bucket, for {@link QuorateClient#transact}, {@link QuorateClient#transaction} and {@link QuorateClient#transactGet}. It sends nothing. */
    public Item<T> item(String key) {
        return new Item<>(shape, ByteString.copyFrom(utf8(key)));
    }

    public Item<T> item(byte[] key) {
        return new Item<>(shape, ByteString.copyFrom(requireNonNull(key, "key")));
    }

    // ---- Blocking ----

    /** What the key holds; an absent key is an answer, not an error. */
    public Versioned<T> get(String key) {
        return get(utf8(key), ReadOptions.DEFAULT);
    }

    public Versioned<T> get(byte[] key) {
        return get(key, ReadOptions.DEFAULT);
    }

    public Versioned<T> get(String key, ReadOptions options) {
        return get(utf8(key), options);
    }

    public Versioned<T> get(byte[] key, ReadOptions options) {
        return waiting.await(calls.read(key, options, true), options.timeout(), false);
    }

    /** Replaces what the key holds, whichever client wrote it; the class comment has the terms. */
    public Versioned<T> put(String key, T value) {
        return put(utf8(key), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(byte[] key, T value) {
        return put(key, value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(String key, T value, WriteOptions options) {
        return put(utf8(key), value, options);
    }

    public Versioned<T> put(byte[] key, T value, WriteOptions options) {
        requireNonNull(value, "value"); // null would delete
        return waiting.await(calls.write(key, value, null, options, true), options.timeout(), true);
    }

    /** Supersedes exactly what the answer held. */
    public Versioned<T> put(String key, Versioned<T> value) {
        return put(utf8(key), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(byte[] key, Versioned<T> value) {
        return put(key, value, WriteOptions.DEFAULT);
    }

    public Versioned<T> put(String key, Versioned<T> value, WriteOptions options) {
        return put(utf8(key), value, options);
    }

    public Versioned<T> put(byte[] key, Versioned<T> value, WriteOptions options) {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        WriteCall.Change<T> change = new WriteCall.Change<>(value.value(), value.context(), value.basis());
        return waiting.await(calls.write(key, change, options, true), options.timeout(), true);
    }

    /**
     * Creates a key. In a linearizable bucket this is atomic: of writers that race for the key, exactly one succeeds.
     *
     * <p>Its use in a bucket of siblings is deprecated. There, at most one writer succeeds. With {@link Consistency#LOCAL_QUORUM} that holds only among the writers
     * of one datacenter. A W below a majority does not weaken it:
     * success still needs a majority of the owners.
     *
     * <p>If an owner had accepted another value meanwhile, this call deletes its own value again, within a second timeout. Readers may have seen
     * the value in between. Since the rival may withdraw too, the call tries up to five times within its deadline, with random pauses. In rare
     * cases all writers fail and the key stays absent. This is no lock: nothing stops a holder that was suspended.
     *
     * @throws QuorateException with {@code PRECONDITION_FAILED} when the key has or had another value, and then with {@code outcomeUnknown()}
     *     if the own value may still be there, as a sibling; with {@code QUORUM_NOT_MET} and {@code outcomeUnknown()} when the value was stored,
     *     but too few owners could confirm that it is the only one
     */
    public Versioned<T> putIfAbsent(String key, T value) {
        return putIfAbsent(utf8(key), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> putIfAbsent(String key, T value, WriteOptions options) {
        return putIfAbsent(utf8(key), value, options);
    }

    /** @param options its {@code ifCurrent} and {@code returnSiblings} cannot apply to a new key; the client logs a warning the first time that one is set */
    public Versioned<T> putIfAbsent(byte[] key, T value, WriteOptions options) {
        CompletableFuture<Versioned<T>> created = created(key, value, options, true);
        long withdrawalNanos = engine.timeoutNanos(options.timeout());
        return waiting.await(created, waiting.giveUpAtNanos(options.timeout()) + withdrawalNanos, true);
    }

    /**
     * In a linearizable bucket, this is a compare-and-set.
     *
     * <p>In a bucket of siblings it supersedes what the answer held, unless R owners know a value that it has not seen. Two such writes at the same time may both be
     * accepted, and both values stay as siblings; at most one of them gets {@code report().alone()}. To delete on the same condition, pass
     * {@link WriteOptions#withIfCurrent} to {@code delete(key, seen, options)}.
     *
     * @throws QuorateException with {@code PRECONDITION_FAILED} when the key has such a value
     */
    public Versioned<T> putIfCurrent(String key, Versioned<T> value) {
        return putIfCurrent(utf8(key), value, WriteOptions.DEFAULT);
    }

    public Versioned<T> putIfCurrent(String key, Versioned<T> value, WriteOptions options) {
        return putIfCurrent(utf8(key), value, options);
    }

    public Versioned<T> putIfCurrent(byte[] key, Versioned<T> value, WriteOptions options) {
        return put(key, value, requireNonNull(options, "options").withIfCurrent(true));
    }

    /** Deletes what the key holds, whichever client wrote it; the class comment has the terms. */
    public Versioned<T> delete(String key) {
        return delete(utf8(key), WriteOptions.DEFAULT);
    }

    public Versioned<T> delete(byte[] key) {
        return delete(key, WriteOptions.DEFAULT);
    }

    public Versioned<T> delete(String key, WriteOptions options) {
        return delete(utf8(key), options);
    }

    public Versioned<T> delete(byte[] key, WriteOptions options) {
        return waiting.await(calls.write(key, null, null, options, true), options.timeout(), true);
    }

    /** Deletes exactly what the answer held. */
    public Versioned<T> delete(String key, Versioned<T> seen) {
        return delete(utf8(key), seen, WriteOptions.DEFAULT);
    }

    public Versioned<T> delete(String key, Versioned<T> seen, WriteOptions options) {
        return delete(utf8(key), seen, options);
    }

    public Versioned<T> delete(byte[] key, Versioned<T> seen, WriteOptions options) {
        requireNonNull(seen, "seen");
        return waiting.await(calls.write(key, null, seen.context(), options, true), options.timeout(), true);
    }

    /**
     * Reads, changes and writes. In a linearizable bucket this is atomic, and keeps the expiry unless the options name one. It starts again whenever another
     * write came first, and fails with {@code PRECONDITION_FAILED} if that goes on until the deadline.
     *
     * <p>In a bucket of siblings it is not atomic: with {@link Resolver#latest()}, concurrent updates by different clients all
     * succeed and only one counts. They leave siblings, so use a resolver that merges them. The other types refuse it.
     *
     * <p>The change gets null for an absent key, and deletes by answering null; it may run several times
     * and so should do nothing else. It runs on the calling thread.
     *
     * <p>Once a write of siblings may have been applied, it goes only to the same node, as a put does.
     *
     * @throws QuorateException with {@code outcomeUnknown()} when the change may or may not have taken effect
     */
    public Versioned<T> update(String key, UnaryOperator<@Nullable T> change) {
        return update(utf8(key), change, ReadOptions.DEFAULT, WriteOptions.DEFAULT);
    }

    /**
     * @param writing its timeout is that of the whole update. The read uses the bucket's R, or a local quorum if the write does. In a bucket of siblings,
     *     the new value takes over the old value's expiry only with {@link WriteOptions#withKeepTtl}
     */
    public Versioned<T> update(String key, UnaryOperator<@Nullable T> change, WriteOptions writing) {
        return update(utf8(key), change, ReadOptions.DEFAULT, writing);
    }

    /**
     * @param reading its timeout bounds each read, within that of the whole update
     * @param writing as in {@link #update(String, UnaryOperator, WriteOptions)}
     */
    public Versioned<T> update(
            byte[] key, UnaryOperator<@Nullable T> change, ReadOptions reading, WriteOptions writing) {
        requireNonNull(change, "change");
        waiting.refuseLoopThread();
        CallerThread caller = new CallerThread();
        UnaryOperator<@Nullable T> changeWhileWaiting = old -> {
            if (caller.isGone()) {
                throw new CancellationException("the thread that waited was interrupted");
            }
            return change.apply(old);
        };
        return waiting.await(
                updated(key, changeWhileWaiting, reading, writing, caller, true), caller, writing.timeout());
    }

    // ---- With futures ----

    public CompletableFuture<Versioned<T>> getAsync(String key) {
        return getAsync(utf8(key), ReadOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> getAsync(byte[] key) {
        return getAsync(key, ReadOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> getAsync(byte[] key, ReadOptions options) {
        return calls.read(key, options, false);
    }

    public CompletableFuture<Versioned<T>> putAsync(String key, T value) {
        return putAsync(utf8(key), value, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> putAsync(byte[] key, T value) {
        return putAsync(key, value, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> putAsync(byte[] key, T value, WriteOptions options) {
        requireNonNull(value, "value"); // null would delete
        return calls.write(key, value, null, options, false);
    }

    public CompletableFuture<Versioned<T>> putAsync(String key, Versioned<T> value) {
        return putAsync(utf8(key), value, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> putAsync(byte[] key, Versioned<T> value, WriteOptions options) {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        requireNonNull(options, "options");
        T resolved;
        try {
            resolved = value.value();
        } catch (QuorateException conflict) {
            return CompletableFuture.failedFuture(conflict);
        }
        return calls.write(key, new WriteCall.Change<>(resolved, value.context(), value.basis()), options, false);
    }

    /** As {@link #putIfAbsent(String, Object)}. */
    public CompletableFuture<Versioned<T>> putIfAbsentAsync(String key, T value) {
        return putIfAbsentAsync(utf8(key), value, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> putIfAbsentAsync(byte[] key, T value, WriteOptions options) {
        return CallFuture.copyOf(created(key, value, options, false), engine);
    }

    /**
     * Creates a linearizable key, unless it has been written since the read that found this {@link Versioned#absence()}. Unlike {@code putIfAbsent}, it goes
     * around a frozen node, and an attempt whose outcome is unknown cannot land after a later write or delete.
     */
    public CompletableFuture<Versioned<T>> putIfAbsentSinceAsync(
            byte[] key, T value, Absence absence, WriteOptions options) {
        var change = new WriteCall.Change<>(
                requireNonNull(value, "value"), null, List.of(), requireNonNull(absence, "absence"));
        return calls.write(key, change, requireNonNull(options, "options").withIfAbsent(true), false);
    }

    /** As {@link #putIfCurrent(String, Versioned)}. */
    public CompletableFuture<Versioned<T>> putIfCurrentAsync(String key, Versioned<T> value) {
        return putIfCurrentAsync(utf8(key), value, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> putIfCurrentAsync(byte[] key, Versioned<T> value, WriteOptions options) {
        return putAsync(key, value, requireNonNull(options, "options").withIfCurrent(true));
    }

    public CompletableFuture<Versioned<T>> deleteAsync(String key) {
        return deleteAsync(utf8(key), WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> deleteAsync(byte[] key) {
        return deleteAsync(key, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> deleteAsync(byte[] key, WriteOptions options) {
        return calls.write(key, null, null, options, false);
    }

    public CompletableFuture<Versioned<T>> deleteAsync(byte[] key, Versioned<T> seen, WriteOptions options) {
        requireNonNull(seen, "seen");
        return calls.write(key, null, seen.context(), options, false);
    }

    /** As {@link #update(String, UnaryOperator)}, but the change runs on the client's event loop and must not block. */
    public CompletableFuture<Versioned<T>> updateAsync(String key, UnaryOperator<@Nullable T> change) {
        return updateAsync(utf8(key), change, ReadOptions.DEFAULT, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Versioned<T>> updateAsync(
            byte[] key, UnaryOperator<@Nullable T> change, ReadOptions reading, WriteOptions writing) {
        requireNonNull(change, "change");
        return CallFuture.copyOf(updated(key, change, reading, writing, Runnable::run, false), engine);
    }

    private CompletableFuture<Versioned<T>> updated(
            byte[] key,
            UnaryOperator<@Nullable T> change,
            ReadOptions reading,
            WriteOptions writing,
            Executor changeRunsOn,
            boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(reading, "reading");
        requireNonNull(writing, "writing");
        try {
            Sizes.checkKey(key);
        } catch (QuorateException tooLarge) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        return new Update<>(engine, shape, key.clone(), change, reading, writing, changeRunsOn).run(wait);
    }

    private CompletableFuture<Versioned<T>> created(byte[] key, T value, WriteOptions options, boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(value, "value"); // null would delete
        requireNonNull(options, "options");
        long nowNanos = calls.startNanos(wait);
        Creation<T> creation;
        try {
            creation = new Creation<>(engine, shape, key.clone(), value, options, nowNanos);
        } catch (QuorateException cannotBeSent) {
            return CompletableFuture.failedFuture(cannotBeSent);
        }
        return creation.run(wait);
    }

    // ---- Numbers ----

    /**
     * Adds 1 to the number of a key, in a counter or linearizable bucket, and returns the result. An absent key counts as 0. Only in a linearizable bucket is the
     * result exact; a counter gives what one node knows. No codec runs, and the call does not wait for this client's other writes of the key.
     */
    public long increment(String key) {
        return increment(key, 1);
    }

    /** @param amount may be negative */
    public long increment(String key, long amount) {
        return increment(key, amount, WriteOptions.DEFAULT);
    }

    /** @param options its {@code expireAfter} applies only if the increment creates the key, unless {@code ensureTtl} is set */
    public long increment(String key, long amount, WriteOptions options) {
        return increment(utf8(key), amount, options);
    }

    public long increment(byte[] key, long amount, WriteOptions options) {
        return waiting.await(incremented(key, amount, options, true), options.timeout(), true)
                .value();
    }

    /** As {@link #increment(String, long, WriteOptions)}, and also gives the key's expiry. */
    public Increment incrementWithResult(String key, long amount, WriteOptions options) {
        return incrementWithResult(utf8(key), amount, options);
    }

    public Increment incrementWithResult(byte[] key, long amount, WriteOptions options) {
        return waiting.await(incremented(key, amount, options, true), options.timeout(), true);
    }

    public CompletableFuture<Long> incrementAsync(String key, long amount) {
        return incrementAsync(utf8(key), amount, WriteOptions.DEFAULT);
    }

    public CompletableFuture<Long> incrementAsync(byte[] key, long amount, WriteOptions options) {
        return CallFuture.mapped(incremented(key, amount, options, false), Increment::value, engine);
    }

    public CompletableFuture<Increment> incrementWithResultAsync(byte[] key, long amount, WriteOptions options) {
        return incremented(key, amount, options, false);
    }

    private CompletableFuture<Increment> incremented(byte[] key, long amount, WriteOptions options, boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(options, "options");
        try {
            IncrementCall call =
                    new IncrementCall(engine, name(), key.clone(), amount, options, calls.startNanos(wait));
            call.demand = shape.demand();
            engine.submit(call, key.length, wait);
            return call.result;
        } catch (QuorateException cannotBeSent) {
            return CompletableFuture.failedFuture(cannotBeSent);
        }
    }

    // ---- Sets ----

    /** Adds texts to the set of a key, as UTF-8 whatever the bucket's codec is. {@link #updateSet} takes other items, and options. */
    public void add(String key, String... items) {
        texts().updateSet(key, Arrays.asList(requireNonNull(items, "items")), List.of(), WriteOptions.DEFAULT);
    }

    /** Removes texts from the set of a key. A concurrent add of the same item wins. */
    public void remove(String key, String... items) {
        texts().updateSet(key, List.of(), Arrays.asList(requireNonNull(items, "items")), WriteOptions.DEFAULT);
    }

    /** The texts in the set of a key, each once, in the order of their bytes. An absent key has none. */
    public List<String> members(String key) {
        return texts().items(key, ReadOptions.DEFAULT);
    }

    private Bucket<String> texts() {
        return new Bucket<>(engine, new ValueShape<>(name(), Codec.utf8(), null));
    }

    /**
     * Adds and removes items in one write. Items are equal if the bucket's codec gives them the same bytes. Without items, nothing is sent.
     *
     * @param options its {@code expireAfter} applies to the added items
     */
    public Report updateSet(String key, Collection<T> add, Collection<T> remove, WriteOptions options) {
        return updateSet(utf8(key), add, remove, options);
    }

    public Report updateSet(byte[] key, Collection<T> add, Collection<T> remove, WriteOptions options) {
        return waiting.await(setUpdated(key, add, remove, options, true), options.timeout(), true);
    }

    public CompletableFuture<Report> updateSetAsync(
            byte[] key, Collection<T> add, Collection<T> remove, WriteOptions options) {
        return setUpdated(key, add, remove, options, false);
    }

    private CompletableFuture<Report> setUpdated(
            byte[] key, Collection<T> add, Collection<T> remove, WriteOptions options, boolean wait) {
        requireNonNull(key, "key");
        requireNonNull(add, "add");
        requireNonNull(remove, "remove");
        requireNonNull(options, "options");
        if (add.isEmpty() && remove.isEmpty()) {
            return CompletableFuture.completedFuture(Report.NONE);
        }
        try {
            SetCall<T> call = new SetCall<>(engine, shape, key.clone(), add, remove, options, calls.startNanos(wait));
            engine.submit(call, call.requestBytes(), wait);
            return call.result;
        } catch (QuorateException cannotBeSent) {
            return CompletableFuture.failedFuture(cannotBeSent);
        }
    }

    /** As {@link #members}, but decoded by the bucket's codec. */
    public List<T> items(String key, ReadOptions options) {
        return items(utf8(key), options);
    }

    public List<T> items(byte[] key, ReadOptions options) {
        return itemsOf(waiting.await(calls.read(key, options, TypeDemand.MEMBERS, true), options.timeout(), false));
    }

    public CompletableFuture<List<T>> itemsAsync(byte[] key, ReadOptions options) {
        return calls.read(key, options, TypeDemand.MEMBERS, false).thenApply(this::itemsOf);
    }

    private List<T> itemsOf(Versioned<T> set) {
        return set.stored().stream()
                .filter(item -> item.hasValue())
                .map(item -> item.getValue())
                .distinct()
                .sorted(ByteString.unsignedLexicographicalComparator())
                .map(item -> shape.decode(item.toByteArray()))
                .toList();
    }

    // ---- Leases ----

    /**
     * Takes a {@link Lease} on a key of a linearizable bucket.
     *
     * @param ttl how long it outlasts a holder that has died; at least 1 s
     * @throws LeaseHeldException if it has another holder
     */
    public Lease lease(String key, Duration ttl) {
        return lease(key, ttl, Duration.ZERO);
    }

    /** @param wait how long to keep trying. Those who wait get the lease in no particular order */
    public Lease lease(String key, Duration ttl, Duration wait) {
        return lease(utf8(key), ttl, wait, null);
    }

    /** @param timeout of each request of the lease; null for the client's */
    public Lease lease(byte[] key, Duration ttl, Duration wait, @Nullable Duration timeout) {
        return lease(key, ttl, LeaseOptions.DEFAULT.withWait(wait).withTimeout(timeout));
    }

    /** A call that fails or is interrupted deletes what it may have written, so that nobody has to wait for its expiry. */
    public Lease lease(String key, Duration ttl, LeaseOptions options) {
        return lease(utf8(key), ttl, options);
    }

    public Lease lease(byte[] key, Duration ttl, LeaseOptions options) {
        requireNonNull(key, "key");
        requireNonNull(ttl, "ttl");
        requireNonNull(options, "options");
        return new LeaseAcquisition(new LeaseKey(engine, name(), key.clone(), ttl, options))
                .within(options.longestWait());
    }

    /**
     * The name that the holder of a lease gave with {@link LeaseOptions#withHolder}, or empty text if it gave none. There is no result if the lease is free. A
     * holder that has died is named until its lease expires.
     */
    public Optional<String> leaseHolder(String key) {
        return leaseHolder(utf8(key), ReadOptions.DEFAULT);
    }

    public Optional<String> leaseHolder(byte[] key, ReadOptions options) {
        return LeaseKey.holderIn(
                waiting.await(calls.read(key, options, TypeDemand.LEASE, true), options.timeout(), false));
    }

    // ---- Many keys ----

    /** Reads each key by itself; one failure says nothing about the others. In the order of the keys. */
    public Map<String, Outcome<T>> multiGet(Collection<String> keys) {
        return multiGet(keys, ReadOptions.DEFAULT);
    }

    public Map<String, Outcome<T>> multiGet(Collection<String> keys, ReadOptions options) {
        return many.get(keys, key -> Utf8.encode("a key of keys", key), options);
    }

    /** As {@link #multiGet}, for keys of any bytes. A key is what remains in its buffer, whose position does not move. */
    public Map<ByteBuffer, Outcome<T>> multiGetBinary(Collection<ByteBuffer> keys, ReadOptions options) {
        return many.get(keys, ManyKeys::remaining, options);
    }

    /** Writes each key by itself, as {@code put(key, value)}. Not a transaction. */
    public Map<String, Outcome<T>> multiPut(Map<String, T> values) {
        return multiPut(values, WriteOptions.DEFAULT);
    }

    public Map<String, Outcome<T>> multiPut(Map<String, T> values, WriteOptions options) {
        return many.put(values, key -> Utf8.encode("a key of values", key), options);
    }

    /** As {@link #multiPut}, with keys as in {@link #multiGetBinary}. */
    public Map<ByteBuffer, Outcome<T>> multiPutBinary(Map<ByteBuffer, T> values, WriteOptions options) {
        return many.put(values, ManyKeys::remaining, options);
    }

    /** Deletes each key by itself, as {@code delete(key)} does. It is not a transaction. For the keys of a query, use {@link #deleteRange}. */
    public Map<String, Outcome<T>> multiDelete(Collection<String> keys) {
        return multiDelete(keys, WriteOptions.DEFAULT);
    }

    public Map<String, Outcome<T>> multiDelete(Collection<String> keys, WriteOptions options) {
        return many.delete(keys, key -> Utf8.encode("a key of keys", key), options);
    }

    /** As {@link #multiDelete}, with keys as in {@link #multiGetBinary}. */
    public Map<ByteBuffer, Outcome<T>> multiDeleteBinary(Collection<ByteBuffer> keys, WriteOptions options) {
        return many.delete(keys, ManyKeys::remaining, options);
    }

    /** All keys with their values; see {@link Scan}. Sends nothing until the first key is asked for. */
    public Scan<T> scan() {
        return scan(ScanOptions.DEFAULT);
    }

    public Scan<T> scan(ScanOptions options) {
        return new Scan<>(engine, shape, requireNonNull(options, "options"));
    }

    /**
     * The handle for one partition key. It sends nothing. The bucket needs a separator: {@code kvctl bucket create NAME --separator /}.
     *
     * @param name any text but the empty one
     */
    public Partition<T> partition(String name) {
        return new Partition<>(engine, shape, this, requireNonNull(name, "name"));
    }

    /** The handle for an index of this bucket, as {@code kvctl index create} has named it. Sends nothing. */
    public Index<T> index(String name) {
        return new Index<>(engine, shape, requireNonNull(name, "name"));
    }

    /**
     * The keys of one partition key in the order of their sort keys; see {@link Query}. Sends nothing until the first key is asked for. The bucket needs a
     * separator: {@code kvctl bucket create NAME --separator /}.
     *
     * <p>Prefer {@link #partition}, which escapes the partition key and orders numbers. This call takes keys as they are stored.
     *
     * @param prefix the partition key, the separator, and optionally the beginning of the sort key
     */
    public Query<T> query(String prefix) {
        return query(prefix, QueryOptions.DEFAULT);
    }

    public Query<T> query(String prefix, QueryOptions options) {
        return query(Utf8.encode("prefix", requireNonNull(prefix, "prefix")), options);
    }

    public Query<T> query(byte[] prefix, QueryOptions options) {
        return new Query<>(
                engine,
                shape,
                ByteString.copyFrom(requireNonNull(prefix, "prefix")),
                requireNonNull(options, "options"));
    }

    /**
     * All entries of a {@link Query}, over as many pages as it takes.
     *
     * @param options must have a limit, since the result is held in memory
     */
    public CompletableFuture<List<ScanEntry<T>>> queryAsync(String prefix, QueryOptions options) {
        return query(prefix, options).collect();
    }

    public CompletableFuture<List<ScanEntry<T>>> queryAsync(byte[] prefix, QueryOptions options) {
        return query(prefix, options).collect();
    }

    /**
     * Deletes the keys that {@link #query} finds for the same arguments, each with the context that the query gives. So it removes what the query saw, in
     * every type of bucket and under every policy for blind writes. It is not a transaction: a key that is written meanwhile may stay.
     *
     * <p>Prefer {@code deleteBefore}, {@code trim} and {@code clear} of a {@link #partition}, which escapes the partition key and refuses a missing bound.
     *
     * @return how many keys it has deleted
     * @throws QuorateException the first failure of a page or a delete. Some keys may be deleted by then; call it again for the others
     */
    public long deleteRange(String prefix) {
        return deleteRange(prefix, QueryOptions.DEFAULT);
    }

    /** @param options its consistency and timeout apply to each delete too, and {@code keysOnly} has no effect */
    public long deleteRange(String prefix, QueryOptions options) {
        return deleteRange(Utf8.encode("prefix", requireNonNull(prefix, "prefix")), options);
    }

    public long deleteRange(byte[] prefix, QueryOptions options) {
        WriteOptions writing = WriteOptions.DEFAULT
                .withConsistency(requireNonNull(options, "options").consistency())
                .withTimeout(options.timeout());
        return deleteRange(prefix, options, writing);
    }

    /** @param writing the options of each delete, without a condition */
    public long deleteRange(byte[] prefix, QueryOptions options, WriteOptions writing) {
        requireNonNull(options, "options");
        requireNonNull(writing, "writing");
        return new RangeDelete(engine, shape, writing)
                .run(ByteString.copyFrom(requireNonNull(prefix, "prefix")), options);
    }

    /** The changes of all keys; see {@link Watch}. The bucket needs a feed: {@code kvctl bucket set NAME --changes 3d}. */
    public Watch<T> watch() {
        return watch(WatchOptions.DEFAULT);
    }

    public Watch<T> watch(WatchOptions options) {
        return watch(options, entry -> Versioned.listed(shape, entry));
    }

    <V> Watch<V> watch(WatchOptions options, Function<ScanResponse.Entry, Versioned<V>> reader) {
        return new Watch<>(engine, shape.bucket(), requireNonNull(options, "options"), reader);
    }

    /** One page of a {@link Watch}. Ask for the next with {@code options.withCursor(page.cursor())}; so a future that you abandon loses no change. It waits 200 ms for one. */
    public CompletableFuture<WatchPage<T>> watchAsync(WatchOptions options) {
        return watch(options).read(false);
    }

    /** The owners of a key in preference order, as this client knows the ring: {@code n1 host:port}. Empty before the first answer. */
    public List<String> owners(String key) {
        return owners(utf8(key));
    }

    public List<String> owners(byte[] key) {
        return engine.owners(shape.bucket(), requireNonNull(key, "key"));
    }

    static byte[] utf8(String key) {
        return Utf8.encode("key", requireNonNull(key, "key"));
    }
}
