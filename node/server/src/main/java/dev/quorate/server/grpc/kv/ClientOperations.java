package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.NodeCore;
import dev.quorate.core.Router;
import dev.quorate.core.Shard;
import dev.quorate.core.fitness.FitnessMonitor;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientHold;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Permissions;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.WaitingRead;
import dev.quorate.server.access.Denial;
import dev.quorate.server.grpc.CallAdvice;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Passes clients' operations of all kinds of calls to core: with rights, admission, latency, and a status for each failure. */
public final class ClientOperations {
    /** Receives the outcome: exactly one call, on the loop, perhaps before the operation's method returns. */
    interface Recipient<A> {
        void answered(A answer);

        void failed(Status status);

        /** A failure that is known to have written nothing. */
        default void refused(Status status) {
            failed(status);
        }

        /** The operation begins or ends a wait in which others pass it, as that of a get for memory. */
        default void waits(boolean begins) {}

        /** Whether nobody takes the outcome any more. */
        default boolean isCancelled() {
            return false;
        }
    }

    private interface Operation<A> {
        CompletionStage<Result<A>> start(@Nullable Duration timeout);
    }

    /** It counts by its keys, in a window of its own. */
    private record TransactionOperation(Router router, ClientTransaction request)
            implements Operation<ClientTransaction.TransactionAnswer> {
        @Override
        public CompletionStage<Result<ClientTransaction.TransactionAnswer>> start(@Nullable Duration timeout) {
            return router.transact(request, timeout);
        }
    }

    private enum OperationKind {
        GET("get"),
        TOUCH("get"),
        PUT("put"),
        DELETE("delete"),
        INCREMENT("increment"),
        UPDATE_SET("update_set"),
        TRANSACT_WRITE("transact_write"),
        TRANSACT_GET("transact_get"),
        QUERY("query"),
        SCAN("scan"),
        CHANGES("changes"),
        PAUSE("pause_transactions"),
        HOLD("hold_changes");

        private final String logName;

        OperationKind(String logName) {
            this.logName = logName;
        }

        boolean writes() {
            return !isGet() && this != TRANSACT_GET && this != QUERY && !isPage();
        }

        boolean isGet() {
            return this == GET || this == TOUCH;
        }

        CallAdvice.Effect effect() {
            return switch (this) {
                case GET, QUERY, SCAN -> CallAdvice.Effect.READ;
                case TOUCH, CHANGES, TRANSACT_GET, PAUSE, HOLD -> CallAdvice.Effect.FIXED_READ;
                case TRANSACT_WRITE -> CallAdvice.Effect.TRANSACTION;
                case PUT, DELETE -> CallAdvice.Effect.REPLACE;
                case INCREMENT -> CallAdvice.Effect.INCREMENT;
                case UPDATE_SET -> CallAdvice.Effect.CHANGE_SET;
            };
        }

        /** Such a page, or a call of a backup, may wait for long on purpose, which the page of a query never does. */
        boolean isPage() {
            return this == SCAN || this == CHANGES || this == PAUSE || this == HOLD;
        }

        static OperationKind of(ClientWrite write) {
            if (write.mutation() == null) {
                return write.value() == null ? DELETE : PUT;
            }
            return write.mutation() instanceof Mutation.Increment ? INCREMENT : UPDATE_SET;
        }
    }

    private final Router router;
    private final Shard shard;
    private final HotKeys hotKeys;
    private final SlowRequests slowRequests;
    private final ServerContext context;
    private final Admission admission;
    private final Redirects redirects;
    private final Duration maxTimeout;
    private final Metrics.Histogram getNanos;
    private final Metrics.Histogram writeNanos;
    private final Metrics.Histogram transactionNanos;
    private final Metrics.Histogram queryNanos;
    private final Metrics.Histogram scanNanos;
    private final Metrics.Histogram changesNanos;
    private final Metrics.Counter failures;
    private final Metrics.Counter unavailable;
    private final Metrics.Counter overloaded;
    private final Metrics.Counter sentAway;
    private final Metrics.Counter readsWaited;

