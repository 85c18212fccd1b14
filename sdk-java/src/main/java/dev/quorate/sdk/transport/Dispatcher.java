package dev.quorate.sdk.transport;

import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.SendLimit;
import io.grpc.Channel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries the operations of one {@link NodeConnection}: it queues them, sends them in batches or as unary calls, and passes each answer or failure to
 * its {@link Exchange}. It reports their latencies to the {@link NodeCost}. The connection decides when it may send, and on which streams. Confined to
 * the client's loop.
 */
final class Dispatcher {
    // A larger transaction gains nothing from a stream, and would delay its other operations.
    private static final int MAX_STREAMED_TRANSACTION_KEYS = 16;
    private static final int MAX_STREAMED_TRANSACTION_BYTES = 64 << 10;

    private final NodeConnection connection;
    private final ClientLoop loop;
    private final Channel channel;
    private final boolean pipelined;
    private final Outbox outbox = new Outbox();
    private final SendLimit limit = new SendLimit();
    private final Outstanding outstanding = new Outstanding();
    private final NodeCost cost = new NodeCost(outbox, outstanding);

    /** They wait for a sign of life from the node. The client's bound on calls bounds them. */
    private final Set<Exchange> held = new LinkedHashSet<>();

    private boolean flushScheduled;
    private boolean backedUp;

    Dispatcher(NodeConnection connection, ClientLoop loop, Channel channel, boolean pipelined) {
        this.connection = connection;
        this.loop = loop;
        this.channel = channel;
        this.pipelined = pipelined;
    }

    NodeCost cost() {
        return cost;
    }

    SendLimit limit() {
        return limit;
    }

    int inFlight() {
        return held.size() + outbox.size() + outstanding.count();
    }

    int unanswered() {
        return outstanding.count();
    }

    boolean hasUnsent() {
        return !outbox.isEmpty();
    }

    boolean isBackedUp() {
        return backedUp && hasUnsent();
    }

    /** The exchange waits for the next flush. */
    void add(Exchange exchange) {
        stopHolding(exchange);
        exchange.clearMarks();
        outbox.add(exchange);
    }

    void hold(Exchange exchange) {
        forget(exchange);
        held.add(exchange);
    }

    private void stopHolding(Exchange exchange) {
        if (!held.isEmpty()) { // spares a busy client the hash of each exchange
            held.remove(exchange);
        }
    }

    /** Lets the held exchanges look at the connection again, the oldest first. */
    void wakeHeld() {
        for (Exchange exchange : List.copyOf(held)) {
            exchange.heard(loop.nanos());
        }
    }

    void forget(Exchange exchange) {
        stopHolding(exchange);
        Runnable cancel = exchange.cancel;
        if (exchange.line != null) {
            outbox.remove(exchange);
        } else if (cancel != null) {
            outstanding.callEnds();
        } else if (exchange.stream != null) {
            exchange.stream.abandon(exchange);
            outstanding.release(exchange);
        }
        exchange.clearMarks();
        if (cancel != null) {
            // Last: a call that still waits for a connection is closed within, and must find itself forgotten.
            cancel.run();
        }
    }

    void giveUp(Exchange exchange, long nowNanos) {
        if (exchange.wasSent()) {
            cost.waitedInVain(nowNanos - exchange.sentAtNanos);
        }
        forget(exchange);
    }

    /** Drops all exchanges without callbacks. */
    void clear() {
        held.clear();
        outbox.takeAll();
        outstanding.clear();
    }

