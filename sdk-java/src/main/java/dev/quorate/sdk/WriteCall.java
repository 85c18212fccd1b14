package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A put, or a delete when there is no value. */
final class WriteCall<T> extends Call<Versioned<T>> {
    /** What nodes take by default. A larger put is always sent, so that none succeeds that a node would refuse. */
    private static final int MAX_SKIPPED_BYTES = 10 << 10;

    private final ValueShape<T> shape;
    private final @Nullable T value;
    private final @Nullable ByteString encoded;
    private final @Nullable Context explicitContext;
    private final WriteOptions options;
    private final dev.quorate.proto.kv.v1.WriteOptions.Builder wireOptions;

    /** Whether the write belongs to an update of siblings. Set before the call is submitted. */
    boolean ofUpdate;

    /** For the delete of a set, map or counter. Set before the call is submitted. */
    ByteString tombstoneValue = ByteString.EMPTY;

    /** The put is to keep the key's expiry, and no read has shown that yet. */
    private boolean needsExpiry;

    /**
     * @param value null to delete
     * @param explicitContext what the write replaces; null to carry the context of this client's last write of the key
     * @param basis the stored values from which the value was made, oldest first
     * @param absence that must have lasted; the options then have {@code ifAbsent}
     */
    record Change<T>(
            @Nullable T value,
            @Nullable Context explicitContext,
            List<ByteString> basis,
            @Nullable Absence absence) {
        Change(@Nullable T value, @Nullable Context explicitContext, List<ByteString> basis) {
            this(value, explicitContext, basis, null);
        }

        Change(@Nullable T value, @Nullable Context explicitContext) {
            this(value, explicitContext, List.of());
        }
    }

    /**
     * @param usesLane whether to wait for this client's earlier writes of the key; false for blind writes, and for updates, which hold the
     *     lane themselves
     */
    WriteCall(
            Engine engine,
            ValueShape<T> shape,
            byte[] key,
            Change<T> change,
            WriteOptions options,
            boolean usesLane,
            long startNanos,
            long deadlineNanos) {
        super(engine, shape.bucket(), key, usesLane, startNanos, deadlineNanos);
        this.shape = shape;
        this.value = change.value();
        this.encoded = value == null ? null : UnsafeByteOperations.unsafeWrap(shape.encode(value, change.basis()));
        this.explicitContext = change.explicitContext();
        Sizes.checkWrite(key, valueBytes(), explicitContext);
        if (options.ifCurrent() && (explicitContext == null || explicitContext.isEmpty())) {
            throw QuorateException.local(
                    QuorateException.Reason.REQUEST_INVALID,
                    "ifCurrent needs the context of a read, and this write has none; nothing was sent. Pass the"
                            + " Versioned of a get, or create the key with putIfAbsent",
                    null);
        }
        this.options = options;
        this.wireOptions = Options.toWire(options).setRequestId(engine.newRequestId());
        if (encoded != null) {
            setExpiry(options, wireOptions);
        }
        if (change.absence() != null) {
            wireOptions.setIfAbsentSince(change.absence().version());
        }
        this.demand = shape.demand();
        this.needsExpiry = encoded != null && options.keepTtl() && !options.ifAbsent();
    }

    private static void setExpiry(WriteOptions options, dev.quorate.proto.kv.v1.WriteOptions.Builder wire) {
        if (Instant.MAX.equals(options.expireTime())) {
            wire.setKeptExpiry(KeptExpiry.getDefaultInstance());
        } else if (options.expireTime() != null) {
            wire.setExpireTime(Options.toWire(options.expireTime()));
        } else if (options.expireAfter() != null) {
            wire.setExpireAfter(Options.toWire(options.expireAfter()));
        }
    }

    private WriteCall(WriteCall<T> earlier, long pauseNanos) {
        super(earlier.engine, earlier.bucket, earlier.keyBytes, false, earlier.engine.nanos(), earlier.deadlineNanos);
        this.shape = earlier.shape;
        this.value = earlier.value;
        this.encoded = earlier.encoded;
        this.explicitContext = earlier.explicitContext;
        this.options = earlier.options;
        this.wireOptions = earlier.wireOptions.clone().setRequestId(engine.newRequestId());
        this.pauseNanos = pauseNanos;
        this.demand = earlier.demand;
    }

    /** A new write of the same bytes with the same deadline, for a caller that holds the key's lane. */
    WriteCall<T> againAfter(long pauseNanos) {
        return new WriteCall<>(this, pauseNanos);
    }

    /** Whether this and the next write are puts with equal options, whose only effect is the value that they leave. */
    boolean isReplacedBy(WriteCall<?> next) {
        return keyBytes.length + valueBytes() <= MAX_SKIPPED_BYTES
                && isPlainPut()
                && next.isPlainPut()
                && options.equals(next.options);
    }

    private boolean isPlainPut() {
        return encoded != null
                && demand == null
                && explicitContext == null
                && !options.ifAbsent()
                && !options.returnSiblings()
                && !options.keepTtl();
    }

    /** Ends a put that was never sent, because the write of this report has replaced it. */
    void skipped(Context before, Versioned<?> replacing) {
        engine.succeed(this, Versioned.skipped(shape, key, value, before, replacing));
    }

    @Override
    @Nullable
    WriteGroup<?> gather(WriteLanes.Lane waitingIn) {
        return PutGroup.gather(this, waitingIn);
    }

    /** Takes over the expiry that this read showed, if the options ask for it. */
    void keepExpiryOf(Versioned<T> read) {
        if (needsExpiry) {
            needsExpiry = false;
            KeptExpiries.keep(read.stored(), wireOptions);
        }
    }