    public ClientOperations(
            ServerContext context, NodeCore core, Admission admission, HotKeys hotKeys, SlowRequests slowRequests) {
        Metrics metrics = context.metrics();
        this.hotKeys = hotKeys;
        this.slowRequests = slowRequests;
        this.router = core.router(context.loop().index());
        this.shard = core.shards().get(context.loop().index());
        this.context = context;
        this.admission = admission;
        this.redirects = new Redirects(shard::sendsAway, context.clock()::nanos);
        this.maxTimeout = shard.replica().config().maxTimeout();
        this.getNanos = metrics.histogram("client_get_nanos", "Duration of clients' reads");
        this.writeNanos = metrics.histogram("client_write_nanos", "Duration of clients' writes");
        this.transactionNanos =
                metrics.histogram("client_transaction_nanos", "Duration of transactions and atomic reads");
        this.queryNanos = metrics.histogram("client_query_nanos", "Duration of pages of queries");
        this.scanNanos = metrics.histogram("client_scan_nanos", "Duration of pages of scans");
        this.changesNanos =
                metrics.histogram("client_changes_nanos", "Duration of pages of change feeds, with their wait");
        this.failures = metrics.counter("client_failures_total", "Failed client operations");
        this.unavailable =
                metrics.counter("client_unavailable_total", "Operations failed: too few replicas answered in time");
        this.sentAway = metrics.counter(
                "client_redirects_total", "Operations of clients that ignore shares, refused: the node limps");
        this.readsWaited = metrics.counter("client_reads_waited_total", "Times that a read had to wait for memory");
        this.overloaded = Admission.overloaded(metrics);
    }

    /** @param timeout null for the default */
    void start(
            CallContext call,
            KeyRequest request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientAnswer> recipient) {
        if (request instanceof GetFields get) {
            get(call, get.decoded(), timeout, requestBytes, recipient);
        } else {
            write(call, ((WriteFields) request).decoded(), timeout, requestBytes, recipient);
        }
    }

