package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Attempt;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.attempts.Driver;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.transport.NodeConnection;
import org.jspecify.annotations.Nullable;

/** Joins the {@link Attempts} of one call to the client's connections. It decides nothing. Confined to the client's loop. */
final class CallDriver implements Driver<Node> {
    private final Call<?> call;
    private @Nullable AttemptExchange main;
    private @Nullable AttemptExchange hedge;
    private @Nullable Node awaited;

    CallDriver(Call<?> call) {
        this.call = call;
    }

    private AttemptExchange exchangeOf(Attempt<Node> attempt) {
        AttemptExchange exchange = attempt.isHedge() ? hedge : main;
        if (exchange == null || exchange.attempt != attempt) {
            exchange = new AttemptExchange(call, attempt);
            if (attempt.isHedge()) {
                hedge = exchange;
            } else {
                main = exchange;
            }
        }
        return exchange;
    }

    /** Takes the call from wherever it waits for a node. */
    void cancel() {
        call.attempts.cancelled();
        if (awaited != null) {
            awaited.awaitingReturn.remove(call);
        }
    }

    private NodeChoice choice() {
        return call.engine.cluster().choice();
    }

    private Gateways gateways() {
        return call.engine.cluster().gateways();
    }

    @Override
    public CallKind kind() {
        return call.callKind();
    }

    @Override
    public boolean isLinearizable() {
        return call.type() == BucketType.LINEARIZABLE;
    }

    @Override
    public @Nullable Node best(@Nullable Node except, long nowNanos) {
        return choice().nextExcept(call, except, nowNanos);
    }

    @Override
    public @Nullable Node betterThan(Attempt<Node> attempt, long nowNanos) {
        return isGateway(attempt.node())
                ? gateways().betterFor(call, exchangeOf(attempt), nowNanos)
                : choice().betterFor(call, attempt.node(), nowNanos);
    }

    @Override
    public boolean hasTriedAll() {
        return choice().triedAll(call);
    }

    @Override
    public boolean isOwner(Node node) {
        return choice().isOwner(call, node);
    }

    @Override
    public boolean isGateway(Node node) {
        return gateways().contains(node.connection);
    }

    @Override
    public boolean isQuiet(Node node, long nowNanos) {
        return node.connection.lag().isQuiet(call.position(), nowNanos);
    }

    @Override
    public long silenceNanos(Attempt<Node> attempt, long nowNanos) {
        return attempt.node().connection.lag().silenceNanos(exchangeOf(attempt), nowNanos);
    }

    @Override
    public boolean knowsLag(Node node, long nowNanos) {
        return node.connection.lag().knowsLag(call.position(), nowNanos);
    }

    @Override
    public boolean isPromptAt(Attempt<Node> attempt, long thenNanos, long nowNanos) {
        return attempt.node().connection.lag().isPromptAt(exchangeOf(attempt), thenNanos, nowNanos);
    }

    @Override
    public double random() {
        return call.engine.time().random();
    }

    @Override
    public boolean isOnFormerConnection(Attempt<Node> attempt) {
        return attempt.node().connection.hasReplaced(exchangeOf(attempt));
    }

    @Override
    public void dispatch() {
        call.engine.dispatch(call);
    }

    @Override
    public void send(Attempt<Node> attempt) {
        if (!attempt.isHedge()) {
            gateways().leaveIfUnfit(attempt.node(), attempt.startNanos());
        }
        attempt.node().connection.send(exchangeOf(attempt));
    }

    @Override
    public void hold(Attempt<Node> attempt) {
        attempt.node().connection.hold(exchangeOf(attempt));
    }

    @Override
    public void ping(Node node, long nowNanos) {
        node.connection.lag().ping(call.position(), nowNanos);
    }

    @Override
    public void waits(Attempt<Node> attempt, long nowNanos) {
        Node node = attempt.node();
        node.connection.lag().waits(exchangeOf(attempt), attempt.startNanos(), nowNanos);
        if (isGateway(node)) {
            gateways().leaveIfUnfit(node, nowNanos);
        } else if (silenceNanos(attempt, nowNanos) >= Node.SUSPECT_AFTER_NANOS) {
            Node.reconnectUnlessOneAnswers(choice().candidates(call), call.position(), nowNanos);
        }
    }

    @Override
    public void withdraw(Attempt<Node> attempt, boolean tooSlow) {
        if (tooSlow) {
            attempt.node().connection.giveUp(exchangeOf(attempt), call.engine.nanos());
        } else {
            attempt.node().connection.forget(exchangeOf(attempt));
        }
    }

    @Override
    public void awaitGreeting(Node node) {
        if (node.connection.state() == NodeConnection.State.CLOSED) {
            call.attempts.didNotReturn(node.failure(Failure.Kind.NOT_CONNECTED, "has left the cluster"));
        } else if (node.isConnected()) {
            call.attempts.greeted(node, node.connection.node(), node.connection.boot(), call.engine.nanos());
        } else {
            awaited = node;
            node.awaitingReturn.add(call);
            node.connection.connect();
        }
    }

    @Override
    public void renewRequestId() {
        if (call instanceof WriteCall<?> write) {
            write.renewRequestId();
        }
    }

    @Override
    public boolean dropCarriedContext() {
        return call instanceof WriteCall<?> write && write.dropCarriedContext();
    }

    @Override
    public void retried() {
        call.engine.countRetry();
    }

    @Override
    public void attemptFailed(Failure failure, boolean possiblyApplied) {
        call.engine
                .observer()
                .attemptFailed(
                        call,
                        new QuorateException.Attempt(
                                failure.node(), failure.address(), failure.text(), possiblyApplied));
    }

    @Override
    public void finish() {
        call.engine.fail(call, call.failure());
    }
}