    @Override
    void proceed() {
        if (needsExpiry) {
            readExpiry();
        } else {
            super.proceed();
        }
    }

    // The read starts only when it is this write's turn, so it sees the expiry of the client's earlier writes.
    private void readExpiry() {
        stage = Stage.EXPIRY;
        ReadCall<T> read =
                new ReadCall<>(engine, shape, keyBytes, Options.readingLike(options), engine.nanos(), deadlineNanos);
        var unused = read.result.whenComplete((answer, failure) -> {
            if (failure != null) {
                engine.fail(this, (QuorateException) failure);
            } else if (stage == Stage.EXPIRY) {
                keepExpiryOf(answer);
                engine.dispatch(this);
            }
        });
        read.listener = listener;
        engine.start(read);
    }

    boolean hasValue(ByteString bytes) {
        return bytes.equals(encoded);
    }

    int valueBytes() {
        return encoded == null ? 0 : encoded.size();
    }

    @Override
    int requestBytes() {
        return keyBytes.length + valueBytes() + tombstoneValue.size();
    }

    @Override
    public RequestKind kind() {
        return encoded == null ? RequestKind.DELETE : RequestKind.PUT;
    }

    @Override
    boolean isLocalQuorum() {
        return options.consistency() == Consistency.LOCAL_QUORUM && options.w() == null;
    }

    @Override
    CallKind callKind() {
        CallKind plain = super.callKind();
        // A version never returns, so at most one attempt finds the one that is named. A mere absence can return.
        boolean namesVersion = requiresAbsence(0) ? wireOptions.getIfAbsentSince() != 0 : explicitContext != null;
        if (plain == CallKind.LINEARIZABLE && namesVersion) {
            return demand == TypeDemand.LEASE ? CallKind.LEASE : CallKind.CONDITIONAL;
        }
        // Two deletions of what an update has read leave what one leaves.
        boolean duplicable = options.allowDuplicates() || (ofUpdate && encoded == null);
        return plain == CallKind.BOUND_TO_BOOT && duplicable ? CallKind.DUPLICABLE : plain;
    }

    void renewRequestId() {
        wireOptions.setRequestId(engine.newRequestId());
    }

    /** Forgets what this client remembers of its own writes, if that is what the last attempt sent. */
    boolean dropCarriedContext() {
        if (explicitContext != null || lane == null || lane.context().isEmpty() || options.ifAbsent()) {
            return false;
        }
        lane.forget();
        return true;
    }

    /**
     * An update that creates a key and allows duplicates may be sent to another node, which may hold it by then from the first attempt: the condition is the
     * update's own and no longer holds, and what was read must do.
     */
    private boolean requiresAbsence(int possiblyApplied) {
        if (type() == BucketType.LINEARIZABLE) {
            return options.ifAbsent() || (explicitContext != null && explicitContext.isEmpty());
        }
        return options.ifAbsent() && (possiblyApplied == 0 || !ofUpdate || callKind() == CallKind.BOUND_TO_BOOT);
    }

    // The attempt number counts attempts that may have been applied: it warns the coordinator, and a refused
    // connection is no reason to. A write that says it has seen nothing counts as a later attempt from the
    // start, and never has an age: without a context, only a first attempt or one with an age may replace what
    // the owners hold, and this one must not.
    @Override
    MessageLite request(AttemptExchange leaving) {
        int possiblyApplied = attempts.othersInDoubt();
        boolean ifAbsent = requiresAbsence(possiblyApplied);
        ByteString context = ifAbsent ? ByteString.EMPTY : context();
        boolean seenNothing =
                context.isEmpty() && !ifAbsent && explicitContext != null && type() == BucketType.SIBLINGS;
        // Marked as carried, the retry of a delete is plain. Below level 12, it reports a value that it could not
        // remove.
        boolean repeatsDelete = encoded == null && possiblyApplied > 0;
        wireOptions
                .setIfAbsent(ifAbsent)
                .setCarried(explicitContext == null && (repeatsDelete || !context.isEmpty()))
                .setAttempt((seenNothing ? 2 : 1) + possiblyApplied)
                .setCallAgeMillis(seenNothing ? 0 : attempts.callAgeMillis(engine.nanos()));
        setWindow(wireOptions, leaving);
        if (encoded == null) {
            return DeleteRequest.newBuilder()
                    .setBucket(bucket)
                    .setKey(key)
                    .setContext(context)
                    .setOptions(wireOptions)
                    .setTombstoneValue(tombstoneValue)
                    .build();
        }
        return PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(key)
                .setValue(encoded)
                .setContext(context)
                .setOptions(wireOptions)
                .build();
    }

    private ByteString context() {
        if (explicitContext != null) {
            return explicitContext.raw();
        }
        return lane == null ? ByteString.EMPTY : lane.context();
    }

    @Override
    protected void put(NodeConnection from, PutResponse response) {
        written(response.getContext(), response.getSiblingsList(), response.getReport(), response.getVersion());
    }

    @Override
    protected void deleted(NodeConnection from, DeleteResponse response) {
        written(response.getContext(), response.getSiblingsList(), response.getReport(), 0);
    }

    private void written(ByteString context, List<Sibling> siblings, Report report, long version) {
        if (lane != null) {
            lane.answered(context);
        }
        Context seen = Context.of(context);
        engine.succeed(
                this,
                options.returnSiblings()
                        ? Versioned.answered(shape, key, siblings, seen, report, false)
                        : Versioned.written(shape, key, value, encoded, seen, report, version));
    }
}