    /** @param timeout null for the default */
    void get(
            CallContext call,
            Result<ClientGet> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientAnswer> recipient) {
        ClientGet get = valid(request, recipient);
        if (get != null && passes(call.credential().objectionTo(get), recipient)) {
            run(
                    call,
                    get.touch() == null ? OperationKind.GET : OperationKind.TOUCH,
                    get.bucket(),
                    get.key(),
                    left -> router.get(get, left, call.connection()::owedBytes),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void write(
            CallContext call,
            Result<ClientWrite> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientAnswer> recipient) {
        ClientWrite write = valid(
                call.repeated() ? request.match(KvCodec::repeated, Result::<ClientWrite>failed) : request, recipient);
        if (write != null && passes(call.credential().objectionTo(write), recipient)) {
            ClientWrite aged = call.repeated() ? write : CallAges.completed(write, call.userAgent(), maxTimeout);
            run(
                    call,
                    OperationKind.of(write),
                    write.bucket(),
                    write.key(),
                    left -> router.write(aged, left),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void query(
            CallContext call,
            Result<ClientQuery> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientQuery.QueryAnswer> recipient) {
        ClientQuery query = valid(request, recipient);
        if (query != null && passes(call.credential().objectionTo(query), recipient)) {
            run(
                    call,
                    OperationKind.QUERY,
                    query.bucket(),
                    query.prefix(),
                    left -> router.query(query, left),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void scan(
            CallContext call,
            Result<ClientScan> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientScan.ScanAnswer> recipient) {
        ClientScan scan = valid(request, recipient);
        if (scan != null && passes(call.credential().objectionTo(scan), recipient)) {
            run(
                    call,
                    OperationKind.SCAN,
                    scan.bucket() == null ? "" : scan.bucket(),
                    null,
                    left -> router.scan(scan, left),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void changes(
            CallContext call,
            Result<ClientChanges> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientChanges.ChangesAnswer> recipient) {
        ClientChanges changes = valid(request, recipient);
        if (changes != null && passes(call.credential().objectionTo(changes), recipient)) {
            run(
                    call,
                    OperationKind.CHANGES,
                    changes.bucket(),
                    null,
                    left -> router.changes(changes, left),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void transact(
            CallContext call,
            Result<ClientTransaction> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientTransaction.TransactionAnswer> recipient) {
        ClientTransaction transaction = valid(request, recipient);
        if (transaction == null || !passes(call.credential().objectionTo(transaction), recipient)) {
            return;
        }
        // The first key stands for the transaction in the log of slow requests, and is noted with that.
        List<ClientTransaction.KeyAction> actions = transaction.actions();
        actions.stream()
                .skip(1)
                .limit(ClientTransaction.MAX_ACTIONS)
                .forEach(action -> hotKeys.note(action.bucket(), action.key(), action.write() != null));
        run(
                call,
                transaction.reads() ? OperationKind.TRANSACT_GET : OperationKind.TRANSACT_WRITE,
                actions.isEmpty() ? "" : actions.get(0).bucket(),
                actions.isEmpty() ? null : actions.get(0).key(),
                new TransactionOperation(router, transaction),
                timeout,
                requestBytes,
                recipient);
    }

    /** @param timeout null for the default */
    void pause(
            CallContext call,
            Result<ClientPause> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientPause.PauseAnswer> recipient) {
        ClientPause pause = valid(request, recipient);
        if (pause != null && passes(call.credential().objectionTo(pause), recipient)) {
            run(
                    call,
                    OperationKind.PAUSE,
                    "",
                    null,
                    left -> router.pause(pause, left),
                    timeout,
                    requestBytes,
                    recipient);
        }
    }

    /** @param timeout null for the default */
    void holdFeeds(
            CallContext call,
            Result<ClientHold> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientHold.HoldAnswer> recipient) {
        ClientHold hold = valid(request, recipient);
        if (hold != null && passes(call.credential().objectionToHold(), recipient)) {
            run(call, OperationKind.HOLD, "", null, left -> router.hold(hold, left), timeout, requestBytes, recipient);
        }
    }

    /** Admits a call of many operations; returns null, or why it is refused. */
    @Nullable
    Failure hold(long requestBytes) {
        Failure refused = admission.hold(requestBytes);
        if (refused != null) {
            overloaded.increment();
            failures.increment();
        }
        return refused;
    }

    /** The end of a call that {@link #hold} admitted. */
    void letGo(long requestBytes) {
        context.capacity().holdForMulti(-requestBytes);
    }

    /** Counts an operation that is of no known kind, and returns its outcome. */
    Status invalid(Failure failure) {
        failures.increment();
        return StatusMapping.of(failure);
    }

    /** Counts an operation of a stream that its queue has refused, and returns its outcome. */
    Status waitedTooLong() {
        failures.increment();
        return admission.operationWaitedTooLong();
    }

    /** Refuses an operation for which the queue of its connection has no memory. */
    void refuseForMemory(CallContext call, Recipient<?> recipient) {
        refuse(admission.refuse(call.connection()), recipient);
    }

    /** A message for a pipeline with this node's load and share, and the times from which a client computes the windows of its attempts. */
    OutcomeBatch emptyBatch() {
        OutcomeBatch message = new OutcomeBatch();
        message.load = shard.load();
        message.share = shard.monitor().share();
        message.timeMillis = router.time().wallMillis();
        message.leadMillis = shard.replica().hybridClock().leadMillis(message.timeMillis);
        return message;
    }

    FitnessMonitor monitor() {
        return shard.monitor();
    }

    /** Whether to refuse the operation of a client that ignores shares. That is no failure, since the client goes on at once. */
    boolean sendsAway(KeyRequest request) {
        boolean refuses = shard.monitor().limps() && redirects.refuses(request);
        if (refuses) {
            sentAway.increment();
        }
        return refuses;
    }

    /** Whether the request would do less if gRPC repeated it after a refusal. */
    boolean retryWouldSpoil(KeyRequest request) {
        if (request instanceof WriteFields fields && fields.decoded() instanceof Result.Answered<ClientWrite> write) {
            Bucket bucket = shard.replica().keyspace().bucket(write.answer().bucket());
            return bucket == null || !KvCodec.survivesRepetition(write.answer(), bucket.type());
        }
        return false;
    }

    /** Null if the request is invalid, which the recipient then knows. */
    private <Q> @Nullable Q valid(Result<Q> request, Recipient<?> recipient) {
        if (request instanceof Result.Answered<Q> decoded) {
            return decoded.answer();
        }
        refuse(((Result.Failed<Q>) request).failure(), recipient);
        return null;
    }

    private boolean passes(@Nullable Denial denial, Recipient<?> recipient) {
        if (denial != null) {
            failures.increment();
            recipient.failed(StatusMapping.of(denial));
        }
        return denial == null;
    }

    private void refuse(Failure failure, Recipient<?> recipient) {
        refuse(failure, StatusMapping.of(failure), recipient);
    }

    private void refuse(Failure failure, Status status, Recipient<?> recipient) {
        if (isOverload(failure)) {
            overloaded.increment();
        }
        failures.increment();
        if (failure.kind().nothingWritten()) {
            recipient.refused(status);
        } else {
            recipient.failed(status);
        }
    }

    /** An attempt can miss its window on an idle node too, so that must raise no alert and add no node. */
    private static boolean isOverload(Failure failure) {
        return failure.kind() == Failure.Kind.OVERLOADED && failure.neededMillis() == 0;
    }

    /** @param key the prefix of a query; null for a page of a scan or a change feed */
    private <A> void run(
            CallContext call,
            OperationKind kind,
            String bucket,
            @Nullable Bytes key,
            Operation<A> operation,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<A> recipient) {
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) {
            refuse(Failure.of(Failure.Kind.DEADLINE).with("cause", "the request arrived too late"), recipient);
            return;
        }

        if (key != null && kind == OperationKind.QUERY) {
            hotKeys.noteQuery(bucket, key);
        } else if (key != null) {
            hotKeys.note(bucket, key, kind.writes());
        }
        ClientConnection from = call.connection();
        long startNanos = context.clock().nanos();
        if (kind.isGet() && admission.lacksMemory(from)) {
            new DeferredRead<>(
                            call,
                            timeout,
                            requestBytes,
                            recipient,
                            startNanos,
                            (left, to) -> run(call, kind, bucket, key, operation, left, requestBytes, to))
                    .await(0);
            return;
        }
        Failure refused = admission.objectionTo(from);
        if (refused != null) {
            refuse(refused, recipient);
            return;
        }

        from.began(call.streamed());
        if (operation instanceof TransactionOperation transaction) {
            from.queue().transactionBegan(transaction.request.weight());
        } else if (!kind.isPage()) {
            from.queue().began();
        }
        context.capacity().hold(requestBytes);
        CompletionStage<Result<A>> stage;
        long heldBefore = context.capacity().heldBytes();
        try {
            stage = operation.start(timeout);
        } catch (RuntimeException thrown) {
            count(kind, ended(call, kind, operation, startNanos, requestBytes), null);
            failures.increment();
            recipient.failed(context.defects().report(kind.logName, thrown));
            return;
        }
        // The local value, which core keeps until the other replicas have answered.
        long read = Math.max(0, context.capacity().heldBytes() - heldBefore);
        from.read(read);
        var unused = stage.whenComplete((result, thrown) -> {
            try {
                long refusedBytes = result instanceof Result.Failed<A> failed
                        ? failed.failure().valueBytes()
                        : 0;
                boolean waits = refusedBytes > 0 && kind.isGet() && isOverload(((Result.Failed<A>) result).failure());
                long nanos = ended(call, kind, operation, startNanos, requestBytes);
                from.read(-read);
                if (result instanceof Result.Answered<A> answered) {
                    from.answered(bytesOf(answered.answer()));
                } else if (refusedBytes > 0) {
                    // Else a client whose reads are all refused for their size would never be slowed down.
                    from.answered(refusedBytes);
                }
                if (waits) {
                    new DeferredRead<>(
                                    call,
                                    timeout,
                                    requestBytes,
                                    recipient,
                                    startNanos,
                                    (left, to) -> run(call, kind, bucket, key, operation, left, requestBytes, to))
                            .await(refusedBytes);
                    return;
                }
                count(kind, nanos, result);
                if (slowRequests.isSlow(nanos) && key != null && result != null) {
                    slowRequests.log(kind.logName, bucket, key, nanos, result, call.traceparent());
                }
                tell(call, kind, bucket, result, thrown, recipient);
            } catch (RuntimeException | Error defect) {
                // The stage would hide it, and the client would wait for its deadline.
                recipient.failed(context.defects().report(kind.logName, defect));
            }
        });
    }

    /** A get that waits for memory, since its client could not know the size of the value. It is the recipient of its own further starts. */
    private final class DeferredRead<A> implements WaitingRead.PendingRead, Recipient<A> {
        private final CallContext call;
        private final BiConsumer<@Nullable Duration, Recipient<A>> again;
        private final @Nullable Duration timeout;
        private final long requestBytes;
        private final Recipient<A> recipient;
        private final long startedNanos;
        private long valueBytes;

        DeferredRead(
                CallContext call,
                @Nullable Duration timeout,
                long requestBytes,
                Recipient<A> recipient,
                long startedNanos,
                BiConsumer<@Nullable Duration, Recipient<A>> again) {
            DeferredRead<A> earlier = recipient instanceof DeferredRead<A> read ? read : null;
            this.call = call;
            this.again = again;
            this.requestBytes = requestBytes;
            this.timeout = earlier == null ? timeout : earlier.timeout;
            this.recipient = earlier == null ? recipient : earlier.recipient;
            this.startedNanos = earlier == null ? startedNanos : earlier.startedNanos;
        }

        /** @param bytes of the value; 0 if it was not read */
        void await(long bytes) {
            valueBytes = bytes;
            readsWaited.increment();
            recipient.waits(true);
            WaitingRead.enter(call.connection().queue(), context.clock(), this, requestBytes);
        }

        @Override
        public String user() {
            return call.userName();
        }

        @Override
        public long startedNanos() {
            return startedNanos;
        }

        @Override
        public @Nullable Duration timeout() {
            return timeout;
        }

        @Override
        public boolean hasRoom() {
            return admission.hasRoomForRead(call.connection(), valueBytes);
        }

        @Override
        public void start(@Nullable Duration left) {
            recipient.waits(false);
            again.accept(left, this);
        }

        @Override
        public boolean isCancelled() {
            return recipient.isCancelled();
        }

        @Override
        public void refuse() {
            recipient.waits(false);
            Failure failure = admission.refuse(call.connection());
            ClientOperations.this.refuse(
                    valueBytes == 0 ? failure : failure.with(Failure.VALUE_BYTES, valueBytes), recipient);
        }

        @Override
        public void answered(A answer) {
            recipient.answered(answer);
        }

        @Override
        public void failed(Status status) {
            recipient.failed(status);
        }

        @Override
        public void refused(Status status) {
            recipient.refused(status);
        }
    }

    private <A> void tell(
            CallContext call,
            OperationKind kind,
            String bucketName,
            @Nullable Result<A> result,
            @Nullable Throwable thrown,
            Recipient<A> recipient) {
        if (result instanceof Result.Answered<A> answered) {
            recipient.answered(answered.answer());
        } else if (result instanceof Result.Failed<A> failed) {
            switch (failed.failure().kind()) {
                case QUORUM_NOT_MET, NOT_ENOUGH_REPLICAS_ALIVE, DEADLINE -> unavailable.increment();
                default -> {}
            }
            Failure shown = Permissions.shownTo(
                    call.credential().user(), failed.failure().without(Failure.REPLICA_TIMES));
            if (shown.kind() == Failure.Kind.STORAGE_FULL) {
                shown = StatusMapping.withWaitingCollection(
                        shown, shard.collector().status());
            }
            Bucket bucket = shard.replica().keyspace().bucket(bucketName);
            CallAdvice advice = new CallAdvice(kind.effect(), bucket == null ? null : bucket.type());
            refuse(shown, StatusMapping.of(shown, advice), recipient);
        } else {
            failures.increment();
            recipient.failed(context.defects()
                    .report(kind.logName, thrown == null ? new IllegalStateException("no result") : thrown));
        }
    }

    private void count(OperationKind kind, long nanos, @Nullable Result<?> result) {
        latencyOf(kind).record(nanos);
        if (result instanceof Result.Failed<?> failed && isOverload(failed.failure())) {
            context.capacity().punctuality().refused();
        } else if (!kind.isPage() && kind != OperationKind.QUERY) {
            // A large query takes long on an idle node too, so its time does not show a lack of nodes.
            context.capacity().punctuality().answeredAfter(nanos);
        }
    }

    /** Returns the duration. */
    private long ended(
            CallContext call, OperationKind kind, Operation<?> operation, long startNanos, long requestBytes) {
        long nanos = context.clock().nanos() - startNanos;
        context.capacity().hold(-requestBytes);
        call.connection().ended(call.streamed());
        if (operation instanceof TransactionOperation transaction) {
            call.connection().queue().transactionEnded(transaction.request.weight(), nanos);
        } else if (!kind.isPage()) {
            call.connection().queue().ended(nanos);
        }
        return nanos;
    }

    private Metrics.Histogram latencyOf(OperationKind kind) {
        return switch (kind) {
            case GET, TOUCH -> getNanos;
            case PUT, DELETE, INCREMENT, UPDATE_SET -> writeNanos;
            case TRANSACT_WRITE, TRANSACT_GET -> transactionNanos;
            case QUERY -> queryNanos;
            case SCAN -> scanNanos;
            case CHANGES, PAUSE, HOLD -> changesNanos;
        };
    }

    private static long bytesOf(Object answer) {
        if (answer instanceof ClientTransaction.TransactionAnswer transaction) {
            return transaction.valueBytes();
        }
        if (answer instanceof ClientQuery.QueryAnswer page) {
            return bytesOfAll(page.keys());
        }
        if (answer instanceof ClientScan.ScanAnswer page) {
            return bytesOfAll(page.keys());
        }
        if (answer instanceof ClientChanges.ChangesAnswer page) {
            return bytesOfAll(page.keys());
        }
        return answer instanceof ClientAnswer ofKey ? ofKey.valueBytes() : 0;
    }

    private static long bytesOfAll(List<ClientScan.ScannedKey> keys) {
        long bytes = 0;
        for (ClientScan.ScannedKey key : keys) {
            bytes += key.bytes();
        }
        return bytes;
    }
}
