package dev.quorate.server.grpc.kv;

import com.google.rpc.Status;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.LoneOperation;
import dev.quorate.core.runtime.Standstill;
import dev.quorate.core.runtime.WaitingCall;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.kv.OperationBatch.PipelinedOperation;
import dev.quorate.server.grpc.wire.FieldWriter;
import dev.quorate.server.grpc.wire.WireMessage;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of operations. They wait in the queue of its connection, and the outcomes of one pass of the event loop leave in one message. The
 * node reads the client's next message only while that queue has room, and sends outcomes only while the client reads them. So flow control slows the
 * sender in both directions.
 */
final class PipelineStream implements StreamObserver<OperationBatch>, WaitingCall {
    static final int MAX_OPERATIONS_PER_MESSAGE = 1024;

    /** If the node started a whole message at once, client and node would wait for each other by turns. */
    private static final int OPERATIONS_PER_BATCH = 16;

    /** While no operation of a small message has an outcome, ending the batch would only cost more messages to peers and more syncs. */
    private static final int OPERATIONS_PER_SILENT_BATCH = 64;

    /** Of a small message. The outcomes of each batch are a message too, which costs a client in Python as much as five operations. */
    private static final int MOST_BATCHES = 4;

    private static final int SMALL_MESSAGE_BYTES = 64 << 10;

    /** More outcomes than this are sent in several messages. */
    static final int MESSAGE_BYTES = 1 << 20;

    /** With more outcomes than this waiting for the client, the node starts none of its operations. */
    private static final long UNTAKEN_BYTES = 4 << 20;

    /** SDKs take a node that is quiet for twice as long for stalled. */
    private static final long MAX_QUIET_NANOS = 10_000_000;

    private static final Status SENT_AWAY = StatusMapping.sentAway();

    /** A message with operations that have not started. */
    private record Message(OperationBatch request, long arrivedNanos, long unreadSinceNanos) {
        long heldBytes() {
            return request.size() + (long) request.operations().count() * ClientQueue.OPERATION_BYTES;
        }
    }

    private final ServerCallStreamObserver<OutcomeBatch> observer;
    private final CallContext call;
    private final ClientQueue queue;
    private final ClientOperations operations;
    private final ServerContext context;
    private final int maxOperations;
    private final LongSupplier epoch;
    private final Consumer<PipelineStream> ended;

    private final ArrayDeque<WireMessage> outcomes = new ArrayDeque<>();
    private final ArrayDeque<Message> messages = new ArrayDeque<>();

    /** The index of the next operation in the first message. */
    private int next;

    /** Operations that have left the queue, and whose outcome was not sent. */
    private int open;

    /** Of them, those under way in the node. */
    private int underWay;

    /** Of those, gets that wait for memory, transactions that wait for their window, and queries that wait for room. Later operations pass them. */
    private int waitingApart;

    /** Those that are transactions or queries. Unlike gets they may be large, so they limit how far the node reads ahead. */
    private int waitingRequests;

    private final PageRoom pages = new PageRoom();

    private int startedInBatch;
    private long batchBeganNanos;
    private long outcomeBytes;

    /** Whether the stream is in the queue, or a task will put it there. */
    private boolean queued;

    private boolean drainScheduled;
    private boolean mayReceive;
    private boolean noMore;
    private boolean nodeStops;
    /** For a refused message; sent after the outcomes of earlier messages. */
    private @Nullable Status refusal;

    /** Whether a limping node sends this client to other owners. A stream with a deadline is one batch, as those of kvctl are, and cannot follow. */
    private boolean redirectable;

    private final Runnable onArrival = this::partArrived;
    private boolean signOfLifeDue;
    private long sentAtNanos;

    private boolean newsDue;
    private boolean pingOpen;
    private boolean pongDue;
    private boolean closed;

    PipelineStream(
            ServerCallStreamObserver<OutcomeBatch> observer,
            CallContext call,
            ClientOperations operations,
            ServerContext context,
            int maxOperations,
            LongSupplier epoch,
            Consumer<PipelineStream> ended) {
        this.observer = observer;
        this.call = call;
        this.queue = call.connection().queue();
        this.operations = operations;
        this.context = context;
        this.maxOperations = maxOperations;
        this.epoch = epoch;
        this.ended = ended;
    }

