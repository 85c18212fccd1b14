package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.NodeCore;
import dev.quorate.core.Router;
import dev.quorate.core.Shard;
import dev.quorate.core.fitness.FitnessMonitor;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientHold;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.server.access.Denial;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes clients' operations of all kinds of calls to the {@link OperationRunner}, if they are valid and their user has the right. */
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

    private final Router router;
    private final Shard shard;
    private final HotKeys hotKeys;
    private final ServerContext context;
    private final Admission admission;
    private final OperationRunner runner;
    private final Redirects redirects;
    private final Duration maxTimeout;
    private final Metrics.Counter failures;
    private final Metrics.Counter overloaded;
    private final Metrics.Counter sentAway;

    public ClientOperations(
            ServerContext context, NodeCore core, Admission admission, HotKeys hotKeys, SlowRequests slowRequests) {
        Metrics metrics = context.metrics();
        this.hotKeys = hotKeys;

        this.router = core.router(context.loop().index());
        this.shard = core.shards().get(context.loop().index());
        this.context = context;
        this.runner = new OperationRunner(context, shard, admission, hotKeys, slowRequests);
        this.admission = admission;
        this.redirects = new Redirects(shard::sendsAway, context.clock()::nanos);
        this.maxTimeout = shard.replica().config().maxTimeout();
        this.failures = OperationRunner.failures(metrics);
        this.sentAway = metrics.counter(
                "client_redirects_total", "Operations of clients that ignore shares, refused: the node limps");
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
            runner.run(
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
            runner.run(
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
            runner.run(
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
    void queryIndex(
            CallContext call,
            Result<ClientIndexQuery> request,
            @Nullable Duration timeout,
            long requestBytes,
            Recipient<ClientIndexQuery.IndexAnswer> recipient) {
        ClientIndexQuery query = valid(request, recipient);
        if (query != null && passes(call.credential().objectionTo(query), recipient)) {
            runner.run(
                    call,
                    OperationKind.QUERY_INDEX,
                    query.bucket(),
                    null,
                    left -> router.queryIndex(query, left),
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
            runner.run(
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
            Cancellation cancellation,
            Recipient<ClientChanges.ChangesAnswer> recipient) {
        ClientChanges changes = valid(request, recipient);
        if (changes != null && passes(call.credential().objectionTo(changes), recipient)) {
            runner.run(
                    call,
                    OperationKind.CHANGES,
                    changes.bucket(),
                    null,
                    new OperationRunner.WatchOperation(router, changes, cancellation),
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
        runner.run(
                call,
                transaction.reads() ? OperationKind.TRANSACT_GET : OperationKind.TRANSACT_WRITE,
                actions.isEmpty() ? "" : actions.get(0).bucket(),
                actions.isEmpty() ? null : actions.get(0).key(),
                new OperationRunner.TransactionOperation(router, transaction),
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
            runner.run(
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
            runner.run(
                    call,
                    OperationKind.HOLD,
                    "",
                    null,
                    left -> router.hold(hold, left),
                    timeout,
                    requestBytes,
                    recipient);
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
        runner.refuse(admission.refuse(call.connection()), recipient);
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
        runner.refuse(((Result.Failed<Q>) request).failure(), recipient);
        return null;
    }

    private boolean passes(@Nullable Denial denial, Recipient<?> recipient) {
        if (denial != null) {
            failures.increment();
            recipient.failed(StatusMapping.of(denial));
        }
        return denial == null;
    }
}