    // Flushing when the loop has done everything else that is ready makes one message of all operations that
    // arrived meanwhile: batches grow with the load and no call waits for a batch to fill.
    void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        if (!connection.prepareToSend()) {
            return;
        }
        long nowNanos = loop.nanos();
        if (pipelined) {
            sendBatches(connection.streamsByLoop(nowNanos), nowNanos);
            backedUp = hasUnsent();
        } else {
            for (Exchange next = outbox.peek(nowNanos); next != null; next = outbox.peek(nowNanos)) {
                sendAsCall(next, succeeded -> {}, nowNanos);
            }
        }
    }

    /** Sends what the limit allows and gRPC takes now. A stream that takes no more holds the others up too, so the node's pace reaches the caller. */
    private void sendBatches(PipelineStream[] byLoop, long nowNanos) {
        limit.advance(nowNanos, connection.lag().roundTripNanos());
        boolean full = false;
        boolean ready = true;
        for (PipelineStream each : byLoop) {
            ready &= each.isReady();
        }
        while (ready) {
            Exchange exchange = outbox.peek(nowNanos);
            full = exchange != null && !exchange.bypassesLimit() && !limit.fits(exchange.size());
            if (exchange == null || full) {
                break;
            }
            if (!isStreamed(exchange)) {
                sendAsCall(exchange, countCall(exchange), nowNanos);
                continue;
            }
            outbox.remove(exchange);
            exchange.markSent(nowNanos, connection.boot());
            outstanding.occupySlot(exchange);
            PipelineStream to = byLoop[LoopStreams.loopOf(exchange.position(), byLoop.length)];
            if (to.add(exchange)) {
                to.sendBatch(nowNanos);
                ready = to.isReady();
            }
        }
        for (PipelineStream each : byLoop) {
            each.sendBatch(nowNanos);
            if (full) {
                each.askForBacklog(nowNanos);
            }
        }
    }

    private boolean isStreamed(Exchange exchange) {
        if (!exchange.kind().isTransaction()) {
            return !exchange.kind().isPage() || (exchange.isShortQuery() && connection.streamsQueries());
        }
        return connection.streamsTransactions()
                && exchange.keys() <= MAX_STREAMED_TRANSACTION_KEYS
                && exchange.size() <= MAX_STREAMED_TRANSACTION_BYTES;
    }

    /** A unary transaction counts on the stream whose connection it shares. The result must learn of its end. */
    private UnaryCall.End countCall(Exchange exchange) {
        PipelineStream beside = connection.greetedStream();
        if (beside == null || exchange.bypassesLimit()) {
            return succeeded -> {};
        }
        int keys = exchange.keys();
        int size = exchange.size();
        long number = beside.counted.sent(keys, size);
        return succeeded -> {
            limit.advance(loop.nanos(), connection.lag().roundTripNanos());
            beside.counted.answered(number, keys, size, succeeded);
            if (hasUnsent()) {
                scheduleFlush();
            }
        };
    }

    private void sendAsCall(Exchange exchange, UnaryCall.End end, long nowNanos) {
        outbox.remove(exchange);
        exchange.messageBytes = exchange.size();
        exchange.markSent(nowNanos, connection.boot());
        outstanding.callBegins();
        new UnaryCall(connection, this, exchange, end).start(channel, nowNanos);
    }

    /** An operation that was a unary call has come to its end. */
    void callEnded() {
        outstanding.callEnds();
    }

    /** Stops early if a callback ends the use of the stream. */
    void answered(PipelineStream from, List<PipelineResponse.Outcome> outcomes, long nowNanos) {
        for (int i = 0; i < outcomes.size() && connection.isInUse(from); i++) {
            PipelineResponse.Outcome outcome = outcomes.get(i);
            Exchange exchange = outstanding.tenant(outcome.getId());
            from.answered(outcome, exchange);
            if (exchange != null) {
                boolean timed = exchange.kind().isTimed();
                if (timed && outcome.hasError()) {
                    cost.failed(nowNanos - exchange.sentAtNanos, nowNanos);
                } else if (timed) {
                    cost.served(nowNanos - exchange.sentAtNanos, nowNanos);
                }
                outstanding.release(exchange);
                settle(exchange, outcome);
            }
        }
        if (hasUnsent()) {
            scheduleFlush();
        }
    }

    private void settle(Exchange exchange, PipelineResponse.Outcome outcome) {
        long boot = exchange.sentAtBoot;
        exchange.clearMarks();
        switch (outcome.getOutcomeCase()) {
            case GET -> exchange.got(connection, outcome.getGet());
            case PUT -> exchange.put(connection, outcome.getPut());
            case DELETE -> exchange.deleted(connection, outcome.getDelete());
            case INCREMENT -> exchange.incremented(connection, outcome.getIncrement());
            case UPDATE_SET -> exchange.setUpdated(connection, outcome.getUpdateSet());
            case TRANSACT_WRITE -> exchange.committed(connection, outcome.getTransactWrite());
            case TRANSACT_GET -> exchange.gotAtomically(connection, outcome.getTransactGet());
            case QUERY -> exchange.queried(connection, outcome.getQuery());
            case QUERY_INDEX -> exchange.queried(connection, outcome.getQueryIndex());
            case ERROR ->
                exchange.failed(
                        connection,
                        Failures.answered(outcome.getError(), connection.node(), connection.address(), boot));
            case OUTCOME_NOT_SET ->
                exchange.failed(
                        connection,
                        Failure.local(
                                Failure.Kind.LOST,
                                connection.node(),
                                connection.address(),
                                boot,
                                "an answer of an unknown kind",
                                null));
        }
    }

    /** Removes the exchanges that wait. The caller passes them to {@link #failUnsent}. */
    List<Exchange> takeUnsent() {
        return outbox.takeAll();
    }

    /** Removes the unanswered exchanges of these streams. The caller passes them to {@link #failSent}. */
    List<Exchange> takeSentOn(Predicate<PipelineStream> ended) {
        return outstanding.takeOf(ended);
    }

    /** The node has not seen these operations, so they may safely go to another one. */
    void failUnsent(List<Exchange> unsent, Failure failure) {
        Failure notSent = failure.kind() == Failure.Kind.WRONG_CLUSTER
                ? failure
                : new Failure(
                        Failure.Kind.NOT_CONNECTED,
                        new Failure.Target(failure.node(), connection.address(), 0),
                        failure.reason(),
                        failure.text(),
                        failure.details(),
                        failure.retryAfterNanos(),
                        failure.cause());
        for (Exchange exchange : unsent) {
            exchange.clearMarks();
            exchange.failed(connection, notSent);
        }
    }

    /** @param ended the stream that the failure is about: the outcome of operations on any other stream is unknown */
    void failSent(List<Exchange> sent, Failure failure, @Nullable PipelineStream ended) {
        for (Exchange exchange : sent) {
            long boot = exchange.sentAtBoot;
            boolean notTaken = failure.kind() == Failure.Kind.ANSWERED && exchange.stream == ended;
            exchange.clearMarks();
            exchange.failed(
                    connection,
                    notTaken
                            ? failure
                            : Failure.local(
                                    Failure.Kind.LOST,
                                    connection.node(),
                                    connection.address(),
                                    boot,
                                    failure.text(),
                                    failure.cause()));
        }
    }
}
