package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.Router;
import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Permissions;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.WaitingRead;
import dev.quorate.server.grpc.CallAdvice;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.ClientConnection;
import dev.quorate.server.grpc.kv.ClientOperations.Recipient;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Admits a client's operation, starts it in core, and accounts for its memory and its latency. Each failure gets a status. Confined to the event loop. */
final class OperationRunner {
    interface Operation<A> {
        CompletionStage<Result<A>> start(@Nullable Duration timeout);
    }

    /** It counts by its keys, in a window of its own. */
    record TransactionOperation(Router router, ClientTransaction request)
            implements Operation<ClientTransaction.TransactionAnswer> {
        @Override
        public CompletionStage<Result<ClientTransaction.TransactionAnswer>> start(@Nullable Duration timeout) {
            return router.transact(request, timeout);
        }
    }

    /** It may wait for a change for so long that it must not keep other calls of its connection waiting. */
    record WatchOperation(Router router, ClientChanges request, Cancellation cancellation)
            implements Operation<ClientChanges.ChangesAnswer> {
        private static final Duration LONG = Duration.ofSeconds(1);

        boolean isLong() {
            return request.longestWait().compareTo(LONG) >= 0;
        }

        @Override
        public CompletionStage<Result<ClientChanges.ChangesAnswer>> start(@Nullable Duration timeout) {
            return router.changes(request, timeout, cancellation);
        }
    }

    private final ServerContext context;
    private final Shard shard;
    private final Admission admission;
    private final HotKeys hotKeys;
    private final SlowRequests slowRequests;
    private final Metrics.Histogram getNanos;
    private final Metrics.Histogram writeNanos;
    private final Metrics.Histogram transactionNanos;
    private final Metrics.Histogram queryNanos;
    private final Metrics.Histogram indexQueryNanos;
    private final Metrics.Histogram scanNanos;
    private final Metrics.Histogram changesNanos;
    private final Metrics.Histogram backupNanos;
    private final Metrics.Counter failures;
    private final Metrics.Counter unavailable;
    private final Metrics.Counter overloaded;
    private final Metrics.Counter readsWaited;

    OperationRunner(
            ServerContext context, Shard shard, Admission admission, HotKeys hotKeys, SlowRequests slowRequests) {
        Metrics metrics = context.metrics();
        this.context = context;
        this.shard = shard;
        this.admission = admission;
        this.hotKeys = hotKeys;
        this.slowRequests = slowRequests;
        this.getNanos = metrics.histogram("client_get_nanos", "Duration of clients' reads");
        this.writeNanos = metrics.histogram("client_write_nanos", "Duration of clients' writes");
        this.transactionNanos =
                metrics.histogram("client_transaction_nanos", "Duration of transactions and atomic reads");
        this.queryNanos = metrics.histogram("client_query_nanos", "Duration of pages of queries");
        this.indexQueryNanos = metrics.histogram("client_index_query_nanos", "Duration of pages of queries of indexes");
        this.scanNanos = metrics.histogram("client_scan_nanos", "Duration of pages of scans");
        this.changesNanos =
                metrics.histogram("client_changes_nanos", "Duration of pages of change feeds, with their wait");
        this.backupNanos = metrics.histogram(
                "client_backup_nanos", "Duration of the calls with which backups pause transactions and hold feeds");
        this.failures = failures(metrics);
        this.unavailable =
                metrics.counter("client_unavailable_total", "Operations failed: too few replicas answered in time");
        this.readsWaited = metrics.counter("client_reads_waited_total", "Times that a read had to wait for memory");
        this.overloaded = Admission.overloaded(metrics);
    }

    static Metrics.Counter failures(Metrics metrics) {
        return metrics.counter("client_failures_total", "Failed client operations");
    }

    void refuse(Failure failure, Recipient<?> recipient) {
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
    <A> void run(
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
        } else if (operation instanceof WatchOperation watch && watch.isLong()) {
            from.longWatches(1);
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
            OperationRunner.this.refuse(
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
        } else if (!kind.isPage() && !kind.isQuery()) {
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
        } else if (operation instanceof WatchOperation watch && watch.isLong()) {
            call.connection().longWatches(-1);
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
            case QUERY_INDEX -> indexQueryNanos;
            case SCAN -> scanNanos;
            case CHANGES -> changesNanos;
            case PAUSE, HOLD -> backupNanos;
        };
    }

    private static long bytesOf(Object answer) {
        if (answer instanceof ClientTransaction.TransactionAnswer transaction) {
            return transaction.valueBytes();
        }
        if (answer instanceof ClientQuery.QueryAnswer page) {
            return bytesOfAll(page.keys());
        }
        if (answer instanceof ClientIndexQuery.IndexAnswer page) {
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