    /** Call from the service method, while handlers may still be set. */
    void open(PipelineResponse.Greeting greeting) {
        redirectable = !call.routesByShare() && Context.current().getDeadline() == null;
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::drain);
        observer.setOnCancelHandler(this::close);
        OutcomeBatch first = operations.emptyBatch();
        first.greeting = greeting;
        observer.onNext(first);
        sentAtNanos = context.clock().nanos();
        if (call.routesByShare()) {
            call.connection().watchArrivals(onArrival);
        }
        mayReceive = true;
        receive();
    }

    /** Informs the client, even if it sends no operations. */
    void ringChanged() {
        sendNews();
    }

    /** Other clients have no use for it, and may not expect a hundred messages without outcomes after each start. */
    void shareChanged() {
        if (call.routesByShare()) {
            sendNews();
        }
    }

    /** The client's pings wait behind its own request, so on a slow line nothing else would show it that the node is alive. */
    private void partArrived() {
        if (!signOfLifeDue && context.clock().nanos() - sentAtNanos >= MAX_QUIET_NANOS) {
            signOfLifeDue = true;
            scheduleDrain();
        }
    }

    private void sendNews() {
        if (!closed) {
            newsDue = true;
            scheduleDrain();
        }
    }

    /** Reads no more messages, and ends the stream after the last outcome. Later operations of the client are not started. */
    void nodeStops() {
        nodeStops = true;
        noMore = true;
        completeIfIdle();
    }

    @Override
    public void onNext(OperationBatch request) {
        if (closed) {
            return;
        }
        if (request.operations().count() > MAX_OPERATIONS_PER_MESSAGE) {
            refusal = StatusMapping.of(StatusMapping.invalidField(
                    "operations",
                    "one message has at most " + MAX_OPERATIONS_PER_MESSAGE + ", not "
                            + request.operations().count()
                            + "; none of them was started, and all earlier ones have been answered"));
            noMore = true;
            completeIfIdle();
            return;
        }
        if (request.operations().count() == 0) {
            pinged();
        } else {
            Message message = new Message(request, queue.arrivalNanos(), queue.unreadSinceNanos());
            messages.add(message);
            queue.hold(message.heldBytes());
            if (!queued) {
                queued = true;
                enterQueue();
            }
        }
        mayReceive = true;
        receive();
    }

    private void enterQueue() {
        beginBatch();
        queue.add(this);
    }

    private void beginBatch() {
        startedInBatch = 0;
        batchBeganNanos = context.clock().nanos();
    }

    @Override
    public String user() {
        return call.userName();
    }

    /** Leaves the queue after each batch: while the node works on the next one, the client already has these outcomes, and the log these writes. */
    @Override
    public boolean hasNext() {
        if (mayBegin() && startedInBatch < batchLength()) {
            return true;
        }
        queued = false;
        if (!messages.isEmpty()) {
            confined(this::drain);
        }
        return false;
    }

    private int batchLength() {
        OperationBatch request = messages.element().request;
        if (request.size() > SMALL_MESSAGE_BYTES) {
            return OPERATIONS_PER_BATCH;
        }
        return Math.max(
                request.operations().count() / MOST_BATCHES,
                outcomes.isEmpty() ? OPERATIONS_PER_SILENT_BATCH : OPERATIONS_PER_BATCH);
    }

    /** A client that sets no timeout may send all it has and rely on flow control, so the wait behind its own batches does not count. */
    @Override
    public long arrivedNanos() {
        Message message = messages.element();
        return message.request.operations().get(next).timeout() != null ? message.arrivedNanos : batchBeganNanos;
    }

    @Override
    public long writeUnreadSinceNanos() {
        Message message = messages.element();
        PipelinedRequest request = message.request.operations().get(next).request();
        return request != null && request.reads() ? Standstill.NONE : message.unreadSinceNanos;
    }

    @Override
    public @Nullable Duration timeout() {
        return messages.element().request.operations().get(next).timeout();
    }

    @Override
    public void startNext(@Nullable Duration left) {
        startedInBatch++;
        try {
            begin(left);
        } catch (RuntimeException defect) {
            context.defects().confined("pipeline", defect, this::endAfterDefect);
        }
    }

    @Override
    public void refuseNext() {
        failed(take().id(), operations.waitedTooLong());
    }

    /** The operation counts as under way until it has an outcome. */
    private PipelinedOperation take() {
        Message message = messages.element();
        PipelinedOperation operation = message.request.operations().get(next++);
        open++;
        underWay++;
        if (next == message.request.operations().count()) {
            messages.remove();
            queue.hold(-message.heldBytes());
            next = 0;
            beginBatch();
            if (mayReceive) {
                // The stream had no room for another message, and may have it now.
                scheduleDrain();
            }
        }
        return operation;
    }

    @Override
    public void onError(Throwable thrown) {
        close();
    }

    @Override
    public void onCompleted() {
        noMore = true;
        completeIfIdle();
    }

    private boolean mayBegin() {
        return !messages.isEmpty() && open < maxOperations && hasRoomForAnswer();
    }

    private boolean hasRoomForAnswer() {
        return outcomeBytes < UNTAKEN_BYTES && !call.connection().areEnough(underWay - waitingApart);
    }

    private void goOn() {
        if (!queued && mayBegin()) {
            queued = true;
            context.loop().execute(this::enterQueue);
        }
    }

    private void receive() {
        boolean hasRoom = (messages.isEmpty() && waitingRequests == 0) || queue.mayReadAhead();
        boolean clientReads = outcomes.size() < maxOperations && outcomeBytes < UNTAKEN_BYTES;
        if (mayReceive && !closed && !noMore && hasRoom && clientReads) {
            mayReceive = false;
            observer.request(1);
        }
    }

    /** One pong answers all pings before it. */
    private void pinged() {
        if (!pingOpen) {
            pingOpen = true;
            queue.whenPongIsDue(() -> {
                pingOpen = false;
                pongDue = true;
                scheduleDrain();
            });
        }
    }

    private void begin(@Nullable Duration left) {
        PipelinedRequest first =
                messages.element().request.operations().get(next).request();
        if (first instanceof TransactionRequest transaction) {
            beginOrWait(taken -> new StreamedTransaction(taken, transaction), left);
            return;
        }
        if (first instanceof ShortQuery<?> query) {
            beginOrWait(taken -> new StreamedQuery<>(taken, query), left);
            return;
        }
        PipelinedOperation operation = take();
        if (!(operation.request() instanceof KeyRequest request)) {
            failed(
                    operation.id(),
                    StatusMapping.invalidRequest(
                            "operations.op",
                            "must be get, put, delete, increment, update_set, transact_write, transact_get, query or query_index"));
        } else if (redirectable && operations.sendsAway(request)) {
            failed(operation.id(), SENT_AWAY);
        } else {
            KeyCall kind = request.kind();
            operations.start(
                    call,
                    request,
                    left,
                    operation.size(),
                    new StreamedOperation<>(operation.id(), kind.pipelineField, kind.answer));
        }
    }

    /** A limping node sends neither a transaction nor a query away, as it does not with their unary calls. */
    private void beginOrWait(Function<PipelinedOperation, PassableOperation<?>> kind, @Nullable Duration left) {
        var arrival = new WaitingOperation.Arrival(user(), arrivedNanos(), writeUnreadSinceNanos(), timeout());
        PipelinedOperation operation = take();
        PassableOperation<?> passable = kind.apply(operation);
        // The queue refuses no operation whose time was over on arrival, so that one would wait for ever.
        if (!passable.isHeldBack() || left != null && left.compareTo(Duration.ZERO) <= 0) {
            passable.run(left);
        } else if (queue.isFull()) {
            operations.refuseForMemory(call, passable);
        } else {
            passable.waits(true);
            new WaitingOperation(queue, arrival, passable, operation.size()).enter();
        }
    }

    private void failed(long id, Status status) {
        done(WireOutcome.failed(id, PipelineResponse.Outcome.ERROR_FIELD_NUMBER, status));
    }

    private void done(WireMessage outcome) {
        underWay--;
        if (closed) {
            return;
        }
        outcomes.add(outcome);
        keep(outcome.size());
        scheduleDrain();
    }

    private void scheduleDrain() {
        if (!drainScheduled) {
            drainScheduled = true;
            context.loop()
                    .atEndOfPass(() -> confined(() -> {
                        drainScheduled = false;
                        drain();
                    }));
        }
    }

    /** Runs a part of this stream's work on the loop: an exception ends the stream, not the node. */
    private void confined(Runnable task) {
        context.defects().confine("pipeline", task, this::endAfterDefect);
    }

    private void endAfterDefect() {
        close();
        observer.onError(StatusMapping.exception(StatusMapping.streamFailed(
                "The node failed because of a defect in its code; its log has the details. Operations without an"
                        + " outcome may have been applied.")));
    }

    /** Sends outcomes while the client reads them, and continues when it reads more. */
    private void drain() {
        newsDue |= signOfLifeDue && call.connection().arrivedBytes() > 0;
        signOfLifeDue = false;
        while (!closed && (newsDue || pongDue || !outcomes.isEmpty()) && observer.isReady()) {
            OutcomeBatch message = operations.emptyBatch();
            message.epoch = epoch.getAsLong();
            message.pong = pongDue;
            newsDue = false;
            pongDue = false;
            long bytes = 0;
            while (!outcomes.isEmpty() && (bytes == 0 || bytes + outcomes.peek().size() <= MESSAGE_BYTES)) {
                WireMessage outcome = outcomes.remove();
                bytes += outcome.size();
                message.outcomes.add(outcome);
                open--;
                if (outcome instanceof WireOutcome<?> sent && ShortQuery.isPage(sent)) {
                    pages.sent(outcome.size());
                }
            }
            keep(-bytes);
            message.backlog = queue.waitingBytes() > 0
                    || !outcomes.isEmpty()
                    || call.connection().awaitsUnaryCalls();
            sentAtNanos = context.clock().nanos();
            observer.onNext(message);
        }
        if (waitingRequests > 0 && !closed) {
            queue.wake();
        }
        goOn();
        receive();
        completeIfIdle();
    }

    private void completeIfIdle() {
        if (noMore && open == 0 && messages.isEmpty() && !closed) {
            close();
            if (refusal != null) {
                observer.onError(StatusMapping.exception(refusal));
            } else if (nodeStops) {
                observer.onError(StatusMapping.exception(StatusMapping.streamEnded("The node is shutting down.")));
            } else {
                observer.onCompleted();
            }
        }
    }

    private void keep(long bytes) {
        outcomeBytes += bytes;
        call.connection().owe(bytes);
    }

    private void close() {
        closed = true;
        outcomes.clear();
        keep(-outcomeBytes);
        messages.forEach(message -> queue.hold(-message.heldBytes()));
        messages.clear();
        queue.remove(this);
        call.connection().stopWatchingArrivals(onArrival);
        ended.accept(this);
    }

    /** One operation of the stream. */
    private class StreamedOperation<A> implements ClientOperations.Recipient<A> {
        private final long id;
        private final int field;
        private final FieldWriter.Layout<A> layout;

        StreamedOperation(long id, int field, FieldWriter.Layout<A> layout) {
            this.id = id;
            this.field = field;
            this.layout = layout;
        }

        @Override
        public void answered(A answer) {
            done(outcomeOf(answer));
        }

        final WireMessage outcomeOf(A answer) {
            return WireOutcome.answered(id, field, layout, answer);
        }

        @Override
        public void failed(Status status) {
            PipelineStream.this.failed(id, status);
        }

        @Override
        public void waits(boolean begins) {
            waitingApart += begins ? 1 : -1;
            scheduleDrain();
        }

        @Override
        public boolean isCancelled() {
            return closed;
        }
    }

    /** An operation that may have to wait for others of its kind, while the rest of the stream passes it. */
    private abstract class PassableOperation<A> extends StreamedOperation<A> implements LoneOperation.PendingOperation {
        PassableOperation(long id, int field, FieldWriter.Layout<A> layout) {
            super(id, field, layout);
        }

        abstract boolean isHeldBack();

        abstract void run(@Nullable Duration left);

        @Override
        public void waits(boolean begins) {
            waitingRequests += begins ? 1 : -1;
            super.waits(begins);
        }

        @Override
        public boolean hasRoom() {
            return !isHeldBack() && hasRoomForAnswer();
        }

        @Override
        public void start(@Nullable Duration left) {
            waits(false);
            confined(() -> run(left));
        }

        @Override
        public void refuse() {
            waits(false);
            failed(operations.waitedTooLong());
        }
    }

    /** A transaction or an atomic read of the stream. */
    private final class StreamedTransaction extends PassableOperation<TransactionAnswer> {
        private final TransactionRequest request;
        private final int size;

        StreamedTransaction(PipelinedOperation operation, TransactionRequest request) {
            super(operation.id(), request.pipelineField(), request.answer());
            this.request = request;
            this.size = operation.size();
        }

        @Override
        boolean isHeldBack() {
            return queue.holdsBackTransactions();
        }

        @Override
        void run(@Nullable Duration left) {
            operations.transact(call, request.decoded(user(), call.repeated()), left, size, this);
        }
    }

    /** A page of a query of the stream. */
    private final class StreamedQuery<A> extends PassableOperation<A> {
        private final ShortQuery<A> request;
        private final int size;
        private boolean running;

        StreamedQuery(PipelinedOperation operation, ShortQuery<A> request) {
            super(operation.id(), request.answerField, request.answerLayout);
            this.request = request;
            this.size = operation.size();
        }

        @Override
        boolean isHeldBack() {
            return !pages.hasRoom();
        }

        @Override
        void run(@Nullable Duration left) {
            running = true;
            pages.began();
            request.start(operations, call, left, size, this);
        }

        @Override
        public void answered(A answer) {
            WireMessage outcome = outcomeOf(answer);
            running = false;
            pages.answered(outcome.size());
            done(outcome);
        }

        @Override
        public void failed(Status status) {
            if (running) {
                pages.failed();
            }
            super.failed(status);
        }
    }
}
